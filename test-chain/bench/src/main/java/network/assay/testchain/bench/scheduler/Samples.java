package network.assay.testchain.bench.scheduler;

import java.util.Arrays;

/** Collects durations in nanoseconds, and keeps at most the first million. */
final class Samples {
  private static final int MAX = 1_000_000;

  private final long[] values = new long[MAX];
  private int count;

  void add(long ns) {
    if (count < MAX) {
      values[count++] = ns;
    }
  }

  /** Returns a percentile of the durations in microseconds, rounded up. */
  long percentileUs(double percentile) {
    if (count == 0) {
      return 0;
    }
    long[] sorted = Arrays.copyOf(values, count);
    Arrays.sort(sorted);
    int at = (int) Math.min(count - 1L, Math.round(Math.ceil(percentile / 100 * count)) - 1);
    return Math.ceilDiv(sorted[at], 1_000L);
  }
}
