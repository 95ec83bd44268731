package network.assay.contracts.protocol;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * An estimate of a chain's block interval, for margins and waits that are counted in blocks.
 * Immutable.
 *
 * <p>The estimate is the median of the most recent intervals, so a missed slot, a halt or a time
 * jump on a test chain does not change it.
 */
public final class BlockPace {
  /** No block has been observed. Every margin is its minimum. */
  public static final BlockPace UNKNOWN = new BlockPace(-1, 0, List.of());

  /** The number of recent intervals that the estimate uses. */
  public static final int SAMPLES_MAX = 15;

  private static final int SAMPLES_MIN = 3;

  /** A longer interval is a halt or a time jump, and is ignored. */
  private static final long INTERVAL_MAX_MS = 30_000;

  private final long number;
  private final long timestampS;
  private final List<Long> samplesMs;
  private final long intervalMs;

  private BlockPace(long number, long timestampS, List<Long> samplesMs) {
    this.number = number;
    this.timestampS = timestampS;
    this.samplesMs = samplesMs;
    this.intervalMs = samplesMs.size() < SAMPLES_MIN ? 0 : estimate(samplesMs);
  }

  /** Timestamps count whole seconds, so most gaps of a faster chain are 0. Their mean is not. */
  private static long estimate(List<Long> samplesMs) {
    long medianMs = samplesMs.stream().sorted().toList().get((samplesMs.size() - 1) / 2);
    boolean isSubSecond =
        samplesMs.size() == SAMPLES_MAX
            && samplesMs.contains(0L)
            && samplesMs.stream().allMatch(each -> each <= 1_000);
    return isSubSecond ? samplesMs.stream().mapToLong(each -> each).sum() / SAMPLES_MAX : medianMs;
  }

  /** The pace of a chain with a known interval, such as a simulated one. */
  public static BlockPace ofSeconds(long intervalS) {
    if (intervalS < 0) {
      throw new IllegalArgumentException(
          "The block interval must not be negative, but it is " + intervalS + " s.");
    }
    return of(Duration.ofSeconds(intervalS));
  }

  /** The same for an interval that may be shorter than a second. */
  public static BlockPace of(Duration interval) {
    return new BlockPace(-1, 0, Collections.nCopies(SAMPLES_MAX, Math.max(0, interval.toMillis())));
  }

  /** Adds a block. Blocks may be skipped or repeated, and a reorganisation may lower the number. */
  public BlockPace observe(long blockNumber, long blockTimestampS) {
    if (blockNumber == number) {
      return this;
    }
    long sampleMs = (blockTimestampS - timestampS) * 1000 / (blockNumber - number);
    if (number < 0 || blockNumber < number || sampleMs < 0 || sampleMs > INTERVAL_MAX_MS) {
      return new BlockPace(blockNumber, blockTimestampS, samplesMs);
    }
    Stream<Long> kept = samplesMs.stream().skip(samplesMs.size() < SAMPLES_MAX ? 0 : 1);
    return new BlockPace(
        blockNumber, blockTimestampS, Stream.concat(kept, Stream.of(sampleMs)).toList());
  }

  /** The estimated block interval. It is 0 until three intervals have been observed. */
  public long intervalMs() {
    return intervalMs;
  }

  /** The time that {@code blocks} blocks take, rounded up, and at least {@code minimumS}. */
  public long marginS(long blocks, long minimumS) {
    return Math.max(minimumS, Math.ceilDiv(Math.multiplyExact(blocks, intervalMs), 1000));
  }

  @Override
  public String toString() {
    return intervalMs + " ms per block";
  }
}
