package network.assay.oracle.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.consensus.Commit;
import network.assay.contracts.protocol.consensus.Observation;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.contracts.protocol.consensus.Prepare;
import network.assay.contracts.protocol.consensus.Proposal;
import network.assay.contracts.protocol.consensus.RoundChange;

/**
 * Runs QBFT consensus for one height (epoch, seq), using PROPOSAL, PREPARE, COMMIT and ROUND-CHANGE
 * messages. See docs/PROTOCOL.md §6. Source: H. Moniz, "The Istanbul BFT Consensus Algorithm"
 * (2020), with the certificates carried in full.
 *
 * <p>A malicious leader can stay silent, propose two values, propose a value without a quorum of
 * observations, or ignore a lock. Each costs one round. With at most f faulty members, two
 * different values cannot be decided.
 *
 * <p>Not thread-safe; every method returns the effects of that input, in order.
 */
public final class OutcomeAgreement {
  /**
   * Limit on cached proposed or certified outcomes, each at most 22 KB. The cache resolves the hash
   * in a commit quorum to its outcome.
   */
  private static final int OUTCOMES_MAX = 16;

  /** How many times a round's timeout is extended to wait for lagging members. */
  private static final int TIMEOUT_EXTENSIONS_MAX = 3;

  /** Supplies and validates the values to agree on. Implemented by the log. */
  public interface Values {
    /** Returns the value that this node would propose, or empty if there is nothing to decide. */
    Optional<Candidate> toPropose();

    /**
     * Returns why this node must not PREPARE the value, or empty if the value is valid. Never
     * called for a value that the leader must propose again because of a prepared certificate.
     */
    Optional<String> objection(Outcome outcome, List<Listed<Observation>> observations);

    /** Whether jobs are ready to decide, but this node's observation differs for all of them. */
    default boolean sawOtherwise() {
      return false;
    }

    /** Whether this member keeps missing its turns as leader, is silent, or was removed. */
    default boolean wasAbsent(int member) {
      return false;
    }
  }

  /** An outcome to propose, with the signed observations that support its verdicts. */
  public record Candidate(Outcome outcome, List<Listed<Observation>> observations) {
    public Candidate {
      observations = List.copyOf(observations);
    }
  }

  private record Accepted(Outcome outcome, Bytes32 hash) {}

  private final CommitteeView view;
  private final long seq;
  private final Signatures signatures;
  private final Certificates certificates;
  private final Values values;
  private final Timings timings;

  private final Ballots ballots;
  private final Votes<Proposal> proposals;
  private final Votes<Prepare> prepares;
  private final Votes<Commit> commits;
  private final RoundChanges changes;
  private final Map<Bytes32, Outcome> outcomes = new LinkedHashMap<>();
  private final long[] helpedAtRound;

  private long round;
  private int timeoutExtensions;
  private boolean running;
  private boolean outcomeMissing;
  private Optional<Accepted> accepted = Optional.empty();
  private Optional<PreparedCertificate> lock = Optional.empty();
  private Optional<Decision> decision = Optional.empty();

  public OutcomeAgreement(
      CommitteeView view, long seq, Signatures signatures, Values values, Timings timings) {
    this.view = view;
    this.seq = seq;
    this.signatures = signatures;
    this.certificates = new Certificates(view, signatures);
    this.values = values;
    this.timings = timings;
    this.ballots = new Ballots(signatures);
    this.proposals = new Votes<>(view.n(), Proposal::round);
    this.prepares = new Votes<>(view.n(), Prepare::round);
    this.commits = new Votes<>(view.n(), Commit::round);
    this.changes = new RoundChanges(view.n());
    this.helpedAtRound = new long[view.n()];
  }

  public long seq() {
    return seq;
  }

  public long round() {
    return round;
  }

  /** Returns the votes that this node has signed at this height. */
  Set<TypedStruct> ownVotes() {
    return ballots.bodies();
  }

  /** Returns a member's latest vote of each kind at this height, in protocol order. */
  List<Signed<? extends TypedStruct>> lastVotesOf(int member) {
    List<Signed<? extends TypedStruct>> last = new ArrayList<>();
    changes.newest(member).ifPresent(last::add);
    proposals.newest(member).ifPresent(last::add);
    prepares.newest(member).ifPresent(last::add);
    commits.newest(member).ifPresent(last::add);
    return last;
  }

