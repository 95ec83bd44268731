package network.assay.oracle.report;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.consensus.Observation;
import network.assay.contracts.protocol.consensus.Outcome;

/**
 * One epoch's log of consensus decisions, which are numbered by height. An {@link OutcomeAgreement}
 * decides each height. The log chooses the proposals and catches up with peers.
 */
public final class CommitteeLog implements OutcomeAgreement.Values {
  /**
   * Number of future heights whose messages are buffered. A node that is further behind requests
   * the decisions from its peers.
   */
  private static final long AHEAD_MAX = 2;

  /**
   * Limit on buffered messages per peer for future heights: two rounds of four votes, plus
   * headroom.
   */
  private static final int BUFFERED_MAX = 16;

  /**
   * The most decisions sent to one peer per chain block, since small requests get large replies.
   */
  private static final int ANSWERS_MAX = 32;

  /**
   * Limit on decided heights that are not on chain yet. At the limit, no new verdicts are proposed
   * until the chain accepts reports again.
   */
  static final int UNREPORTED_MAX = 256;

  /** A leader that keeps missing its turns gets the full timeout only once in this many turns. */
  private static final int FULL_TIME_EVERY = 4;

  /**
   * Extra wait after a report expires before its verdicts are proposed again, to tolerate clock
   * skew.
   */
  static final long REDECIDE_MARGIN_S = 2 * OutcomeRules.OBSERVED_SKEW_MAX_S;

  private record BufferedMessage(int from, PeerMessage message) {}

  private final CommitteeView view;
  private final Signatures signatures;
  private final Timings timings;
  private final DecidedHeights decided;
  private final OutcomeRules rules;
  private final Supplier<Stream<JobObservations.Supported>> supported;
  private final List<Deque<BufferedMessage>> buffered = new ArrayList<>();
  private final long[] seenHeight;
  private final int[] answersLeft;
  private OutcomeAgreement agreement;
  private Optional<Decision> peerDecision = Optional.empty();
  private long abstainUntil;
  private boolean catchingUp;
  private boolean batching;
  private final int[] turnsMissed;
  private Set<Integer> removed = Set.of();
  private final boolean[] activeThisPeriod;
  private final boolean[] activeLastPeriod;
  private int nextPeerToAsk;
  private long chainTimeS;
  private List<Effect> out = new ArrayList<>();

  /**
   * @param supported the jobs on which 2f+1 members agree, oldest first; may include decided jobs
   */
  CommitteeLog(
      CommitteeView view,
      Signatures signatures,
      Timings timings,
      DecidedHeights decided,
      Supplier<Stream<JobObservations.Supported>> supported) {
    this.view = view;
    this.signatures = signatures;
    this.timings = timings;
    this.decided = decided;
    this.supported = supported;
    this.rules = new OutcomeRules(view, signatures, decided);
    this.seenHeight = new long[view.n()];
    this.answersLeft = new int[view.n()];
    this.turnsMissed = new int[view.n()];
    this.activeThisPeriod = new boolean[view.n()];
    this.activeLastPeriod = new boolean[view.n()];
    Arrays.fill(activeThisPeriod, true);
    for (int i = 0; i < view.n(); i++) {
      buffered.add(new ArrayDeque<>());
    }
    this.agreement = newAgreement();
  }

  private OutcomeAgreement newAgreement() {
    return new OutcomeAgreement(view, decided.height(), signatures, this, timings);
  }

  DecidedHeights decidedHeights() {
    return decided;
  }

  public long height() {
    return decided.height();
  }

  public long round() {
    return agreement.round();
  }

  public Optional<PreparedCertificate> lock() {
    return agreement.lock();
  }

  /** Restores a persisted decision. Call in height order, before restoring votes. */
  void restoreDecision(Decision decision) {
    decided.restore(decision);
    countMissedTurns(decision);
    agreement = newAgreement();
  }

