package network.assay.oracle.report;

import network.assay.contracts.protocol.PackedVerdict;

/**
 * An action that the node must execute, strictly in list order. If an effect fails, the node must
 * stop: skipping a {@link Persist} and executing the following {@link Broadcast} can get the oracle
 * slashed.
 */
public sealed interface Effect {

  /** Write the record durably (fsync) before executing any later effect. */
  record Persist(Durable record) implements Effect {}

  /** Send the message to every other member. Delivery is best effort, and losses are tolerated. */
  record Broadcast(PeerMessage message) implements Effect {}

  /** Send the message to one member. Delivery is best effort. */
  record Send(int to, PeerMessage message) implements Effect {}

  /** Call {@code onTimer(id)} after {@code delayMs}, replacing an earlier timer of that id. */
  record SetTimer(TimerId id, long delayMs) implements Effect {}

  /** Consensus has reached a decision. Emitted in order, after the decision's {@link Persist}. */
  record Decide(Decision decision) implements Effect {}

  /**
   * Fetch the Decision of {@code seq} from a peer and pass it to {@code onMessage} as that peer's
   * message.
   */
  record RequestDecision(int from, long seq) implements Effect {}

  /**
   * The oracles did not agree on a job. The node must exchange openings (sampled data with proofs)
   * and telemetry conflicts with its peers, recompute the verdict, and call {@code observe} with
   * this attempt number.
   */
  record ObserveAgain(long jobId, long attempt) implements Effect {}

  /** A quorum of oracles reached this verdict on the job, but consensus has not yet decided it. */
  record Agreed(long jobId, long attempt, PackedVerdict verdict) implements Effect {}

  /** A report has a quorum of signatures and may be served to clients. */
  record ReportReady(QuorumReport report) implements Effect {}

  /** Send this report to the chain, because it is this node's turn. */
  record Transmit(QuorumReport report) implements Effect {}

  /** A member has signed two statements that contradict each other. */
  record Equivocated(Evidence evidence) implements Effect {}

  /**
   * This node's database is an old copy. The node learns the decisions but does not vote on those
   * with sequence numbers up to {@code seqMax}.
   */
  record StoreIsOld(long seqMax) implements Effect {}

  /** A peer's message was rejected. For metrics and logs; it does not prove misbehaviour. */
  record Refused(int from, String reason) implements Effect {}

  /**
   * A condition that is impossible with at most f faulty members and an intact store. The operator
   * must investigate.
   */
  record Alarm(String what) implements Effect {}

  /**
   * Two contradicting statements by one signer, which anyone can verify.
   *
   * @param kind e.g. "two PREPAREs in one round"
   */
  record Evidence(int signer, String kind, Statement first, Statement second) {}
}
