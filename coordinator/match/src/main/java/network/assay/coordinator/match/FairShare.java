package network.assay.coordinator.match;

import java.util.HashMap;
import java.util.Map;
import network.assay.contracts.protocol.Address;

/**
 * Decides which consumer is served next, by start-time fair queueing over GPU seconds.
 *
 * <p>Each consumer has a tag: a counter that grows by the GPU seconds assigned to the consumer. The
 * consumer with the lowest tag is served first. A job's start tag is its consumer's tag, but at
 * least the start tag of the last job served. So an idle consumer cannot save up credit, and a new
 * consumer does not wait behind heavy users. If two consumers always have a job queued that fits,
 * their shares differ by at most the sum of their largest jobs.
 */
public final class FairShare {
  /**
   * When more consumers are tracked, the tags at or below {@code turn} are dropped. Such tags have
   * no effect on the order.
   */
  private static final int REMEMBERED_MAX = 100_000;

  private final Map<Address, Long> tags = new HashMap<>();
  private long turn;

  /** Returns a job's cost in GPU seconds: its GPU count times its run window, at least 1. */
  public static long cost(Request request) {
    return Math.max(1, request.hardware().cards()) * Math.max(1, request.runWindowS());
  }

  /** Returns the start tag of the consumer's next job. The lowest tag is served first. */
  public long start(Address consumer) {
    return Math.max(turn, tags.getOrDefault(consumer, 0L));
  }

  /** Records that the consumer was assigned {@code cost} GPU seconds. */
  public void charge(Address consumer, long cost) {
    long start = start(consumer);
    turn = start;
    tags.put(consumer, start + cost);
    if (tags.size() > REMEMBERED_MAX) {
      tags.values().removeIf(tag -> tag <= turn);
    }
  }
}
