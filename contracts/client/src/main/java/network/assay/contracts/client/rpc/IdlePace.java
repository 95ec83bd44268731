package network.assay.contracts.client.rpc;

import java.time.Duration;

/**
 * Decides when a process without work reads a fast chain rarely. Times are monotonic nanoseconds.
 * Not thread-safe.
 */
final class IdlePace {
  static final Duration STEP = Duration.ofSeconds(20);

  /** Outlasts the 24 s in which a mined transaction becomes final. */
  private static final Duration QUIET = Duration.ofSeconds(30);

  private boolean allowed;
  private long activeNs;
  private Duration step = STEP;

  void allow(long nowNs) {
    allowed = true;
    activeNs = nowNs;
  }

  void keepAwake(long nowNs) {
    activeNs = nowNs;
  }

  Duration step() {
    return step;
  }

  void shortenStep(Duration wanted) {
    if (wanted.compareTo(step) < 0) {
      step = wanted.compareTo(FastPace.STEP) < 0 ? FastPace.STEP : wanted;
    }
  }

  void resetStep() {
    step = STEP;
  }

  boolean isIdle(long nowNs) {
    return allowed && nowNs - activeNs >= QUIET.toNanos();
  }
}
