package network.assay.oracle.node.operate;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.network.AuditWait;
import network.assay.oracle.node.inference.engines.ModelLoader;
import network.assay.oracle.node.metrics.Metrics;

/**
 * The status of a running node, as {@code assay oracle status --json} prints it.
 *
 * @param health UP, DEGRADED or DOWN; {@code reasons} explains the last two
 * @param height the consensus height that is being decided
 * @param gas empty until the chain has been read, as are stake and appeals
 * @param appeals the appeals that wait for this key's vote, most urgent first
 * @param models the models for inference audits; empty if inference is not configured
 * @param credit the operator's withdrawable balance, including pay, in token base units
 * @param auditBacklog responses that wait for their re-run; empty if inference is not configured
 * @param auditWaits batches of responses whose audit waits, by cause; empty without inference
 * @param questions the counts of contracts' questions; empty if inference is not configured
 */
public record OperatorStatus(
    String health,
    List<String> reasons,
    Address oracle,
    long epoch,
    long height,
    int round,
    int peersConnected,
    long chainBlock,
    Duty duty,
    Optional<Gas> gas,
    Optional<Stake> stake,
    Optional<List<Appeal>> appeals,
    List<Peer> peers,
    Clock clock,
    SignOnce signOnce,
    Optional<List<ModelLoader.Model>> models,
    Optional<BigInteger> credit,
    Optional<Integer> auditBacklog,
    Optional<Map<AuditWait, Long>> auditWaits,
    Optional<Questions> questions) {

  /**
   * Counts of the questions that smart contracts asked a model. {@code open} is the current number
   * of unanswered questions, and the other fields count from the node's start.
   *
   * @param delivered answers that this oracle sent to the chain
   * @param refused questions that this oracle cannot answer
   * @param expired other questions that got no answer by their deadline
   */
  public record Questions(long open, long delivered, long refused, long expired) {
    public static Questions of(Metrics metrics) {
      return new Questions(
          metrics.level("questions_open"),
          metrics.counted("answers_delivered"),
          metrics.counted("questions_refused"),
          metrics.counted("questions_expired"));
    }
  }

  /** The node's current role in the committee. */
  public enum Role {
    ON_DUTY,
    /** The operator has told the node to accept no new jobs. */
    DRAINING,
    /** The node is not a member of the current committee. */
    NOT_SEATED
  }

  /**
   * The node's role, and its participation in the jobs of the last 30 days of chain time.
   *
   * @param missed jobs decided before this node had verified them; up to a third is normal
   * @param missedBps the share of missed jobs, in basis points
   */
  public record Duty(
      Role role,
      int members,
      int quorum,
      int jobsJudging,
      int jobsReporting,
      long decided,
      long missed,
      long missedBps) {}

  /**
   * The oracle's stake. Amounts are in token base units.
   *
   * @param atRisk the stake, including the unbonding part, that equivocation would forfeit
   * @param unbondingFromS the chain time at which unbonding ends, or 0 if nothing is unbonding
   */
  public record Stake(
      Address operator,
      BigInteger atRisk,
      BigInteger wanted,
      BigInteger unbonding,
      long unbondingFromS,
      boolean punished,
      boolean removed) {}

  /**
   * An appeal on which this key must vote, or else lose stake.
   *
   * @param job the job id, an unsigned 64-bit integer in decimal
   * @param voteUntilS the deadline for the vote, in chain time
   */
  public record Appeal(String job, long voteUntilS) {}

  /**
   * The state of another oracle.
   *
   * @param heardAgoS seconds since its last message, or -1 if none came; idle oracles send none
   * @param height the height of its last vote, or 0 if none was seen
   */
  public record Peer(
      Address oracle, boolean member, boolean connected, long heardAgoS, long epoch, long height) {}

  /**
   * Compares this machine's clock with the newest block's timestamp.
   *
   * @param aheadS the seconds by which the clock is ahead, which include the block's age
   */
  public record Clock(long aheadS, long chainTimeS) {}

  /**
   * The state of the guard against signing two different reports with one sequence number.
   *
   * @param contradictions conflicting signatures by this key, which suggest a second node uses it
   */
  public record SignOnce(
      long reportsSigned, long lastEpoch, long lastHeight, long contradictions, String alarm) {}
}