  /** Restores a stored vote or locked proposal, unless its height is already decided. */
  void restoreVote(Durable record) {
    agreement.restore(record);
  }

  /** Returns the votes that this node has signed at the height being decided. */
  Set<TypedStruct> ownVotes() {
    return agreement.ownVotes();
  }

  /**
   * Starts the log by requesting the current height's decision from f+1 peers. This node does not
   * vote until {@link #enableVotingAbove} is called.
   */
  List<Effect> startWithoutVoting() {
    abstainUntil = StoreRollbackCheck.NOT_KNOWN;
    for (int i = 1; i <= view.weakQuorum(); i++) {
      out.add(new Effect.RequestDecision((view.self() + i) % view.n(), height()));
    }
    return drain();
  }

  /**
   * Enables voting at heights above {@code seq}, starting by resending this node's last votes.
   * Heights up to {@code seq} are decided without this node.
   *
   * @param last a decision received from a peer, applied when its height is reached
   */
  List<Effect> enableVotingAbove(long seq, Optional<Decision> last) {
    abstainUntil = seq;
    peerDecision = last;
    if (isAbstaining()) {
      applyPeerDecision();
    } else {
      collectEffects(agreement.resume());
      replayBuffered();
      startConsensusIfReady();
    }
    return drain();
  }

  private boolean isAbstaining() {
    return height() <= abstainUntil;
  }

  private void applyPeerDecision() {
    peerDecision
        .filter(decision -> decision.seq() == height())
        .ifPresent(decision -> receive(view.self(), decision));
  }

  /** Replies to a restarted member with that member's last known vote and the newest decision. */
  List<Effect> onRecall(int from, PeerMessage.Recall question) {
    if (answersLeft[from] > 0) {
      answersLeft[from]--;
      Optional<Decision> last = decided.decision(height() - 1);
      out.add(
          new Effect.Send(
              from,
              new PeerMessage.Recalled(
                  view.epoch(), question.nonce(), lastVoteOf(from, last), last)));
    }
    return drain();
  }

  /**
   * Returns a member's latest known vote: at a future height, at the current height, or in the last
   * decision.
   */
  private Optional<Signed<? extends TypedStruct>> lastVoteOf(int member, Optional<Decision> last) {
    List<Signed<? extends TypedStruct>> votes = new ArrayList<>();
    last.ifPresent(decision ->
        decision.commits().stream()
            .filter(vote -> signatures.signer(vote).equals(OptionalInt.of(member)))
            .forEach(votes::add));
    votes.addAll(agreement.lastVotesOf(member));
    buffered.get(member).forEach(message -> vote(message.message()).ifPresent(votes::add));
    return votes.stream()
        .reduce((one, other) -> Ballots.compare(other.body(), one.body()) >= 0 ? other : one);
  }

  private static Optional<Signed<? extends TypedStruct>> vote(PeerMessage message) {
    return switch (message) {
      case PeerMessage.Propose m -> Optional.of(m.proposal());
      case PeerMessage.PrepareVote m -> Optional.of(m.prepare());
      case PeerMessage.CommitVote m -> Optional.of(m.commit());
      case PeerMessage.ChangeRound m -> Optional.of(m.roundChange());
      default -> Optional.empty();
    };
  }

  List<Effect> onBlock(long blockTimeS) {
    chainTimeS = Math.max(chainTimeS, blockTimeS);
    Arrays.fill(answersLeft, ANSWERS_MAX);
    return onReady();
  }

  /** Starts consensus if there is something to decide, for example after a job became ready. */
  List<Effect> onReady() {
    startConsensusIfReady();
    return drain();
  }

  private void startConsensusIfReady() {
    if (!isAbstaining() && anythingToDecide()) {
      collectEffects(agreement.onReady());
    }
  }

  List<Effect> onRoundTimer(TimerId.Round timer) {
    if (timer.seq() == height()) {
      startActivityPeriod();
      collectEffects(agreement.onTimer(timer.round()));
    }
    return drain();
  }

