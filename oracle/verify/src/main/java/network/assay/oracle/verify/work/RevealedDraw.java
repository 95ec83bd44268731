package network.assay.oracle.verify.work;

import java.util.SortedSet;
import network.assay.contracts.protocol.Ack;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Draw;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.WorkCommit;

/**
 * One oracle's random sample (draw), after the oracle has revealed its seed.
 *
 * @param oracle the oracle that chose the sample
 * @param seed the revealed seed from which the sample is derived
 * @param due how to judge a device that has not sent the sampled values (the opening)
 */
public record RevealedDraw(Address oracle, Bytes32 seed, Due due) {

  /** Whether the device's deadline for sending the sampled values (the opening) has passed. */
  public enum Due {
    /** The opening window has not ended, so the finding is inconclusive. */
    PENDING,
    /** The opening window has ended. The opening counts as withheld, which is fraud. */
    OVERDUE,
    /** Means the same as {@link #PENDING}, because no sample is optional. Kept for old callers. */
    OPTIONAL
  }

  /**
   * Whether the revealed seed matches the commitment in the oracle's earlier Ack. The caller must
   * verify the signatures of both messages. A mismatched seed must not be used, because the oracle
   * could have chosen the rows after seeing the work.
   */
  public static boolean matches(Ack ack, DrawReveal reveal, Address oracle) {
    return ack.epoch() == reveal.epoch()
        && ack.jobId() == reveal.jobId()
        && ack.bundleHash().equals(reveal.bundleHash())
        && ack.drawCommit()
            .equals(
                Draw.commitment(reveal.jobId(), reveal.bundleHash(), oracle, reveal.drawSeed()));
  }

  /** Returns the sampled row numbers in ascending order. */
  public SortedSet<Integer> rows(WorkCommit commit) {
    return Draw.rows(seed, commit.jobId(), commit.workRoot(), Math.toIntExact(commit.rows()));
  }
}
