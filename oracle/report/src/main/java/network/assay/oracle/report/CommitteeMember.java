package network.assay.oracle.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.consensus.Outcome;

/**
 * One oracle's consensus state machine for one epoch. It exchanges verdicts, agrees on batches of
 * them, and signs their reports. The node passes its consensus inputs to this class.
 *
 * <p>Not thread-safe: one thread supplies the inputs and executes the effects of each input before
 * the next.
 */
public final class CommitteeMember {
  /** How many of the newest decisions to restore at a start. Lagging peers request them. */
  public static final int RECENT_MAX = DecidedHeights.RECENT_MAX;

  private final CommitteeView view;
  private final Observations observations;
  private final CommitteeLog log;
  private final ReportSigning reports;
  private final StoreRollbackCheck rollbackCheck;
  private final Timings timings;
  private Set<Integer> removed = Set.of();

  /** The EIP-712 domains for signing consensus messages and for signing reports. */
  public record Domains(Eip712Domain oracleCommittee, Eip712Domain settlement) {}

  /** The external dependencies that the state machine calls synchronously. */
  public record Ports(
      Signer signer, SignatureChecker checker, SignOnce signOnce, PastVerdicts past) {}

  /**
   * Creates the member and restores its persisted state.
   *
   * @param persisted this epoch's records, in write order. Votes, locks and observations may be
   *     omitted once decided. Decisions that are on chain may be omitted, except the newest {@link
   *     #RECENT_MAX}
   * @param nonce a random value, not from the store, that distinguishes this start from earlier
   *     ones
   */
  public CommitteeMember(
      CommitteeView view,
      Domains domains,
      Ports ports,
      Timings timings,
      List<Durable> persisted,
      long nonce) {
    this.view = view;
    this.timings = timings;
    Signatures committee =
        new Signatures(view, domains.oracleCommittee(), ports.signer(), ports.checker());
    Signatures settlement =
        new Signatures(view, domains.settlement(), ports.signer(), ports.checker());
    DecidedHeights decided = new DecidedHeights(ports.past());
    this.observations = new Observations(view, committee, timings, decided::closed);
    this.log = new CommitteeLog(view, committee, timings, decided, observations::supported);
    this.reports =
        new ReportSigning(
            view, settlement, ports.signer(), ports.signOnce(), timings, log::wasAbsent);
    long abstainUntil = restore(persisted);
    this.rollbackCheck =
        new StoreRollbackCheck(view, committee, log.height(), log.ownVotes(), abstainUntil, nonce);
  }

  /** Restores the stored records. Returns the height up to which this node must not vote, or 0. */
  private long restore(List<Durable> persisted) {
    long abstainUntil = 0;
    for (Durable record : persisted) {
      if (record instanceof Durable.Decided(Decision decision)) {
        log.restoreDecision(decision);
      }
    }
    for (Durable record : persisted) {
      switch (record) {
        case Durable.Observed observed -> observations.restore(observed);
        case Durable.Voted voted -> log.restoreVote(voted);
        case Durable.Locked locked -> log.restoreVote(locked);
        case Durable.Decided decided -> {}
        case Durable.Abstains(long epoch, long seqMax) -> abstainUntil = seqMax;
      }
    }
    return abstainUntil;
  }

  /**
   * Starts the member. Call it before any other input except {@link #onReported}, which should
   * first be called for the reports already on chain. The effects resend messages that a crash may
   * have lost.
   *
   * @param blockTimeS time of the newest block, Unix seconds
   */
  public List<Effect> start(long blockTimeS) {
    List<Effect> out = new ArrayList<>();
    reports.onBlock(blockTimeS);
    for (Outcome outcome : List.copyOf(log.decidedHeights().unreported().values())) {
      out.addAll(reports.onRestored(outcome));
    }
    collectEffects(out, observations.resume());
    collectEffects(out, log.startWithoutVoting());
    collectEffects(out, log.onBlock(blockTimeS));
    requestLastVote(out);
    return List.copyOf(out);
  }