  /** Handles a peer's consensus message (a proposal or vote) or decision. */
  List<Effect> onMessage(int from, PeerMessage message) {
    receive(from, message);
    return drain();
  }

  private void receive(int from, PeerMessage message) {
    long seq = seq(message);
    int order = Long.compareUnsigned(seq, height());
    if (order == 0 && isAbstaining() && !(message instanceof Decision)) {
      bufferMessage(from, seq, message);
    } else if (order == 0) {
      collectEffects(deliver(from, message));
      if (message instanceof Decision && seq < height() && from != view.self()) {
        // The peer may have later decisions too.
        out.add(new Effect.RequestDecision(from, height()));
      }
    } else if (order < 0) {
      if (message instanceof PeerMessage.ChangeRound) {
        sendDecision(from, seq);
      }
    } else if (seq > 0) {
      bufferMessage(from, seq, message);
    }
  }

  private List<Effect> deliver(int from, PeerMessage message) {
    return switch (message) {
      case PeerMessage.Propose propose -> agreement.onPropose(from, propose);
      case PeerMessage.PrepareVote prepare -> agreement.onPrepare(from, prepare);
      case PeerMessage.CommitVote commit -> agreement.onCommit(from, commit);
      case PeerMessage.ChangeRound change -> agreement.onChangeRound(from, change);
      case Decision decision -> agreement.onDecision(from, decision);
      case PeerMessage.Commitments m -> List.of();
      case PeerMessage.Reveals m -> List.of();
      case PeerMessage.ReportShare m -> List.of();
      case PeerMessage.Recall m -> List.of();
      case PeerMessage.Recalled m -> List.of();
    };
  }

  private static long seq(PeerMessage message) {
    return switch (message) {
      case PeerMessage.Propose m -> m.proposal().body().seq();
      case PeerMessage.PrepareVote m -> m.prepare().body().seq();
      case PeerMessage.CommitVote m -> m.commit().body().seq();
      case PeerMessage.ChangeRound m -> m.roundChange().body().seq();
      case Decision m -> m.seq();
      case PeerMessage.ReportShare m -> m.seq();
      case PeerMessage.Commitments m -> 0;
      case PeerMessage.Reveals m -> 0;
      case PeerMessage.Recall m -> 0;
      case PeerMessage.Recalled m -> 0;
    };
  }

  private void bufferMessage(int from, long seq, PeerMessage message) {
    sawHeight(from, message instanceof Decision ? seq + 1 : seq);
    if (seq - height() <= AHEAD_MAX) {
      Deque<BufferedMessage> queue = buffered.get(from);
      // Proposals are large, so keep only the newest for each height.
      if (message instanceof PeerMessage.Propose) {
        queue.removeIf(e -> e.message() instanceof PeerMessage.Propose && seq(e.message()) == seq);
      }
      queue.addLast(new BufferedMessage(from, message));
      if (queue.size() > BUFFERED_MAX) {
        queue.removeFirst();
      }
    }
  }

  /** Records a peer's claimed height. A false claim only causes useless decision requests. */
  private void sawHeight(int from, long seq) {
    seenHeight[from] = Math.max(seenHeight[from], seq);
    if (seq > height() && !catchingUp) {
      catchingUp = true;
      out.add(new Effect.SetTimer(new TimerId.CatchUp(), timings.catchUpMs()));
    }
  }

  /** Notes that a peer signed the report of {@code seq}, and so has decided that height. */
  List<Effect> onShareSeen(int from, long seq) {
    if (seq > 0 && seq < Long.MAX_VALUE) {
      sawHeight(from, seq + 1);
    }
    return drain();
  }

