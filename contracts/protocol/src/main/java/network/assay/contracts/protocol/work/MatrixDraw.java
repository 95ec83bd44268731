package network.assay.contracts.protocol.work;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;

/**
 * The sampled rounds and rows of matrix work that the device must reveal. They are derived from
 * randomness that was unknown when the work was committed.
 *
 * <p>Each number is the first eight bytes, unsigned, of {@code H("assay/gemm/draw/v1" ‖ randomness
 * ‖ u64 jobId ‖ workRoot ‖ u32 c)} for c = 0, 1, …, modulo the size of the range. Values that would
 * cause modulo bias are skipped, as are repeats. The rounds are drawn first, then the rows of each
 * round in ascending order of rounds.
 *
 * @param rows the rows to open by round, both in ascending order
 */
public record MatrixDraw(SortedMap<Integer, SortedSet<Integer>> rows) {
  /** The number of rounds to sample. If the work has fewer rounds, all are sampled. */
  public static final int ROUNDS = 3;

  /** The number of rows to sample per round. If a round has fewer rows, all are sampled. */
  public static final int ROWS = 128;

  /** The maximum number of rounds, which is more than any GPU can compute during a challenge. */
  public static final int ROUNDS_MAX = 1 << 20;

  private static final byte[] TAG = "assay/gemm/draw/v1".getBytes(StandardCharsets.UTF_8);

  public MatrixDraw {
    SortedMap<Integer, SortedSet<Integer>> copy = new TreeMap<>();
    rows.forEach((round, its) -> copy.put(round, new TreeSet<>(its)));
    rows = copy;
  }

  /**
   * Draws the rounds and rows to open.
   *
   * @param rounds the number of rounds in the work, 1 to 2^20
   * @param n the number of rows in each round
   */
  public static MatrixDraw of(
      Bytes32 randomness, long jobId, Bytes32 workRoot, long rounds, long n) {
    if (rounds < 1 || rounds > ROUNDS_MAX) {
      throw new ProtocolException("OUT_OF_RANGE", "1 to " + ROUNDS_MAX + " rounds", rounds);
    }
    if (n > Integer.MAX_VALUE || !OperandGenerator.isSize((int) n)) {
      throw new ProtocolException("WRONG_SIZE", "a multiple of 64 up to 65,536", n);
    }
    Numbers numbers =
        new Numbers(Bytes.start().raw(TAG).raw(randomness).u64(jobId).raw(workRoot).toArray());
    SortedMap<Integer, SortedSet<Integer>> drawn = new TreeMap<>();
    for (int round : numbers.distinct(ROUNDS, (int) rounds)) {
      drawn.put(round, new TreeSet<>());
    }
    drawn.replaceAll((round, none) -> numbers.distinct(ROWS, (int) n));
    return new MatrixDraw(drawn);
  }

  private static final class Numbers {
    private final byte[] prefix;
    private long counter;

    Numbers(byte[] prefix) {
      this.prefix = prefix;
    }

    SortedSet<Integer> distinct(int count, int below) {
      SortedSet<Integer> drawn = new TreeSet<>();
      while (drawn.size() < Math.min(count, below)) {
        drawn.add(next(below));
      }
      return drawn;
    }

    /** Skips the highest (2^64 mod below) values, which would favour small remainders. */
    private int next(int below) {
      long unfair = Long.remainderUnsigned(-below, below);
      while (true) {
        byte[] hash = Keccak.hash(prefix, Bytes.start().u32(counter++).toArray()).toArray();
        long number = ByteBuffer.wrap(hash).getLong();
        if (Long.compareUnsigned(number, -unfair) < 0 || unfair == 0) {
          return (int) Long.remainderUnsigned(number, below);
        }
      }
    }
  }
}
