package network.assay.oracle.report;

/**
 * Local timeouts and delays, in milliseconds. They may differ between nodes.
 *
 * @param roundMs timeout of round 0 of an agreement; doubles each round up to {@code roundMaxMs}
 * @param resendMs first delay before observations and report signatures are resent; doubles up to
 *     {@code resendMaxMs}
 * @param attemptMs timeout of an attempt to agree on a job's observation; starts at this node's
 *     commitment and restarts at its reveal
 * @param catchUpMs delay before a lagging node requests a decision
 * @param staggerMs delay between consecutive oracles' turns to send a report to the chain
 * @param gatherMs batching delay after broadcasting a list of observations and after deciding a
 *     height; well below {@code roundMs}
 */
public record Timings(
    long roundMs,
    long roundMaxMs,
    long resendMs,
    long resendMaxMs,
    long attemptMs,
    long catchUpMs,
    long staggerMs,
    long gatherMs) {
  public Timings {
    positive("roundMs", roundMs, roundMaxMs);
    positive("resendMs", resendMs, resendMaxMs);
    positive("attemptMs", attemptMs, Long.MAX_VALUE);
    positive("catchUpMs", catchUpMs, Long.MAX_VALUE);
    positive("staggerMs", staggerMs, Long.MAX_VALUE);
    positive("gatherMs", gatherMs, roundMs);
  }

  /** Defaults for nodes with tens of milliseconds of network latency between them. */
  public static Timings defaults() {
    return new Timings(2_000, 60_000, 1_000, 15_000, 10_000, 500, 2_000, 100);
  }

  public long round(long round) {
    return doubled(roundMs, round, roundMaxMs);
  }

  /**
   * Returns the short round timeout for a leader that seems to be offline. It is just long enough
   * for a leader that has recovered to propose.
   */
  public long hurriedRound() {
    return Math.max(1, roundMs / 8);
  }

  public long resend(long times) {
    return doubled(resendMs, times, resendMaxMs);
  }

  private static long doubled(long base, long times, long max) {
    long value = base;
    for (long i = 0; i < times && value < max; i++) {
      value *= 2;
    }
    return Math.min(value, max);
  }

  private static void positive(String name, long value, long max) {
    if (value <= 0 || value > max || value > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          name + ": expected 1 to " + Math.min(max, Integer.MAX_VALUE) + " ms, got " + value);
    }
  }
}
