package network.assay.oracle.report;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.consensus.Commit;
import network.assay.contracts.protocol.consensus.Prepare;
import network.assay.contracts.protocol.consensus.Proposal;
import network.assay.contracts.protocol.consensus.RoundChange;

/**
 * State that must survive a crash so that a restarted node never contradicts what it sent. Records
 * are written in order and passed to {@link CommitteeMember} in the same order. {@link
 * DurableCodec} defines the encoding.
 */
public sealed interface Durable {

  /**
   * This node's observation of a job. Once stored, the commitment, salt and content are fixed for
   * this attempt.
   */
  record Observed(
      long epoch, long jobId, long attempt, PackedVerdict verdict, Bytes32 leafHash, Bytes32 salt)
      implements Durable {}

  /** A vote that this node signed: a Proposal, Prepare, Commit or RoundChange. */
  record Voted(Signed<? extends TypedStruct> vote) implements Durable {
    public Voted {
      switch (vote.body()) {
        case Proposal p -> {}
        case Prepare p -> {}
        case Commit c -> {}
        case RoundChange r -> {}
        default ->
            throw new IllegalArgumentException(
                "vote: expected Proposal, Prepare, Commit or RoundChange, got "
                    + vote.body().type().name());
      }
    }
  }

  /**
   * The prepared certificate on which this node is locked. It supersedes locks from lower rounds of
   * the same height.
   */
  record Locked(PreparedCertificate certificate) implements Durable {}

  /**
   * The store was rolled back, so this node must not vote at heights up to {@code seqMax}. {@code
   * Long.MAX_VALUE} means that the last such height is not known yet. The latest record applies.
   */
  record Abstains(long epoch, long seqMax) implements Durable {}

  /**
   * A decided height. Once this record is durable, the votes and locks of that height and lower
   * heights may be deleted.
   */
  record Decided(Decision decision) implements Durable {}
}
