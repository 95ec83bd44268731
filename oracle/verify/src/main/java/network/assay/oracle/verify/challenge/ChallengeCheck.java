package network.assay.oracle.verify.challenge;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.random.RandomGenerator;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ChallengeCommit;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.challenge.ChallengeDraws;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.work.gemm.GemmCheck;

/**
 * Checks that a device did the work of a GPU challenge, a timed test of its memory and speed. The
 * device sends an opening: the sampled values with their Merkle proofs. The opening has the memory
 * values ({@code MemoryOpening}) first, then the matrix rows ({@code MatrixOpening}).
 */
public final class ChallengeCheck {
  private ChallengeCheck() {}

  /**
   * Checks the sampled memory values and matrix rows against the device's commitment.
   *
   * @param randomness the sample's seed from the oracles' nonces, unknown when the device committed
   * @param own this oracle's secure random generator, used only after the commitment
   * @param memoryShown called when the memory values have passed, before the matrix rows are read
   */
  public static Finding check(
      ClassProfile profile,
      ChallengeCommit commit,
      Bytes32 randomness,
      RandomGenerator own,
      InputStream opening,
      Runnable memoryShown)
      throws IOException {
    DataInputStream in = new DataInputStream(opening);
    if (profile.memoryWidth() > 0) {
      Finding memory =
          MemoryCheck.check(
              commit.seed(),
              profile.memoryWidth(),
              commit.memoryRoot(),
              ChallengeDraws.labels(randomness, commit, profile),
              in);
      if (!memory.holds()) {
        return memory;
      }
    }
    memoryShown.run();
    return GemmCheck.check(
        asWork(profile, commit), ChallengeDraws.rows(randomness, commit, profile), own, in);
  }

  /** Wraps the challenge's commitment as a job's WorkCommit, to reuse the matrix check for jobs. */
  private static WorkCommit asWork(ClassProfile profile, ChallengeCommit commit) {
    return new WorkCommit(
        commit.slot(),
        commit.device(),
        Bytes32.ZERO,
        commit.seed(),
        profile.rounds(),
        profile.n(),
        Bytes32.ZERO,
        commit.workRoot(),
        Bytes32.ZERO,
        Bytes32.ZERO,
        0);
  }
}