  /** Asks the peers for this node's last vote, to detect a database that is an old copy. */
  private void requestLastVote(List<Effect> out) {
    out.add(new Effect.Broadcast(rollbackCheck.request()));
    out.add(new Effect.SetTimer(new TimerId.Recall(), timings.resendMs()));
  }

  private void onRecallTimer(List<Effect> out) {
    if (!rollbackCheck.isFinished()) {
      rollbackCheck.askedAgain();
      requestLastVote(out);
      finishRollbackCheckIfReady(out);
    }
  }

  private void onRecalled(List<Effect> out, int from, PeerMessage.Recalled answer) {
    if (!rollbackCheck.waitsFor(answer)) {
      return;
    }
    boolean alreadyDetected = rollbackCheck.rollbackDetected();
    Optional<String> objection = rollbackCheck.onAnswer(from, answer);
    if (objection.isPresent()) {
      out.add(new Effect.Refused(from, objection.get()));
      return;
    }
    if (rollbackCheck.rollbackDetected() && !alreadyDetected) {
      out.add(new Effect.Persist(new Durable.Abstains(view.epoch(), StoreRollbackCheck.NOT_KNOWN)));
    }
    if (answer.last().isPresent()) {
      collectEffects(out, log.onMessage(from, answer.last().get()));
    }
    finishRollbackCheckIfReady(out);
  }

  private void finishRollbackCheckIfReady(List<Effect> out) {
    if (!rollbackCheck.hasEnoughResponses()) {
      return;
    }
    rollbackCheck.end();
    long silentUntil = rollbackCheck.silentUntil();
    if (rollbackCheck.rollbackDetected()) {
      out.add(new Effect.Persist(new Durable.Abstains(view.epoch(), silentUntil)));
      out.add(new Effect.StoreIsOld(silentUntil));
    }
    collectEffects(out, log.enableVotingAbove(silentUntil, rollbackCheck.last()));
  }

  /**
   * Handles a new chain head. A timestamp that goes backwards after a reorganisation is ignored.
   */
  public List<Effect> onBlock(long blockTimeS) {
    List<Effect> out = new ArrayList<>();
    reports.onBlock(blockTimeS);
    collectEffects(out, log.onBlock(blockTimeS));
    return List.copyOf(out);
  }

  /**
   * Submits this node's verdict on a job.
   *
   * @param attempt the attempt number, from {@link #attempt} or {@link Effect.ObserveAgain}
   * @param salt 32 fresh random bytes
   */
  public List<Effect> observe(
      long jobId, long attempt, PackedVerdict verdict, Bytes32 leafHash, Bytes32 salt) {
    List<Effect> out = new ArrayList<>();
    collectEffects(out, observations.observe(jobId, attempt, verdict, leafHash, salt));
    return List.copyOf(out);
  }

  /**
   * Handles a message from the authenticated connection of member {@code from}. That member must
   * have signed any vote, proposal or report signature. Other signed messages may be relayed.
   */
  public List<Effect> onMessage(int from, PeerMessage message) {
    if (from < 0 || from >= view.n() || from == view.self()) {
      throw new IllegalArgumentException("sender: expected another member's index, got " + from);
    }
    if (removed.contains(from)) {
      return List.of();
    }
    log.recordActivity(from);
    List<Effect> out = new ArrayList<>();
    switch (message) {
      case PeerMessage.Commitments m -> {
        collectEffects(out, observations.onCommitments(from, m));
        collectEffects(
            out, log.onLateJobs(from, m.commits().stream().map(c -> c.entry().jobId()).toList()));
      }
      case PeerMessage.Reveals m -> collectEffects(out, observations.onReveals(from, m));
      case PeerMessage.ReportShare m -> {
        collectEffects(out, reports.onShare(from, m));
        collectEffects(out, log.onShareSeen(from, m.seq()));
      }
      case PeerMessage.Recall m -> collectEffects(out, log.onRecall(from, m));
      case PeerMessage.Recalled m -> onRecalled(out, from, m);
      default -> collectEffects(out, log.onMessage(from, message));
    }
    return List.copyOf(out);
  }