  /** Returns the prepared certificate on which this node is locked, or empty if there is none. */
  public Optional<PreparedCertificate> lock() {
    return lock;
  }

  public Optional<Decision> decision() {
    return decision;
  }

  /**
   * Whether this node must fetch the decision because 2f+1 members committed to an outcome that it
   * has not received.
   */
  public boolean outcomeMissing() {
    return outcomeMissing && decision.isEmpty();
  }

  /** Restores a persisted record of this height. Call in write order, before any input. */
  public void restore(Durable record) {
    switch (record) {
      case Durable.Voted(var vote) when Ballots.seq(vote.body()) == seq -> restoreVote(vote);
      case Durable.Locked(var certificate) when certificate.outcome().seq() == seq -> {
        lock = Certificates.higher(lock, Optional.of(certificate));
        cacheOutcome(certificate.outcome());
      }
      default -> {}
    }
  }

  private void restoreVote(Signed<? extends TypedStruct> vote) {
    ballots.restore(vote);
    round = Math.max(round, ballots.roundMax());
    switch (vote.body()) {
      case Prepare prepare -> prepares.add(view.self(), new Signed<>(prepare, vote.signature()));
      case Commit commit -> commits.add(view.self(), new Signed<>(commit, vote.signature()));
      case Proposal proposal ->
          proposals.add(view.self(), new Signed<>(proposal, vote.signature()));
      default -> {}
    }
  }

  /** After {@link #restore}, resends this node's last votes and continues from their round. */
  public List<Effect> resume() {
    if (ballots.isEmpty() || decision.isPresent()) {
      return ballots.drain();
    }
    enterRound(round);
    ballots
        .of(RoundChange.TYPE.name(), round)
        .ifPresent(vote -> resendRoundChange((RoundChange) vote.body(), vote));
    ballots
        .of(Prepare.TYPE.name(), round)
        .ifPresent(vote ->
            ballots.broadcast(
                new PeerMessage.PrepareVote(
                    new Signed<>((Prepare) vote.body(), vote.signature()))));
    ballots
        .of(Commit.TYPE.name(), round)
        .ifPresent(vote ->
            ballots.broadcast(
                new PeerMessage.CommitVote(new Signed<>((Commit) vote.body(), vote.signature()))));
    return ballots.drain();
  }

  private void resendRoundChange(RoundChange body, Signed<? extends TypedStruct> vote) {
    Optional<PreparedCertificate> certificate =
        lock.filter(locked ->
            locked.round() == body.preparedRound()
                && locked.outcome().hash().equals(body.preparedHash()));
    if (certificate.isPresent() || body.preparedHash().isZero()) {
      PeerMessage.ChangeRound change =
          new PeerMessage.ChangeRound(new Signed<>(body, vote.signature()), certificate);
      changes.add(view.self(), change);
      ballots.broadcast(change);
    }
  }

  /** Signals pending work: starts the round timer, and proposes if this node is the leader. */
  public List<Effect> onReady() {
    if (decision.isEmpty()) {
      if (!running) {
        enterRound(round);
      }
      followOrPropose();
    }
    return ballots.drain();
  }

  /**
   * Handles a round timeout. A node that is ahead of the others extends its round, at most {@link
   * #TIMEOUT_EXTENSIONS_MAX} times, and resends its ROUND-CHANGE. Timeouts are capped, so nodes
   * that advanced at the same rate would otherwise never reach the same round.
   */
  public List<Effect> onTimer(long timedRound) {
    if (decision.isPresent() || !running || timedRound != round) {
      return ballots.drain();
    }
    boolean ahead =
        round > 0
            && changes.othersAt(view.self(), round) < view.quorum() - 1
            && timeoutExtensions < TIMEOUT_EXTENSIONS_MAX;
    if (ahead) {
      timeoutExtensions++;
      changes.of(view.self(), round).ifPresent(ballots::broadcast);
      setTimer();
    } else {
      changeRound(roundAfterThis());
    }
    return ballots.drain();
  }

  public List<Effect> onPropose(int from, PeerMessage.Propose message) {
    if (decision.isEmpty() && isAuthentic(from, message.proposal())) {
      handleProposal(from, message);
    }
    return ballots.drain();
  }

