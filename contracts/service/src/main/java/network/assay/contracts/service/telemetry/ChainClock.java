package network.assay.contracts.service.telemetry;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.function.LongSupplier;

/** Estimates chain time between blocks, without the host's wall clock. Thread-safe. */
public final class ChainClock {
  private static final int BLOCKS_KEPT = 16;

  private final LongSupplier monotonicMs;
  private final Deque<Long> offsetsMs = new ArrayDeque<>();
  private long lastTimeS;

  public ChainClock() {
    this(() -> System.nanoTime() / 1_000_000);
  }

  public ChainClock(LongSupplier monotonicMs) {
    this.monotonicMs = monotonicMs;
  }

  /** Takes the timestamp of the newest block. */
  public synchronized void observe(long timeS) {
    if (timeS != lastTimeS || offsetsMs.isEmpty()) {
      lastTimeS = timeS;
      offsetsMs.addLast(timeS * 1_000 - monotonicMs.getAsLong());
    }
    if (offsetsMs.size() > BLOCKS_KEPT) {
      offsetsMs.removeFirst();
    }
  }

  /**
   * Unix milliseconds. Every block is seen late, so the largest recent offset is the best one.
   * Needs one observation first.
   */
  public synchronized long nowMs() {
    return monotonicMs.getAsLong() + Collections.max(offsetsMs);
  }
}
