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
 * One oracle's part in one epoch: observations, log and report signing joined. The node drives this
 * class and no other; see the package's description for how.
 *
 * <p>Not thread-safe: one thread gives it inputs, one after the other, and carries out the effects
 * of each before the next.
 */
public final class CommitteeMember {
  /** So many of the newest decisions are wanted back after a start: peers that lag ask for them. */
  public static final int RECENT_MAX = DecidedHeights.RECENT_MAX;

  private final CommitteeView view;
  private final Observations observations;
  private final CommitteeLog log;
  private final ReportSigning reports;
  private final StoreRollbackCheck recollection;
  private final Timings timings;
  private Set<Integer> removed = Set.of();

  /** The EIP-712 domains of the two contracts whose messages are signed here. */
  public record Domains(Eip712Domain oracleCommittee, Eip712Domain settlement) {}

  /** What the machine may call, synchronously. */
  public record Ports(
      Signer signer, SignatureChecker checker, SignOnce signOnce, PastVerdicts past) {}

  /**
   * @param persisted what was persisted for this epoch, in the order of writing. Votes, locks and
   *     observations of what was decided later may be missing, and so may decisions that the chain
   *     has shown, but for the newest {@link #RECENT_MAX}
   * @param nonce random, and not from the store: it tells this start from all earlier ones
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
    long abstains = restore(persisted);
    this.recollection =
        new StoreRollbackCheck(view, committee, log.height(), log.ownVotes(), abstains, nonce);
  }

  /** Returns up to which height nothing may be signed, for all that an earlier life knew. */
  private long restore(List<Durable> persisted) {
    long abstains = 0;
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
        case Durable.Abstains(long epoch, long seqMax) -> abstains = seqMax;
      }
    }
    return abstains;
  }

  /**
   * The first call. What the chain already shows should have been told by {@link #onReported}
   * before; effects say again what a crash may have cut off.
   *
   * @param blockTimeS time of the newest block, Unix seconds
   */
  public List<Effect> start(long blockTimeS) {
    List<Effect> out = new ArrayList<>();
    reports.onBlock(blockTimeS);
    for (Outcome outcome : List.copyOf(log.decidedHeights().unreported().values())) {
      out.addAll(reports.onRestored(outcome));
    }
    take(out, observations.resume());
    take(out, log.listen());
    take(out, log.onBlock(blockTimeS));
    recall(out);
    return List.copyOf(out);
  }

  /** Before it votes it asks what the others heard from it last. */
  private void recall(List<Effect> out) {
    out.add(new Effect.Broadcast(recollection.question()));
    out.add(new Effect.SetTimer(new TimerId.Recall(), timings.resendMs()));
  }

  private void onRecallTimer(List<Effect> out) {
    if (!recollection.over()) {
      recollection.askedAgain();
      recall(out);
      voteIfRecalled(out);
    }
  }

  private void onRecalled(List<Effect> out, int from, PeerMessage.Recalled answer) {
    if (!recollection.waitsFor(answer)) {
      return;
    }
    boolean before = recollection.older();
    Optional<String> objection = recollection.onAnswer(from, answer);
    if (objection.isPresent()) {
      out.add(new Effect.Refused(from, objection.get()));
      return;
    }
    if (recollection.older() && !before) {
      out.add(new Effect.Persist(new Durable.Abstains(view.epoch(), StoreRollbackCheck.NOT_KNOWN)));
    }
    if (answer.last().isPresent()) {
      take(out, log.onMessage(from, answer.last().get()));
    }
    voteIfRecalled(out);
  }

  private void voteIfRecalled(List<Effect> out) {
    if (!recollection.enough()) {
      return;
    }
    recollection.end();
    long silentUntil = recollection.silentUntil();
    if (recollection.older()) {
      out.add(new Effect.Persist(new Durable.Abstains(view.epoch(), silentUntil)));
      out.add(new Effect.StoreIsOld(silentUntil));
    }
    take(out, log.speakAbove(silentUntil, recollection.last()));
  }

  /** A new head. Times that run backwards, after a reorganisation, are ignored. */
  public List<Effect> onBlock(long blockTimeS) {
    List<Effect> out = new ArrayList<>();
    reports.onBlock(blockTimeS);
    take(out, log.onBlock(blockTimeS));
    return List.copyOf(out);
  }

  /**
   * This node's verdict on a job in the attempt that {@link #attempt} or {@link
   * Effect.ObserveAgain} names.
   *
   * @param salt 32 fresh random bytes
   */
  public List<Effect> observe(
      long jobId, long attempt, PackedVerdict verdict, Bytes32 leafHash, Bytes32 salt) {
    List<Effect> out = new ArrayList<>();
    take(out, observations.observe(jobId, attempt, verdict, leafHash, salt));
    return List.copyOf(out);
  }

  /**
   * A message that the member {@code from} delivered over its own authenticated connection. Votes,
   * proposals and shares have to be signed by {@code from}; commitments, reveals and decisions may
   * be passed on.
   */
  public List<Effect> onMessage(int from, PeerMessage message) {
    if (from < 0 || from >= view.n() || from == view.self()) {
      throw new IllegalArgumentException("sender: expected another member's index, got " + from);
    }
    if (removed.contains(from)) {
      return List.of();
    }
    log.heard(from);
    List<Effect> out = new ArrayList<>();
    switch (message) {
      case PeerMessage.Commitments m -> {
        take(out, observations.onCommitments(from, m));
        take(out, log.onLateJobs(from, m.commits().stream().map(c -> c.entry().jobId()).toList()));
      }
      case PeerMessage.Reveals m -> take(out, observations.onReveals(from, m));
      case PeerMessage.ReportShare m -> {
        take(out, reports.onShare(from, m));
        take(out, log.onShareSeen(from, m.seq()));
      }
      case PeerMessage.Recall m -> take(out, log.onRecall(from, m));
      case PeerMessage.Recalled m -> onRecalled(out, from, m);
      default -> take(out, log.onMessage(from, message));
    }
    return List.copyOf(out);
  }

  /** A timer set by an effect has come due. Late and repeated ones do no harm. */
  public List<Effect> onTimer(TimerId timer) {
    List<Effect> out = new ArrayList<>();
    switch (timer) {
      case TimerId.Round round -> take(out, log.onRoundTimer(round));
      case TimerId.Commitments commitments -> take(out, observations.onCommitmentsTimer());
      case TimerId.Reveals reveals -> take(out, observations.onRevealsTimer());
      case TimerId.Gathered gathered -> take(out, log.onGatheredTimer());
      case TimerId.Resend(long jobId) -> take(out, observations.onResendTimer(jobId));
      case TimerId.Attempt(long jobId, long attempt) ->
          take(out, observations.onAttemptTimer(jobId, attempt));
      case TimerId.Recall recall -> onRecallTimer(out);
      case TimerId.CatchUp catchUp -> take(out, log.onCatchUpTimer());
      case TimerId.Share(long seq) -> take(out, reports.onShareTimer(seq));
      case TimerId.Transmit(long seq) -> take(out, reports.onTransmitTimer(seq));
    }
    return List.copyOf(out);
  }

  /**
   * The keys that the chain removed from all committees, whichever they are of. A removed member is
   * one of the f that the committee can do without: quorums stay 2f+1 of all n, here as on chain.
   * It is not heard any more, which is as if its messages were lost, and no report waits for it.
   * What it signed before stays good in certificates: others may have decided by it.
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

  /**
   * The chain shows the report of this height, deep enough that no reorganisation takes it back.
   */
  public void onReported(long seq) {
    log.onReported(seq);
    reports.onReported(seq);
  }

  /** The chain needs no verdict of this job any more: it was refunded, cancelled or expired. */
  public void forget(long jobId) {
    observations.forget(jobId);
  }

  /** Passes effects on; what one part decides, the others hear of. */
  private void take(List<Effect> out, List<Effect> effects) {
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
      take(out, log.onReady());
    }
  }

  /** The attempt in which a job is to be observed next, from 1. */
  public long attempt(long jobId) {
    return observations.attempt(jobId);
  }

  /** Whether a job has its last verdict. */
  public boolean closed(long jobId) {
    return log.decidedHeights().closed(jobId);
  }

  /** The height that is being decided: one above the last decided. */
  public long height() {
    return log.height();
  }

  public long round() {
    return log.round();
  }

  /** Whether it has heard from enough others what it signed before; until then it signs no vote. */
  public boolean recalled() {
    return recollection.over();
  }

  /** A recent decision, to answer a peer's query; older ones are in the node's own store. */
  public Optional<Decision> decision(long seq) {
    return log.decidedHeights().decision(seq);
  }
}