  private void handleProposal(int from, PeerMessage.Propose message) {
    Proposal body = message.proposal().body();
    if (from != view.leader(seq, body.round())) {
      ballots.refuse(
          from, "PROPOSAL of round " + body.round() + " by " + from + ", which is not its leader");
      return;
    }
    Optional<Signed<Proposal>> before = proposals.contradicted(from, message.proposal());
    if (before.isPresent()) {
      ballots.equivocated(from, "two PROPOSALs in one round", before.get(), message.proposal());
      return;
    }
    proposals.add(from, message.proposal());
    if (body.round() < round || (body.round() == round && accepted.isPresent())) {
      return; // late or duplicate, which is not a fault
    }
    Optional<String> objection = objection(message);
    if (objection.isPresent()) {
      ballots.refuse(from, "PROPOSAL of round " + body.round() + ": " + objection.get());
      return;
    }
    accept(message.outcome(), body.round());
  }

  private Optional<String> objection(PeerMessage.Propose message) {
    Proposal body = message.proposal().body();
    Outcome outcome = message.outcome();
    if (!outcome.hash().equals(body.outcomeHash())) {
      return Optional.of("carries another outcome than it signs");
    }
    if (outcome.epoch() != view.epoch() || outcome.seq() != seq) {
      return Optional.of("outcome of seq " + outcome.seq() + ", expected " + seq);
    }
    Certificates.Justification justification =
        body.round() == 0
            ? new Certificates.Justification.Free()
            : certificates.justify(message.justification(), seq, body.round());
    return switch (justification) {
      case Certificates.Justification.Missing(String reason) -> Optional.of(reason);
      case Certificates.Justification.Bound(Bytes32 hash) ->
          hash.equals(body.outcomeHash())
              ? Optional.empty()
              : Optional.of("ignores the highest prepared value " + hash);
      case Certificates.Justification.Free free ->
          values.objection(outcome, message.observations());
    };
  }

  private void accept(Outcome outcome, long inRound) {
    if (!running || inRound > round) {
      enterRound(inRound); // a later round is justified by 2f+1 ROUND-CHANGEs to it
    }
    Bytes32 hash = outcome.hash();
    accepted = Optional.of(new Accepted(outcome, hash));
    cacheOutcome(outcome);
    Prepare body = new Prepare(view.epoch(), seq, round, hash);
    Optional<Signed<Prepare>> vote = ballots.cast(body);
    if (vote.isPresent()) {
      ballots.broadcast(new PeerMessage.PrepareVote(vote.get()));
      prepares.add(view.self(), vote.get());
    }
    countPrepares(body);
    countKnownCommits(body.outcomeHash());
  }

  public List<Effect> onPrepare(int from, PeerMessage.PrepareVote message) {
    Signed<Prepare> vote = message.prepare();
    if (decision.isEmpty() && isAuthentic(from, vote)) {
      Optional<Signed<Prepare>> before = prepares.contradicted(from, vote);
      if (before.isPresent()) {
        ballots.equivocated(from, "two PREPAREs in one round", before.get(), vote);
      } else {
        prepares.add(from, vote);
        countPrepares(vote.body());
      }
    }
    return ballots.drain();
  }

  /**
   * Locks on the value accepted in this round and sends a COMMIT once the value has 2f+1 PREPAREs,
   * including this node's.
   */
  private void countPrepares(Prepare expected) {
    if (decision.isPresent() || expected.round() != round || accepted.isEmpty()) {
      return;
    }
    if (!accepted.get().hash().equals(expected.outcomeHash())
        || ballots.of(Commit.TYPE.name(), round).isPresent()
        || ballots
            .of(Prepare.TYPE.name(), round)
            .filter(v -> v.body().equals(expected))
            .isEmpty()) {
      return;
    }
    List<Signed<Prepare>> votes = prepares.matching(expected);
    if (votes.size() < view.quorum()) {
      return;
    }
    PreparedCertificate certificate = new PreparedCertificate(accepted.get().outcome(), votes);
    lock = Optional.of(certificate);
    ballots.effect(new Effect.Persist(new Durable.Locked(certificate)));
    Commit body = new Commit(view.epoch(), seq, round, expected.outcomeHash());
    Optional<Signed<Commit>> vote = ballots.cast(body);
    if (vote.isPresent()) {
      ballots.broadcast(new PeerMessage.CommitVote(vote.get()));
      commits.add(view.self(), vote.get());
      countCommits(body);
    }
  }