  /**
   * Requests the current height's decision from the next peer that claims to be ahead. If a quorum
   * has committed to an outcome that this node lacks, any peer may be chosen.
   */
  List<Effect> onCatchUpTimer() {
    catchingUp = false;
    for (int i = 0; i < view.n(); i++) {
      int peer = (nextPeerToAsk + i) % view.n();
      boolean ahead = seenHeight[peer] > height();
      if (peer != view.self() && (ahead || agreement.outcomeMissing())) {
        nextPeerToAsk = peer + 1;
        catchingUp = true;
        out.add(new Effect.RequestDecision(peer, height()));
        out.add(new Effect.SetTimer(new TimerId.CatchUp(), timings.catchUpMs()));
        break;
      }
    }
    return drain();
  }

  /**
   * Sends a lagging peer the decisions on the jobs for which it still sends verdict commitments.
   * Skips the heights that the peer is known to have passed.
   */
  List<Effect> onLateJobs(int from, List<Long> jobIds) {
    if (seenHeight[from] >= height()) {
      return List.of();
    }
    Set<Long> missed = new TreeSet<>();
    for (long jobId : jobIds) {
      decided
          .of(jobId)
          .filter(done -> seenHeight[from] <= done.seq())
          .ifPresent(done -> missed.add(done.seq()));
    }
    missed.forEach(seq -> sendDecision(from, seq));
    return drain();
  }

  private void sendDecision(int to, long seq) {
    Optional<Decision> decision = decided.decision(seq);
    if (answersLeft[to] > 0 && decision.isPresent()) {
      answersLeft[to]--;
      out.add(new Effect.Send(to, decision.get()));
    }
  }

  /**
   * Collects the agreement's effects. After a decision, advances to the next height and processes
   * the buffered messages.
   */
  private void collectEffects(List<Effect> effects) {
    out.addAll(effects);
    if (agreement.decision().isEmpty()) {
      return;
    }
    decided.add(agreement.decision().get());
    countMissedTurns(agreement.decision().get());
    startActivityPeriod();
    agreement = newAgreement();
    batching = true;
    out.add(new Effect.SetTimer(new TimerId.Gathered(), timings.gatherMs()));
    applyPeerDecision();
    replayBuffered();
    startConsensusIfReady();
  }

  private void replayBuffered() {
    List<BufferedMessage> kept = new ArrayList<>();
    for (Deque<BufferedMessage> queue : buffered) {
      kept.addAll(queue);
      queue.clear();
    }
    kept.forEach(message -> receive(message.from(), message.message()));
  }

  /**
   * Counts a missed turn for the leader of each round before the deciding round. Resets the count
   * for the leader of the deciding round.
   */
  private void countMissedTurns(Decision decision) {
    long round = decision.commits().getFirst().body().round();
    for (long passed = Math.max(0, round - view.n()); passed <= round; passed++) {
      int leader = view.leader(decision.seq(), passed);
      turnsMissed[leader] = passed < round ? turnsMissed[leader] + 1 : 0;
    }
  }

  /**
   * Whether a leader has missed enough turns to get a short timeout. One miss is tolerated: under
   * load many leaders are late, and short timeouts would make each height more expensive. A leader
   * that keeps missing turns periodically gets the full timeout, because it may only be slow.
   */
  private boolean keepsMissingTurns(int member) {
    return turnsMissed[member] > 1 && turnsMissed[member] % FULL_TIME_EVERY != 0;
  }

  /** Records the members that were removed on chain, so that they count as absent leaders. */
  void onRemoved(Set<Integer> members) {
    removed = Set.copyOf(members);
  }

  void recordActivity(int member) {
    activeThisPeriod[member] = true;
  }

  private void startActivityPeriod() {
    System.arraycopy(activeThisPeriod, 0, activeLastPeriod, 0, activeThisPeriod.length);
    Arrays.fill(activeThisPeriod, false);
  }

  /**
   * Whether a member is removed, keeps missing its turns as leader, or has sent nothing during the
   * current and the previous period. A period ends with each decision or round timeout.
   */
  @Override
  public boolean wasAbsent(int member) {
    boolean silent =
        !activeThisPeriod[member] && !activeLastPeriod[member] && member != view.self();
    return silent || removed.contains(member) || keepsMissingTurns(member);
  }

