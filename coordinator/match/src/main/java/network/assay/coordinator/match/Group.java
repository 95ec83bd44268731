package network.assay.coordinator.match;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The offers that have the same {@link Shape}, each stored in a {@link Slot}. They are indexed by
 * price band (a range of similar prices) and by their number of free places. A place is one GPU, or
 * room for one job on a node that shares its GPU.
 */
final class Group {
  /** Nodes with at least this many free places are indexed together. No request needs that many. */
  private static final int ROOM_MAX = 63;

  final Shape shape;
  final Kind kind;

  // Copied from the shape, because every search reads them.
  final long regions;
  final long durationMinS;
  final long durationMaxS;
  final int reputationLevel;
  private final boolean shared;

  final List<Slot> members = new ArrayList<>();

  private final List<Band> bands = new ArrayList<>();

  // The sort keys of the best-ranked offer with free capacity. Searches use them to skip groups.
  private int firstBand = Integer.MAX_VALUE;
  private int firstFit;
  private long firstPrice;

  /** The offers in one price band, grouped by their number of free places (GPUs or job slots). */
  private static final class Band {
    final int number;
    final List<@Nullable NavigableSet<Slot>> byRoom = new ArrayList<>();

    /** Bit i is set if some offer in this band has exactly i free places. */
    long rooms;

    Band(int number) {
      this.number = number;
      for (int i = 0; i <= ROOM_MAX; i++) {
        byRoom.add(null);
      }
    }

    NavigableSet<Slot> of(int room) {
      NavigableSet<Slot> slots = byRoom.get(room);
      if (slots == null) {
        slots = new TreeSet<>(Slot.BEST_FIRST);
        byRoom.set(room, slots);
      }
      return slots;
    }
  }

  Group(Shape shape, Kind kind) {
    this.shape = shape;
    this.kind = kind;
    this.regions = shape.regions();
    this.durationMinS = shape.durationMinS();
    this.durationMaxS = shape.durationMaxS();
    this.reputationLevel = shape.reputationLevel();
    this.shared = shape.hardware().shared();
  }

  void join(Slot slot) {
    slot.member = members.size();
    members.add(slot);
    kind.offers++;
    slot.group = this;
    index(slot);
    findFirst();
  }

  void leave(Slot slot) {
    unindex(slot);
    findFirst();
    kind.offers--;
    Slot last = members.removeLast();
    if (last != slot) {
      members.set(slot.member, last);
      last.member = slot.member;
    }
  }

  /** Moves the slot within the index after its number of free places has changed. */
  void reindex(Slot slot) {
    unindex(slot);
    index(slot);
    findFirst();
  }

  private void findFirst() {
    if (bands.isEmpty()) {
      firstBand = Integer.MAX_VALUE;
      return;
    }
    Band band = bands.getFirst();
    Slot first = band.of(bestOf(band.rooms)).getFirst();
    firstBand = first.band;
    firstFit = first.fit;
    firstPrice = first.price;
  }

  /**
   * Chooses the number of free places to search first, among the numbers in the bit set {@code
   * rooms}. It is the largest number if nodes share a GPU between jobs, and otherwise the smallest.
   */
  private int bestOf(long rooms) {
    return shared ? ROOM_MAX - Long.numberOfLeadingZeros(rooms) : Long.numberOfTrailingZeros(rooms);
  }

  /** Returns whether every slot of this group ranks below {@code other}. */
  private boolean isBeatenBy(Slot other) {
    if (firstBand != other.band) {
      return firstBand > other.band;
    }
    return firstFit != other.fit ? firstFit > other.fit : firstPrice > other.price;
  }

  private void index(Slot slot) {
    slot.measure();
    slot.room = slot.free();
    slot.fit = slot.fit(slot.room);
    if (slot.room > 0) {
      Band band = band(slot.band);
      int room = Math.min(slot.room, ROOM_MAX);
      band.of(room).add(slot);
      band.rooms |= 1L << room;
    }
  }

  private void unindex(Slot slot) {
    if (slot.room == 0) {
      return;
    }
    int at = find(slot.band);
    Band band = bands.get(at);
    int room = Math.min(slot.room, ROOM_MAX);
    NavigableSet<Slot> slots = band.of(room);
    slots.remove(slot);
    slot.room = 0;
    if (slots.isEmpty()) {
      band.rooms &= ~(1L << room);
      if (band.rooms == 0) {
        bands.remove(at);
      }
    }
  }

  /** Returns the band's index, or {@code -1 - insertionPoint} if the band is absent. */
  private int find(int number) {
    int low = 0;
    int high = bands.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int got = bands.get(middle).number;
      if (got == number) {
        return middle;
      }
      if (got < number) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1 - low;
  }

  private Band band(int number) {
    int at = find(number);
    if (at >= 0) {
      return bands.get(at);
    }
    Band band = new Band(number);
    bands.add(-1 - at, band);
    return band;
  }

  /** Returns the better of {@code best} and this group's best slot that matches the query. */
  @Nullable Slot best(Query query, @Nullable Slot best) {
    if (firstBand > query.bandMax || (best != null && isBeatenBy(best))) {
      return best;
    }
    for (Band band : bands) {
      if (band.number > query.bandMax || (best != null && band.number > best.band)) {
        break;
      }
      Slot here = best(query, band, best);
      if (here != null) {
        return Slot.better(here, best) ? here : best;
      }
    }
    return best;
  }

  private @Nullable Slot best(Query query, Band band, @Nullable Slot best) {
    long rooms = band.rooms & (-1L << query.places(shared));
    while (rooms != 0) {
      int room = bestOf(rooms);
      rooms &= ~(1L << room);
      if (best != null
          && best.band == band.number
          && room < ROOM_MAX
          && (shared ? -room : room) > best.fit) {
        return null; // The remaining offers fit the request worse than best does.
      }
      for (Slot slot : band.of(room)) {
        if (query.admits(slot)) {
          return slot;
        }
      }
    }
    return null;
  }

  /**
   * Counts the slots with enough free places that meet the query's per-offer conditions, such as
   * the price. The conditions on the group's {@link Shape} are not checked.
   */
  int count(Query query) {
    int places = Math.min(query.places(shared), shape.hardware().cards());
    int count = 0;
    for (Band band : bands) {
      if (band.number > query.bandMax) {
        break;
      }
      boolean all = query.admitsAll(this, band.number);
      for (long rooms = band.rooms & (-1L << places); rooms != 0; rooms &= rooms - 1) {
        NavigableSet<Slot> slots = band.of(Long.numberOfTrailingZeros(rooms));
        count += all ? slots.size() : admitted(query, slots);
      }
    }
    return count;
  }

  private static int admitted(Query query, NavigableSet<Slot> slots) {
    int count = 0;
    for (Slot slot : slots) {
      count += query.admits(slot) ? 1 : 0;
    }
    return count;
  }
}
