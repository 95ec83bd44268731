package network.assay.oracle.report;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.consensus.Commit;
import network.assay.contracts.protocol.consensus.Observation;
import network.assay.contracts.protocol.consensus.ObservationCommit;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.contracts.protocol.consensus.Prepare;
import network.assay.contracts.protocol.consensus.Proposal;
import network.assay.contracts.protocol.consensus.RoundChange;

/**
 * A message between the oracles of one committee about observations, outcomes or reports. It is
 * decoded and size-limited, but neither authenticated nor validated. The node maps it to and from
 * {@code assay.v1.PeerMessage}.
 */
public sealed interface PeerMessage
    permits PeerMessage.Commitments,
        PeerMessage.Reveals,
        PeerMessage.Propose,
        PeerMessage.PrepareVote,
        PeerMessage.CommitVote,
        PeerMessage.ChangeRound,
        PeerMessage.ReportShare,
        PeerMessage.Recall,
        PeerMessage.Recalled,
        Decision {
  /**
   * Limit on commitments or observations in one message: 256 verdicts observed by 13 oracles.
   * Larger committees decide fewer verdicts per height.
   */
  int ENTRIES_MAX = PackedVerdict.COUNT_MAX * 13;

  /**
   * Salted hashes that commit oracles to their observations. Any member may relay them.
   *
   * @param commits 1 to {@link #ENTRIES_MAX} entries
   */
  record Commitments(List<Listed<ObservationCommit>> commits) implements PeerMessage {
    public Commitments {
      commits = bounded("commitments", 1, commits);
    }
  }

  /**
   * Observations revealed after their commitments. Any member may relay them.
   *
   * @param observations 1 to {@link #ENTRIES_MAX} entries
   */
  record Reveals(List<Listed<Observation>> observations) implements PeerMessage {
    public Reveals {
      observations = bounded("observations", 1, observations);
    }
  }

  /**
   * A leader's proposal.
   *
   * @param observations the signed observations that support the outcome. Their number is at most
   *     the committee size multiplied by the outcome's number of jobs
   * @param justification after round 0, the 2f+1 ROUND-CHANGE votes that started the round
   */
  record Propose(
      Signed<Proposal> proposal,
      Outcome outcome,
      List<Listed<Observation>> observations,
      List<ChangeRound> justification)
      implements PeerMessage {
    public Propose {
      observations = bounded("observations", 0, observations);
      justification = List.copyOf(justification);
      if (justification.size() > Committee.SIZE_MAX) {
        throw new IllegalArgumentException(
            "justification: expected at most "
                + Committee.SIZE_MAX
                + ", got "
                + justification.size());
      }
    }
  }

  /** A PREPARE vote, sent after accepting the leader's proposal. */
  record PrepareVote(Signed<Prepare> prepare) implements PeerMessage {}

  /** A COMMIT vote, sent after a quorum of PREPARE votes. */
  record CommitVote(Signed<Commit> commit) implements PeerMessage {}

  /**
   * A ROUND-CHANGE vote to move to a later round. If the signer is locked on a proposal, {@code
   * prepared} holds that proposal with its quorum of PREPARE votes.
   */
  record ChangeRound(Signed<RoundChange> roundChange, Optional<PreparedCertificate> prepared)
      implements PeerMessage {}

  /**
   * Requests the sender's own last vote, as known to the peer. A node sends this request after each
   * start to detect a rollback of its store.
   *
   * @param nonce unique to each start
   */
  record Recall(long epoch, long nonce) implements PeerMessage {}

  /**
   * The response to a {@link Recall}.
   *
   * @param nonce the request's nonce
   * @param vote the requester's last vote known to the responder: a Proposal, Prepare, Commit or
   *     RoundChange
   * @param last the responder's latest decision
   */
  record Recalled(
      long epoch, long nonce, Optional<Signed<? extends TypedStruct>> vote, Optional<Decision> last)
      implements PeerMessage {
    public Recalled {
      vote.ifPresent(signed -> new Durable.Voted(signed));
    }
  }

  /** One oracle's signature of the report for the decision with sequence number {@code seq}. */
  record ReportShare(long epoch, long seq, Signature signature) implements PeerMessage {}

  private static <T> List<T> bounded(String what, int minSize, List<T> list) {
    if (list.size() < minSize || list.size() > ENTRIES_MAX) {
      throw new IllegalArgumentException(
          what + ": expected " + minSize + " to " + ENTRIES_MAX + ", got " + list.size());
    }
    return List.copyOf(list);
  }
}
