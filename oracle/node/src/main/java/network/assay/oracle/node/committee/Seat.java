package network.assay.oracle.node.committee;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.oracle.node.chain.Domains;
import network.assay.oracle.node.loop.Turn;
import network.assay.oracle.node.store.CommitteeStore;
import network.assay.oracle.node.store.CommitteeStore.StoredDecision;
import network.assay.oracle.report.CommitteeMember;
import network.assay.oracle.report.CommitteeView;
import network.assay.oracle.report.Decision;
import network.assay.oracle.report.Durable;
import network.assay.oracle.report.Effect;
import network.assay.oracle.report.PastVerdicts;
import network.assay.oracle.report.PeerMessage;
import network.assay.oracle.report.SignOnce;
import network.assay.oracle.report.SignatureChecker;
import network.assay.oracle.report.TimerId;
import org.jspecify.annotations.Nullable;

/**
 * Runs this node's {@link CommitteeMember} state machine for one epoch. Writes go into the event
 * loop's current transaction, and messages are sent only after the commit. The node therefore never
 * sends anything that it would forget in a restart.
 */
final class Seat {
  /** Executes the state machine's actions other than storage, peer messages and timers. */
  @FunctionalInterface
  interface Outward {
    void carryOut(Turn turn, Committee committee, Effect effect);
  }

  private final CommitteeView view;
  private final CommitteeManager.Parts parts;
  private final Outward outward;
  private final CommitteeMember member;
  private final SeatTimers timers;
  private final SecureRandom random = new SecureRandom();

  private Set<Address> removedKeys = Set.of();

  /** The event being processed. The state machine's callbacks use its database transaction. */
  private @Nullable Turn current;

  Seat(CommitteeView view, CommitteeManager.Parts parts, Turn turn, Outward outward) {
    this.view = view;
    this.parts = parts;
    this.outward = outward;
    this.timers =
        new SeatTimers(parts.loop(), () -> parts.peers().isHeard(view.epoch()), this::due);
    Domains domains = parts.chain().domains();
    this.current = turn;
    List<StoredDecision> decided =
        CommitteeStore.toGoOnWith(turn.tx(), view.epoch(), CommitteeMember.RECENT_MAX);
    List<Durable> persisted = new ArrayList<>(CommitteeStore.records(turn.tx(), view.epoch()));
    decided.forEach(
        one -> persisted.add(new Durable.Decided(CommitteeManager.decision(one.message()))));
    this.member =
        new CommitteeMember(
            view,
            new CommitteeMember.Domains(domains.ofCommittee(), domains.ofSettlement()),
            new CommitteeMember.Ports(
                parts.key()::sign, SignatureChecker.secp256k1(), this::claim, this::lastVerdict),
            parts.timings(),
            persisted,
            random.nextLong());
    decided.stream().filter(StoredDecision::reported).forEach(one -> member.onReported(one.seq()));
  }

  private Turn current() {
    Turn turn = current;
    if (turn == null) {
      throw new IllegalStateException(
          "the store was accessed outside the event loop's transaction");
    }
    return turn;
  }

  /**
   * Records the only report digest that this node may sign for a sequence number. Signatures are
   * sent only after this record is committed, and a failed commit stops the node.
   */
  private SignOnce.Claim claim(long epoch, long seq, Bytes32 digest) {
    Bytes32 owner = CommitteeStore.claim(current().tx(), epoch, seq, digest);
    return owner.equals(digest) ? new SignOnce.Granted() : new SignOnce.Refused(owner);
  }

  private Optional<PastVerdicts.Last> lastVerdict(long jobId) {
    return CommitteeStore.lastOf(current().tx(), view.epoch(), jobId)
        .flatMap(height ->
            CommitteeManager.outcome(height.message()).entries().stream()
                .map(Outcome.Entry::verdict)
                .filter(verdict -> verdict.jobId() == jobId)
                .findFirst()
                .map(verdict -> PastVerdicts.Last.of(height.seq(), verdict)));
  }

  void start(Turn turn, long blockTimeS) {
    removed(turn);
    input(turn, () -> member.start(blockTimeS));
  }

  void observe(Turn turn, PackedVerdict verdict, Bytes32 leafHash) {
    byte[] salt = new byte[Bytes32.SIZE];
    random.nextBytes(salt);
    long attempt = member.attempt(verdict.jobId());
    input(
        turn, () -> member.observe(verdict.jobId(), attempt, verdict, leafHash, Bytes32.of(salt)));
  }

  void message(Turn turn, int from, PeerMessage message) {
    input(turn, () -> member.onMessage(from, message));
  }

  void block(Turn turn, long blockTimeS) {
    removed(turn);
    input(turn, () -> member.onBlock(blockTimeS));
  }

  private void removed(Turn turn) {
    Set<Address> now = parts.chain().removedKeys();
    if (!now.equals(removedKeys)) {
      removedKeys = now;
      input(turn, () -> member.onRemoved(now));
    }
  }

  void end() {
    timers.clear();
  }

  void reported(long seq) {
    member.onReported(seq);
  }

  void forget(long jobId) {
    member.forget(jobId);
  }

  long height() {
    return member.height();
  }

  long round() {
    return member.round();
  }

  /**
   * Runs one step of the state machine and applies its effects. A failure halts the node, because
   * the machine's state would then be ahead of the database.
   */
  private void input(Turn turn, Supplier<List<Effect>> step) {
    try {
      current = turn;
      step.get().forEach(effect -> carryOut(turn, effect));
    } catch (RuntimeException e) {
      throw CommitteeManager.halt("consensus failed in epoch " + view.epoch(), e);
    } finally {
      current = null;
    }
  }

  private void carryOut(Turn turn, Effect effect) {
    switch (effect) {
      case Effect.Persist(Durable.Decided(Decision decision)) ->
          CommitteeStore.decided(
              turn.tx(), decision.outcome(), WireCodec.encode(decision).toByteArray());
      case Effect.Persist(var record) -> CommitteeStore.append(turn.tx(), view.epoch(), record);
      case Effect.Broadcast(PeerMessage message) -> {
        var wire = WireCodec.encode(message);
        turn.afterCommit(() -> parts.peers().broadcast(view.epoch(), wire));
      }
      case Effect.Send(int to, PeerMessage message) -> {
        var wire = WireCodec.encode(message);
        turn.afterCommit(() -> parts.peers().send(view.epoch(), to, wire));
      }
      case Effect.SetTimer(TimerId id, long delayMs) -> timers.set(turn, id, delayMs);
      default -> outward.carryOut(turn, view.committee(), effect);
    }
  }

  private void due(Turn turn, TimerId id) {
    input(turn, () -> member.onTimer(id));
  }
}
