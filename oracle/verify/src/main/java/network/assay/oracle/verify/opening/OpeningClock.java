package network.assay.oracle.verify.opening;

/**
 * Counts the chain time during which one oracle was running and saw new blocks. Only that time
 * counts against a provider: not the oracle's downtime, a stale view, a halted chain, or the old
 * blocks that it reads while catching up. Use one instance for each process start, from one thread.
 */
public final class OpeningClock {
  /**
   * The most time that one new head block adds. A 30-minute window thus needs at least 60 blocks.
   */
  public static final long STEP_MAX_S = 30;

  private boolean started;
  private long lastBlock;
  private long lastTimestampS;
  private long lastMonotonicMs;
  private long remainderMs;

  /** Takes the newest head, and returns the whole seconds to add to every running window. */
  public long advance(long blockNumber, long timestampS, long monotonicMs) {
    if (started && blockNumber >= lastBlock && timestampS == lastTimestampS) {
      return 0;
    }
    if (started && blockNumber > lastBlock) {
      long chainMs = Math.clamp(timestampS - lastTimestampS, 0, STEP_MAX_S) * 1_000;
      remainderMs += Math.clamp(monotonicMs - lastMonotonicMs, 0, chainMs);
    }
    started = true;
    lastBlock = blockNumber;
    lastTimestampS = timestampS;
    lastMonotonicMs = monotonicMs;
    long seconds = remainderMs / 1_000;
    remainderMs %= 1_000;
    return seconds;
  }
}
