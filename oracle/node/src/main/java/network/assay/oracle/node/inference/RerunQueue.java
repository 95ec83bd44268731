package network.assay.oracle.node.inference;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceResponse;

/**
 * Orders re-runs so that a flood of long and nearly free responses, which a provider can buy from
 * itself, does not delay other audits beyond their hold. Providers share the time equally, and each
 * provider's responses with the highest price per token come first.
 *
 * <p>It has at most one entry for each stored opening. Thread-safe.
 */
final class RerunQueue {
  private static final Comparator<Entry> ORDER =
      Comparator.comparing(Entry::accused)
          .thenComparingDouble(Entry::pricePerToken)
          .reversed()
          .thenComparing(Entry::leaf);

  /** A re-run; {@code accused} is set if another oracle is waiting for it. */
  record Entry(Bytes32 leaf, boolean accused, double pricePerToken) {
    static Entry of(InferenceResponse response, boolean accused) {
      long tokens = Math.max(1, response.inputTokens() + response.outputTokens());
      return new Entry(response.leaf(), accused, response.amount().doubleValue() / tokens);
    }
  }

  /** The re-run that is due. */
  record Turn(Address provider, Bytes32 leaf) {}

  private static final class Backlog {
    final NavigableSet<Entry> waiting = new TreeSet<>(ORDER);
    long usedNanos;
    int running;

    Backlog(long usedNanos) {
      this.usedNanos = usedNanos;
    }
  }

  private final Map<Address, Backlog> backlogs = new LinkedHashMap<>();
  private final Map<Bytes32, Entry> unfinished = new HashMap<>();

  /** The time used by the provider whose turn came last. A new provider starts here. */
  private long levelNanos;

  /** Adds a re-run, or moves a waiting one forward if it is now accused. */
  synchronized void add(Address provider, Entry entry) {
    Backlog backlog = backlogs.computeIfAbsent(provider, _ -> new Backlog(levelNanos));
    Entry known = unfinished.get(entry.leaf());
    if (known == null || (entry.accused() && backlog.waiting.remove(known))) {
      unfinished.put(entry.leaf(), entry);
      backlog.waiting.add(entry);
      notifyAll();
    }
  }

  /** Waits for the next re-run. {@link #finish} must follow. */
  synchronized Turn take() throws InterruptedException {
    while (backlogs.values().stream().allMatch(each -> each.waiting.isEmpty())) {
      backlogs.values().removeIf(each -> each.running == 0);
      wait();
    }
    backlogs
        .values()
        .removeIf(
            each -> each.running == 0 && each.waiting.isEmpty() && each.usedNanos <= levelNanos);
    Map.Entry<Address, Backlog> next =
        Collections.min(
            backlogs.entrySet().stream()
                .filter(each -> !each.getValue().waiting.isEmpty())
                .toList(),
            Map.Entry.comparingByValue(
                Comparator.comparingInt((Backlog each) -> each.running)
                    .thenComparingLong(each -> each.usedNanos)));
    next.getValue().running++;
    levelNanos = next.getValue().usedNanos;
    return new Turn(next.getKey(), next.getValue().waiting.removeFirst().leaf());
  }

  synchronized void finish(Turn turn, long tookNanos) {
    unfinished.remove(turn.leaf());
    Backlog backlog = Objects.requireNonNull(backlogs.get(turn.provider()));
    backlog.usedNanos += tookNanos;
    backlog.running--;
  }

  /** The re-runs that wait or run. */
  synchronized int size() {
    return unfinished.size();
  }
}