  public List<Effect> onCommit(int from, PeerMessage.CommitVote message) {
    Signed<Commit> vote = message.commit();
    if (decision.isEmpty() && isAuthentic(from, vote)) {
      Optional<Signed<Commit>> before = commits.contradicted(from, vote);
      if (before.isPresent()) {
        ballots.equivocated(from, "two COMMITs in one round", before.get(), vote);
      } else {
        commits.add(from, vote);
        countCommits(vote.body());
      }
    }
    return ballots.drain();
  }

  /**
   * Decides once 2f+1 matching COMMITs of one round exist, even if this node is in another round.
   */
  private void countCommits(Commit expected) {
    List<Signed<Commit>> votes = commits.matching(expected);
    if (decision.isPresent() || votes.size() < view.quorum()) {
      return;
    }
    Optional<Outcome> outcome = findOutcome(expected.outcomeHash());
    if (outcome.isEmpty()) {
      outcomeMissing = true;
      commits.members(expected).stream()
          .filter(member -> member != view.self())
          .findFirst()
          .ifPresent(member -> ballots.effect(new Effect.RequestDecision(member, seq)));
      ballots.effect(new Effect.SetTimer(new TimerId.CatchUp(), timings.catchUpMs()));
      return;
    }
    decide(new Decision(outcome.get(), votes));
  }

  private void countKnownCommits(Bytes32 hash) {
    for (long r = Math.max(0, round - Votes.ROUNDS_MAX); r <= round; r++) {
      countCommits(new Commit(view.epoch(), seq, r, hash));
    }
  }

  /** Handles a decision from a peer. Its commit certificate alone determines its validity. */
  public List<Effect> onDecision(int from, Decision received) {
    if (decision.isEmpty()) {
      Optional<String> objection =
          received.seq() == seq
              ? certificates.objection(received)
              : Optional.of("decision of seq " + received.seq() + ", expected " + seq);
      if (objection.isPresent()) {
        ballots.refuse(from, objection.get());
      } else {
        decide(received);
      }
    }
    return ballots.drain();
  }

  private void decide(Decision decided) {
    decision = Optional.of(decided);
    ballots.effect(new Effect.Persist(new Durable.Decided(decided)));
    ballots.effect(new Effect.Decide(decided));
  }

  public List<Effect> onChangeRound(int from, PeerMessage.ChangeRound message) {
    Signed<RoundChange> signed = message.roundChange();
    if (decision.isPresent() || !isAuthentic(from, signed)) {
      return ballots.drain();
    }
    Optional<Signed<RoundChange>> before = changes.contradicted(from, signed);
    if (before.isPresent()) {
      ballots.equivocated(from, "two ROUND-CHANGEs to one round", before.get(), signed);
      return ballots.drain();
    }
    if (signed.body().round() < round) {
      helpLaggingMember(from);
      return ballots.drain();
    }
    Optional<String> objection = certificates.objection(message, seq);
    if (objection.isPresent()) {
      ballots.refuse(from, objection.get());
      return ballots.drain();
    }
    changes.add(from, message);
    message.prepared().ifPresent(certificate -> cacheOutcome(certificate.outcome()));
    followOrPropose();
    return ballots.drain();
  }

  /**
   * Advances the round or proposes. Follows f+1 members to a higher round, because at least one of
   * them is honest. Moves to the next round if the leader has abandoned the current one, because no
   * proposal will come. Otherwise proposes if this node leads and the round is justified.
   */
  private void followOrPropose() {
    long reached = changes.reachedBy(view.weakQuorum());
    if (reached > round) {
      changeRound(reached);
    } else if (running && accepted.isEmpty() && changes.hasLeft(view.leader(seq, round), round)) {
      changeRound(roundAfterThis());
    } else {
      proposeIfLeader();
    }
  }

  /**
   * Sends this node's ROUND-CHANGE to a member in a lower round, once per round. That member may
   * have been offline when the vote was broadcast.
   */
  private void helpLaggingMember(int from) {
    if (helpedAtRound[from] < round) {
      helpedAtRound[from] = round;
      changes
          .of(view.self(), round)
          .ifPresent(change -> ballots.effect(new Effect.Send(from, change)));
    }
  }

  private void enterRound(long next) {
    round = next;
    running = true;
    timeoutExtensions = 0;
    accepted = Optional.empty();
    setTimer();
  }

  private void setTimer() {
    ballots.effect(new Effect.SetTimer(new TimerId.Round(seq, round), roundTimeoutMs()));
  }

