package network.assay.contracts.client.rpc;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.DoubleSummaryStatistics;

/**
 * Recognises a chain that steadily makes several blocks a second. Timestamps count whole seconds,
 * so it counts the blocks in each second of this machine's clock. Not thread-safe.
 */
final class FastPace {
  /** Such a chain is read once in this time, whatever its rate. */
  static final Duration STEP = Duration.ofSeconds(1);

  private static final int SAMPLES = 8;
  private static final double RATE_MIN = 1.5;

  /** Bounds what is derived from the rate, such as the stored window of blocks. */
  private static final double RATE_MAX = 20;

  /** A burst on a chain that makes its blocks on demand is less even than this. */
  private static final double SPREAD_MAX = 3;

  private final Deque<Double> rates = new ArrayDeque<>();
  private long number = -1;
  private long sampledNs;

  void observe(long blockNumber, long nowNs) {
    long elapsedNs = nowNs - sampledNs;
    if (number >= 0 && elapsedNs < STEP.toNanos() * 9 / 10) {
      return;
    }
    // A lower number comes from an endpoint that lags, or from a reorganisation.
    if (number >= 0 && blockNumber >= number) {
      rates.addLast(1e9 * (double) (blockNumber - number) / (double) elapsedNs);
    }
    if (rates.size() > SAMPLES) {
      rates.removeFirst();
    }
    number = blockNumber;
    sampledNs = nowNs;
  }

  /** Blocks a second, or 0 unless the chain is fast and steady. */
  double rate() {
    DoubleSummaryStatistics seen = rates.stream().mapToDouble(each -> each).summaryStatistics();
    boolean isSteady =
        seen.getCount() == SAMPLES
            && seen.getMin() >= RATE_MIN
            && seen.getAverage() <= SPREAD_MAX * seen.getMin();
    return isSteady ? Math.min(RATE_MAX, seen.getAverage()) : 0;
  }
}
