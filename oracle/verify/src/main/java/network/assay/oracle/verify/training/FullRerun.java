package network.assay.oracle.verify.training;

import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Draw;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.WorkCommit;

/**
 * Selects the training jobs that oracles re-run from the start (decision 0033).
 *
 * <p>One forged segment can save the whole job, by jumping to a state that later steps do not
 * change. A slash takes at least the stake lock of twice the price, so the forgery loses money if
 * it is caught more than one time in three. Each seed therefore catches a wrong result with
 * probability at least 1/(2f+2), and f+1 honest seeds with more than 1 − e^(−1/2) = 0.39.
 */
public final class FullRerun {
  private FullRerun() {}

  /**
   * Whether this seed triggers a full re-run. No seed does so for a job of at most 2f+2 segments,
   * because the sampled segment is then likely enough to be the forged one.
   *
   * @param f the number of faulty oracles that the committee tolerates
   */
  public static boolean isOrdered(WorkCommit commit, Bytes32 drawSeed, int f) {
    int oneIn = 2 * (f + 1);
    Bytes32 seed =
        Keccak.hash(Bytes.start().utf8("assay/training/rerun/v1").raw(drawSeed).toArray());
    return commit.units() > oneIn
        && Draw.first(seed, commit.jobId(), commit.workRoot(), oneIn) == 0;
  }
}