  /** Handles the expiry of a timer that an effect set. Late and repeated calls are harmless. */
  public List<Effect> onTimer(TimerId timer) {
    List<Effect> out = new ArrayList<>();
    switch (timer) {
      case TimerId.Round round -> collectEffects(out, log.onRoundTimer(round));
      case TimerId.Commitments commitments ->
          collectEffects(out, observations.onCommitmentsTimer());
      case TimerId.Reveals reveals -> collectEffects(out, observations.onRevealsTimer());
      case TimerId.Gathered gathered -> collectEffects(out, log.onGatheredTimer());
      case TimerId.Resend(long jobId) -> collectEffects(out, observations.onResendTimer(jobId));
      case TimerId.Attempt(long jobId, long attempt) ->
          collectEffects(out, observations.onAttemptTimer(jobId, attempt));
      case TimerId.Recall recall -> onRecallTimer(out);
      case TimerId.CatchUp catchUp -> collectEffects(out, log.onCatchUpTimer());
      case TimerId.Share(long seq) -> collectEffects(out, reports.onShareTimer(seq));
      case TimerId.Transmit(long seq) -> collectEffects(out, reports.onTransmitTimer(seq));
    }
    return List.copyOf(out);
  }

  /**
   * Sets the oracle keys that were removed on chain, in this or any other committee. A removed
   * member's messages are ignored, and no report waits for it. The quorum size does not change, so
   * the member counts as one of the f tolerated faults. Its earlier signatures remain valid,
   * because other members may have based decisions on them.
   */
  public List<Effect> onRemoved(Set<Address> keys) {
    removed =
        IntStream.range(0, view.n())
            .filter(member -> keys.contains(view.key(member)))
            .boxed()
            .collect(Collectors.toUnmodifiableSet());
    log.onRemoved(removed);
    return reports.onRemoved(removed);
  }

  /** Records that this height's report is on chain, deep enough to survive a reorganisation. */
  public void onReported(long seq) {
    log.onReported(seq);
    reports.onReported(seq);
  }

  /** Drops a job that no longer needs a verdict because it was refunded, cancelled or expired. */
  public void forget(long jobId) {
    observations.forget(jobId);
  }

  /**
   * Appends effects to {@code out}, and passes decisions and newly agreed jobs to the components.
   */
  private void collectEffects(List<Effect> out, List<Effect> effects) {
    for (Effect effect : effects) {
      out.add(effect);
      if (effect instanceof Effect.Decide(Decision decision)) {
        for (Outcome.Entry entry : decision.outcome().entries()) {
          observations.decided(entry.verdict().jobId(), entry.verdict().code());
        }
        out.addAll(reports.onDecided(decision));
      }
    }
    if (observations.takeNewlySupported()) {
      collectEffects(out, log.onReady());
    }
  }

  /** Returns the attempt number to pass to {@link #observe} for this job. Attempts start at 1. */
  public long attempt(long jobId) {
    return observations.attempt(jobId);
  }

  public boolean closed(long jobId) {
    return log.decidedHeights().closed(jobId);
  }

  /** The sequence number of the decision in progress, which follows the last decision's number. */
  public long height() {
    return log.height();
  }

  public long round() {
    return log.round();
  }

  /** Whether the startup check for an outdated database, which blocks voting, has finished. */
  public boolean recalled() {
    return rollbackCheck.isFinished();
  }

  /** Returns a recent decision for a peer's query. Older decisions must be read from the store. */
  public Optional<Decision> decision(long seq) {
    return log.decidedHeights().decision(seq);
  }
}