  /**
   * Returns the round's timeout in milliseconds, which is shorter for an absent leader. That may
   * cost an honest leader its round but cannot stall the height: only the first f+1 rounds can be
   * shortened, and all others get the full, growing timeout.
   */
  private long roundTimeoutMs() {
    long shortRounds = 0;
    for (long before = 0; before < round && before <= view.f(); before++) {
      shortRounds += hasShortTimeout(before) ? 1 : 0;
    }
    return hasShortTimeout(round) ? timings.hurriedRound() : timings.round(round - shortRounds);
  }

  /**
   * Returns the next round, skipping those that would get a short timeout. Consecutive absent
   * leaders in the first f+1 rounds therefore cost one timeout in total. A skipped leader still
   * gets round 0 of the heights that it leads.
   */
  private long roundAfterThis() {
    long next = round + 1;
    while (hasShortTimeout(next)) {
      next++;
    }
    return next;
  }

  private boolean hasShortTimeout(long ofRound) {
    return ofRound <= view.f() && values.wasAbsent(view.leader(seq, ofRound));
  }

  private void changeRound(long next) {
    enterRound(next);
    RoundChange body =
        lock.map(locked ->
                new RoundChange(view.epoch(), seq, next, locked.round(), locked.outcome().hash()))
            .orElseGet(() -> new RoundChange(view.epoch(), seq, next, 0, Bytes32.ZERO));
    Optional<Signed<RoundChange>> vote = ballots.cast(body);
    if (vote.isPresent()) {
      PeerMessage.ChangeRound change = new PeerMessage.ChangeRound(vote.get(), lock);
      ballots.broadcast(change);
      changes.add(view.self(), change);
    }
    followOrPropose();
  }

  private void proposeIfLeader() {
    if (view.leader(seq, round) != view.self()
        || ballots.of(Proposal.TYPE.name(), round).isPresent()
        || accepted.isPresent()) {
      return;
    }
    List<PeerMessage.ChangeRound> justification = round == 0 ? List.of() : changes.to(round);
    if (round > 0 && justification.size() < view.quorum()) {
      return;
    }
    Optional<PreparedCertificate> highest = Optional.empty();
    for (PeerMessage.ChangeRound change : justification) {
      highest = Certificates.higher(highest, change.prepared());
    }
    Optional<Candidate> candidate =
        highest.isPresent()
            ? Optional.of(new Candidate(highest.get().outcome(), List.of()))
            : values.toPropose();
    if (candidate.isPresent()) {
      propose(candidate.get(), justification);
    } else if (values.sawOtherwise()) {
      changeRound(roundAfterThis()); // this node cannot propose, so do not make peers wait
    }
  }

  private void propose(Candidate value, List<PeerMessage.ChangeRound> justification) {
    Optional<Signed<Proposal>> vote =
        ballots.cast(new Proposal(view.epoch(), seq, round, value.outcome().hash()));
    if (vote.isPresent()) {
      PeerMessage.Propose message =
          new PeerMessage.Propose(vote.get(), value.outcome(), value.observations(), justification);
      ballots.broadcast(message);
      handleProposal(view.self(), message);
    }
  }

  /** Whether the vote is for this epoch and height and is signed by its sender. */
  private boolean isAuthentic(int from, Signed<? extends TypedStruct> vote) {
    long voteSeq = Ballots.seq(vote.body());
    String name = vote.body().type().name();
    if (voteSeq != seq || Ballots.epoch(vote.body()) != view.epoch()) {
      ballots.refuse(from, name + ": expected seq " + seq + " of this epoch, got seq " + voteSeq);
      return false;
    }
    if (!signatures.signer(vote).equals(OptionalInt.of(from))) {
      ballots.refuse(from, name + " is not signed by its sender " + from);
      return false;
    }
    return true;
  }

  private void cacheOutcome(Outcome outcome) {
    outcomes.putIfAbsent(outcome.hash(), outcome);
    if (outcomes.size() > OUTCOMES_MAX) {
      outcomes.remove(outcomes.keySet().iterator().next());
    }
  }

  private Optional<Outcome> findOutcome(Bytes32 hash) {
    if (accepted.isPresent() && accepted.get().hash().equals(hash)) {
      return accepted.map(Accepted::outcome);
    }
    return Optional.ofNullable(outcomes.get(hash))
        .or(() ->
            lock.map(PreparedCertificate::outcome).filter(locked -> locked.hash().equals(hash)));
  }
}
