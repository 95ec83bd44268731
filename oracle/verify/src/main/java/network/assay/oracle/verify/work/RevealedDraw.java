package network.assay.oracle.verify.work;

import java.util.SortedSet;
import network.assay.contracts.protocol.Ack;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Draw;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.WorkCommit;

/**
 * One oracle's draw, after the oracle has revealed its seed.
 *
 * @param oracle the oracle that made the draw
 * @param seed the revealed draw seed
 * @param due how a missing opening is treated
 */
public record RevealedDraw(Address oracle, Bytes32 seed, Due due) {

  /** What a missing opening means. */
  public enum Due {
    /** The opening window has not ended, so the finding is inconclusive. */
    PENDING,
    /** The opening window has ended. The opening counts as withheld, which is fraud. */
    OVERDUE,
    /** Means the same as {@link #PENDING}, because no sample is optional. Kept for old callers. */
    OPTIONAL
  }

  /**
   * Whether a reveal matches the commitment in its Ack. The caller must verify both signatures. A
   * mismatched reveal must not be used, because its oracle could have chosen the rows after seeing
   * the work.
   */
  public static boolean matches(Ack ack, DrawReveal reveal, Address oracle) {
    return ack.epoch() == reveal.epoch()
        && ack.jobId() == reveal.jobId()
        && ack.bundleHash().equals(reveal.bundleHash())
        && ack.drawCommit()
            .equals(
                Draw.commitment(reveal.jobId(), reveal.bundleHash(), oracle, reveal.drawSeed()));
  }

  /** The rows drawn, ascending. */
  public SortedSet<Integer> rows(WorkCommit commit) {
    return Draw.rows(seed, commit.jobId(), commit.workRoot(), Math.toIntExact(commit.rows()));
  }
}