  /** Ends the pause after a decision, in which new verdicts accumulate for the next batch. */
  List<Effect> onGatheredTimer() {
    batching = false;
    return onReady();
  }

  /**
   * Whether there is enough work to start consensus: a new verdict, or a verdict whose report has
   * expired. In the pause after a decision, only a full batch of new verdicts is enough, because
   * each consensus run costs all members time.
   */
  private boolean anythingToDecide() {
    int jobsNeeded = batching ? PackedVerdict.COUNT_MAX : 1;
    return !expired(REDECIDE_MARGIN_S).isEmpty()
        || supported.get().filter(job -> !decided.closed(job.jobId())).limit(jobsNeeded).count()
            == jobsNeeded;
  }

  @Override
  public Optional<OutcomeAgreement.Candidate> toPropose() {
    if (chainTimeS == 0) {
      return Optional.empty();
    }
    List<Outcome.Entry> entries = new ArrayList<>(expired(REDECIDE_MARGIN_S));
    Set<Long> jobs = new HashSet<>();
    entries.forEach(entry -> jobs.add(entry.verdict().jobId()));
    List<Listed<Observation>> observations = new ArrayList<>();
    boolean hasCapacity = decided.unreported().size() < UNREPORTED_MAX;
    for (JobObservations.Supported job :
        hasCapacity ? supported.get().toList() : List.<JobObservations.Supported>of()) {
      List<Listed<Observation>> support = job.agreement().observations();
      if (entries.size() < PackedVerdict.COUNT_MAX
          && observations.size() + support.size() <= PeerMessage.ENTRIES_MAX
          && proposable(job)
          && jobs.add(job.jobId())) {
        entries.add(new Outcome.Entry(job.own().get().verdict(), job.agreement().leafHash()));
        observations.addAll(support);
      }
    }
    if (entries.isEmpty()) {
      return Optional.empty();
    }
    entries.sort((a, b) -> Long.compareUnsigned(a.verdict().jobId(), b.verdict().jobId()));
    long validUntil = chainTimeS + OutcomeRules.VALIDITY_S;
    Outcome outcome = new Outcome(view.epoch(), height(), chainTimeS, validUntil, entries);
    return Optional.of(new OutcomeAgreement.Candidate(outcome, observations));
  }

  @Override
  public boolean sawOtherwise() {
    List<JobObservations.Supported> open =
        supported.get().filter(job -> !decided.closed(job.jobId())).toList();
    return !open.isEmpty() && open.stream().allMatch(JobObservations.Supported::sawOtherwise);
  }

  private boolean proposable(JobObservations.Supported job) {
    return job.own().isPresent() && rules.undecided(job.own().get().verdict());
  }

  /**
   * Returns at most one batch of entries from reports that are not on chain and expired more than
   * {@code marginS} seconds ago. Omits the jobs that were decided again at a later height.
   */
  private List<Outcome.Entry> expired(long marginS) {
    List<Outcome.Entry> entries = new ArrayList<>();
    for (Map.Entry<Long, Outcome> old : decided.unreported().entrySet()) {
      if (chainTimeS <= old.getValue().validUntil() + marginS) {
        continue;
      }
      for (Outcome.Entry entry : old.getValue().entries()) {
        boolean last =
            decided.of(entry.verdict().jobId()).filter(d -> d.seq() == old.getKey()).isPresent();
        if (last && entries.size() < PackedVerdict.COUNT_MAX) {
          entries.add(entry);
        }
      }
    }
    return entries;
  }

  @Override
  public Optional<String> objection(Outcome outcome, List<Listed<Observation>> observations) {
    return rules.objection(outcome, observations, chainTimeS);
  }

  void onReported(long seq) {
    decided.reported(seq);
  }

  private List<Effect> drain() {
    List<Effect> effects = out;
    out = new ArrayList<>();
    return effects;
  }
}
