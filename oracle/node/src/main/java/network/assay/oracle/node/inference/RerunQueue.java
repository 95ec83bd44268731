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
 * Orders re-runs so that a flood of responses, which a provider can buy from itself, starves no
 * audit. Providers share the time equally. A provider's oldest committed window comes first, so
 * nothing that it sends later can overtake a sample. Within a window, accused responses come first,
 * and then those with the highest price per token.
 *
 * <p>It has at most one entry for each stored opening. Thread-safe.
 */
public final class RerunQueue {
  private static final Comparator<Entry> URGENCY =
      Comparator.comparingLong(Entry::committedAt)
          .thenComparing(Entry::accused, Comparator.reverseOrder());
  private static final Comparator<Entry> ORDER =
      URGENCY
          .thenComparing(Entry::pricePerToken, Comparator.reverseOrder())
          .thenComparing(Entry::leaf);

  /**
   * A re-run.
   *
   * @param committedAt the chain time of its window's commit
   * @param accused whether another oracle is waiting for it
   */
  public record Entry(Bytes32 leaf, long committedAt, boolean accused, double pricePerToken) {
    /** A requested audit that has no window yet. It costs nothing unless it is committed. */
    public static Entry early(InferenceResponse response) {
      return selected(response, Long.MAX_VALUE);
    }

    public static Entry selected(InferenceResponse response, long committedAt) {
      return new Entry(response.leaf(), committedAt, false, pricePerToken(response));
    }

    public static Entry accused(InferenceResponse response, long committedAt) {
      return new Entry(response.leaf(), committedAt, true, pricePerToken(response));
    }

    private static double pricePerToken(InferenceResponse response) {
      long tokens = Math.max(1, response.inputTokens() + response.outputTokens());
      return response.amount().doubleValue() / (double) tokens;
    }
  }

  /** The re-run that is due. */
  public record Turn(Address provider, Bytes32 leaf) {}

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

  /** Adds a re-run, or moves a waiting one forward if it is now committed or accused. */
  public synchronized void add(Address provider, Entry entry) {
    Backlog backlog = backlogs.computeIfAbsent(provider, _ -> new Backlog(levelNanos));
    Entry known = unfinished.get(entry.leaf());
    if (known == null || (URGENCY.compare(entry, known) < 0 && backlog.waiting.remove(known))) {
      unfinished.put(entry.leaf(), entry);
      backlog.waiting.add(entry);
      notifyAll();
    }
  }

  /** Waits for the next re-run. {@link #finish} must follow. */
  public synchronized Turn take() throws InterruptedException {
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

  public synchronized void finish(Turn turn, long tookNanos) {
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
