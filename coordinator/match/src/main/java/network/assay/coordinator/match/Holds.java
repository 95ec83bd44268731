package network.assay.coordinator.match;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import network.assay.contracts.protocol.Address;
import org.jspecify.annotations.Nullable;

/** The active holds (capacity reservations), indexed by id, device, holder and expiry time. */
final class Holds {
  /** The most reservations per client. They cost nothing, but deny capacity to other consumers. */
  static final int OF_HOLDER_MAX = 4;

  private final Map<Long, Hold> byId = new HashMap<>();
  private final Map<Address, List<Hold>> byDevice = new HashMap<>();
  private final Map<String, Deque<Hold>> byHolder = new HashMap<>();
  private final TreeSet<Hold> byEnd =
      new TreeSet<>(Comparator.comparingLong(Hold::untilMs).thenComparingLong(Hold::id));
  private long last;

  Hold add(Address device, String holder, int places, long untilMs) {
    Hold hold = new Hold(++last, device, holder, places, untilMs);
    byId.put(hold.id(), hold);
    byDevice.computeIfAbsent(device, d -> new ArrayList<>(2)).add(hold);
    byHolder.computeIfAbsent(holder, who -> new ArrayDeque<>(OF_HOLDER_MAX)).add(hold);
    byEnd.add(hold);
    return hold;
  }

  /**
   * Returns the client's oldest hold if the client has reached {@code OF_HOLDER_MAX}, and otherwise
   * empty. The caller must release that hold before it adds a new one.
   */
  Optional<Hold> beforeOneMore(String holder) {
    Deque<Hold> ofHolder = byHolder.get(holder);
    return ofHolder == null || ofHolder.size() < OF_HOLDER_MAX
        ? Optional.empty()
        : Optional.of(ofHolder.getFirst());
  }

  Optional<Hold> find(long id) {
    return Optional.ofNullable(byId.get(id));
  }

  /** Returns the holds on a device, oldest first. */
  List<Hold> of(Address device) {
    return List.copyOf(byDevice.getOrDefault(device, List.of()));
  }

  /** Returns a holder's holds, oldest first. */
  List<Hold> by(String holder) {
    Deque<Hold> ofHolder = byHolder.get(holder);
    return ofHolder == null ? List.of() : List.copyOf(ofHolder);
  }

  int size() {
    return byId.size();
  }

  void remove(Hold hold) {
    if (byId.remove(hold.id()) == null) {
      return;
    }
    byEnd.remove(hold);
    byDevice.computeIfPresent(
        hold.device(), (device, all) -> all.remove(hold) && all.isEmpty() ? null : all);
    byHolder.computeIfPresent(
        hold.holder(), (who, all) -> all.remove(hold) && all.isEmpty() ? null : all);
  }

  /** Removes and returns the earliest expired hold, or null if none has expired. */
  @Nullable Hold pollEnded(long nowMs) {
    if (byEnd.isEmpty() || byEnd.getFirst().untilMs() > nowMs) {
      return null;
    }
    Hold ended = byEnd.getFirst();
    remove(ended);
    return ended;
  }
}
