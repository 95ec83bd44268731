package network.assay.contracts.protocol;

import java.math.BigInteger;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Derives the rows that one oracle samples from its secret seed. The oracle commits to the seed in
 * its Ack (the acknowledgement of the job's evidence), before the provider can know the rows.
 */
public final class Draw {
  private Draw() {}

  /**
   * Returns an oracle's commitment to its sampling seed: {@code H(u64 jobId ‖ bundleHash ‖ oracle ‖
   * drawSeed)}.
   */
  public static Bytes32 commitment(long jobId, Bytes32 bundleHash, Address oracle, Bytes32 seed) {
    return Keccak.hash(Bytes.start().u64(jobId).raw(bundleHash).raw(oracle).raw(seed).toArray());
  }

  /** Returns the row numbers that the seed samples, in ascending order and without repeats. */
  public static SortedSet<Integer> rows(Bytes32 seed, long jobId, Bytes32 workRoot, int rows) {
    if (rows < 1) {
      throw new ProtocolException("OUT_OF_RANGE", "at least one row", rows);
    }
    SortedSet<Integer> drawn = new TreeSet<>();
    for (int t = 0; t < VerificationPolicy.SAMPLED_DRAWS; t++) {
      drawn.add(row(seed, jobId, workRoot, t, rows));
    }
    return drawn;
  }

  /** Returns the first row that the seed samples, for callers that need only one row. */
  public static int first(Bytes32 seed, long jobId, Bytes32 workRoot, int rows) {
    return row(seed, jobId, workRoot, 0, rows);
  }

  private static int row(Bytes32 seed, long jobId, Bytes32 workRoot, int t, int rows) {
    return Keccak.hash(Bytes.start().raw(seed).u64(jobId).raw(workRoot).u32(t).toArray())
        .toUnsigned()
        .mod(BigInteger.valueOf(rows))
        .intValueExact();
  }
}
