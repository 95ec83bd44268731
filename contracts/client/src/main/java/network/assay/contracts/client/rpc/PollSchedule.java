package network.assay.contracts.client.rpc;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Predicts when a chain with regular blocks has its next one, so that about 1.2 polls find each
 * block. After a poll that found a block, the next comes slightly less than an interval later. When
 * one is too early, it is repeated soon. All times are monotonic nanoseconds. Not thread-safe.
 */
final class PollSchedule {
  private static final int GAPS_MIN = 5;
  private static final int GAPS_MAX = 10;
  private static final long INTERVAL_MIN_S = 2;
  private static final long INTERVAL_MAX_S = 30;
  private static final int QUICK_RETRIES = 2;

  /** The time between two blocks, by their timestamps and by this machine's clock. */
  private record Gap(long chainS, long localNs) {}

  private final Deque<Gap> gaps = new ArrayDeque<>();
  private long intervalNs;
  private long number = -1;
  private long timestampS;
  private long seenNs;
  private long arrivalNs;
  private long polledNs;
  private int misses;

  /** Takes the timestamps of consecutive past blocks, unless the chain's clock is not ours. */
  void learn(List<Long> timestampsS, long wallClockS) {
    if (!timestampsS.isEmpty() && Math.abs(wallClockS - timestampsS.getLast()) <= INTERVAL_MAX_S) {
      for (int i = 1; i < timestampsS.size(); i++) {
        long gapS = timestampsS.get(i) - timestampsS.get(i - 1);
        add(new Gap(gapS, TimeUnit.SECONDS.toNanos(gapS)));
      }
    }
  }

  /** Takes a head that a poll returned, or that the endpoint pushed. */
  void observe(long blockNumber, long blockTimestampS, long nowNs, boolean pushed) {
    polledNs = nowNs;
    if (blockNumber == number) {
      misses++;
      return;
    }
    long blocks = blockNumber - number;
    boolean advanced = number >= 0 && blocks > 0;
    if (advanced) {
      add(new Gap((blockTimestampS - timestampS) / blocks, (nowNs - seenNs) / blocks));
    }
    boolean mayBeLate = advanced && misses == 0 && !pushed;
    arrivalNs =
        mayBeLate ? Math.min(nowNs, arrivalNs + blocks * intervalNs - intervalNs / 48) : nowNs;
    misses = advanced ? 0 : 1; // The age of the first head is unknown.
    number = blockNumber;
    timestampS = blockTimestampS;
    seenNs = nowNs;
  }

  /** A missed slot only lengthens a gap. One short gap shows that a block may come at any time. */
  private void add(Gap gap) {
    gaps.addLast(gap);
    if (gaps.size() > GAPS_MAX) {
      gaps.removeFirst();
    }
    List<Long> sorted = gaps.stream().map(Gap::chainS).sorted().toList();
    long medianS = sorted.get((sorted.size() - 1) / 2);
    double chainS = gaps.stream().mapToDouble(Gap::chainS).sum();
    double localS = gaps.stream().mapToDouble(Gap::localNs).sum() / 1e9;
    boolean isRegular =
        gaps.size() >= GAPS_MIN
            && sorted.getFirst() >= Math.max(INTERVAL_MIN_S, medianS - medianS / 4)
            && 2 * localS >= chainS; // A test chain's time can jump.
    // Timestamps count whole seconds, so one block a second needs more evidence.
    isRegular |=
        gaps.size() == GAPS_MAX
            && sorted.getFirst() == 1
            && sorted.getLast() == 1
            && Math.abs(localS - chainS) <= 1;
    intervalNs = isRegular ? TimeUnit.SECONDS.toNanos(Math.min(medianS, INTERVAL_MAX_S)) : 0;
  }

  /** The block interval, or 0 if blocks are irregular or less than 1 s apart. */
  long intervalNs() {
    return intervalNs;
  }

  long polledNs() {
    return polledNs;
  }

  /**
   * When to poll a regular chain next.
   *
   * @param subscribed whether the endpoint pushes heads, so that a poll only guards against silence
   */
  long dueNs(boolean subscribed) {
    if (misses == 0) {
      return arrivalNs + intervalNs + (subscribed ? intervalNs / 3 : 0);
    }
    return polledNs + intervalNs / (misses <= QUICK_RETRIES && !subscribed ? 8 : 3);
  }
}
