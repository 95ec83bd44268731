package network.assay.oracle.report;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.VerdictCode;

/**
 * An honest node: a disk that survives, a process that does not, clocks that are a little off, and
 * the checks that any node must always pass.
 */
class SimulatedNode {
  final Simulation world;
  final int index;
  final CommitteeView view;
  private final Conscience conscience = new Conscience(this);
  private final Set<Long> toObserve = new HashSet<>();
  private final Map<TimerId, Long> timers = new HashMap<>();
  private final int skewS;
  private final int pacePercent;
  private long incarnation;
  private boolean up;
  private SimulatedDisk disk = new SimulatedDisk();
  private boolean olderCopyWanted;
  private boolean olderCopy;
  private CommitteeMember member;

  SimulatedNode(Simulation world, int index) {
    this.world = world;
    this.index = index;
    this.view = new CommitteeView(world.committee, index);
    this.skewS = world.random.nextInt(2 * Simulation.SKEW_MAX_S + 1) - Simulation.SKEW_MAX_S;
    this.pacePercent = 90 + world.random.nextInt(21);
    this.member = fresh(List.of());
  }

  private CommitteeMember fresh(List<Durable> persisted) {
    return new CommitteeMember(
        view,
        FakeScheme.DOMAINS,
        new CommitteeMember.Ports(
            world.scheme.signer(index),
            world.scheme.checker(),
            this::claim,
            jobId -> disk.lastVerdict(jobId)),
        Simulation.TIMINGS,
        persisted,
        incarnation);
  }

  boolean honest() {
    return true;
  }

  /** Nobody speaks with it any more, so it may never learn the end. */
  boolean removed() {
    return world.chain.removed().contains(view.selfKey());
  }

  boolean closed(long jobId) {
    return up && member.closed(jobId);
  }

  long height() {
    return member.height();
  }

  long round() {
    return member.round();
  }

  String describe() {
    return "node "
        + index
        + (honest() ? "" : " (liar)")
        + (up ? "" : " down")
        + " height "
        + member.height()
        + " round "
        + member.round();
  }

  private SignOnce.Claim claim(long epoch, long seq, Bytes32 digest) {
    return disk.claim(seq, digest);
  }

  private long chainTimeS() {
    return world.chainTimeS() + skewS;
  }

  void boot() {
    up = true;
    incarnation++;
    timers.clear();
    if (olderCopyWanted) {
      putBackOlderCopy();
    }
    member = fresh(disk.read(world.chain.seqs()));
    world.chain.seqs().forEach(member::onReported);
    perform(member.onRemoved(world.chain.removed()));
    perform(member.start(chainTimeS()));
    List.copyOf(toObserve).forEach(jobId -> willObserve(jobId, member.attempt(jobId)));
  }

  /** Somebody wants to put back an older copy of the disk. */
  void wantOlderCopy() {
    olderCopyWanted = true;
    crash();
  }

  /**
   * ASSUMPTION: every honest member is up, and has seen a vote that the copy lacks or is past it;
   * and none crashes until this node has asked. (One that answers would do, but who answers first
   * is chance.)
   */
  private void putBackOlderCopy() {
    int behind = world.random.nextInt(world.random.nextBoolean() ? 8 : disk.size() + 1);
    int size = Math.max(0, disk.size() - behind);
    Set<TypedStruct> lost = disk.votesAfter(size);
    long last = lost.stream().mapToLong(Ballots::seq).max().orElse(0);
    if (!lost.isEmpty()
        && world.nodes.stream()
            .filter(other -> !other.equals(this) && other.honest())
            .allMatch(other -> other.up && (other.height() > last || other.knows(index, lost)))) {
      disk = disk.copyOf(size);
      olderCopy = true;
      olderCopyWanted = false;
      world.restoring = this;
    }
  }

  private boolean knows(int of, Set<TypedStruct> votes) {
    return member.onMessage(of, new PeerMessage.Recall(view.epoch(), 0)).stream()
        .anyMatch(effect ->
            effect instanceof Effect.Send(int to, PeerMessage.Recalled answer)
                && answer.vote().filter(vote -> votes.contains(vote.body())).isPresent());
  }

  boolean olderCopyWanted() {
    return olderCopyWanted;
  }

  private boolean recalled() {
    return up && member.recalled();
  }

  void crash() {
    SimulatedNode restoring = world.restoring;
    if (up && (restoring == null || restoring.equals(this) || restoring.recalled())) {
      up = false;
      disk.rollBack();
      world.at(200 + world.random.nextInt(3_000), this::boot);
    }
  }

  /**
   * Evidence reaches this node some time soon; what it makes of it may differ from others in a
   * first attempt.
   */
  void willObserve(long jobId, long attempt) {
    toObserve.add(jobId);
    long life = incarnation;
    world.at(
        1 + world.random.nextInt(800),
        () -> {
          if (up && life == incarnation && !member.closed(jobId)) {
            PackedVerdict verdict = opinion(jobId, attempt);
            perform(member.observe(jobId, attempt, verdict, Simulation.leaf(verdict), salt()));
          }
        });
  }

  PackedVerdict opinion(long jobId, long attempt) {
    boolean mistaken = attempt == 1 && Long.remainderUnsigned(jobId, 5) == 0 && index % 3 == 2;
    return mistaken
        ? new PackedVerdict(jobId, VerdictCode.INCONCLUSIVE, BigInteger.ZERO, Bytes32.ZERO)
        : Simulation.truth(jobId);
  }

  private Bytes32 salt() {
    byte[] salt = new byte[32];
    world.random.nextBytes(salt);
    return Bytes32.of(salt);
  }

  void onBlock() {
    if (up) {
      perform(member.onRemoved(world.chain.removed()));
      perform(member.onBlock(chainTimeS()));
    }
  }

  void onReported(long seq) {
    if (up) {
      member.onReported(seq);
    }
  }

  void receive(int from, PeerMessage message) {
    if (up) {
      perform(member.onMessage(from, message));
    }
  }

  /** Carries out effects; a crash may come between any two of them. */
  private void perform(List<Effect> effects) {
    for (Effect effect : effects) {
      if (!world.stable() && world.random.nextInt(400) == 0) {
        crash();
      }
      if (!up) {
        return;
      }
      perform(effect);
    }
  }

  private void perform(Effect effect) {
    switch (effect) {
      case Effect.Persist(Durable record) -> persist(record);
      case Effect.Broadcast(PeerMessage message) -> {
        check(message);
        broadcast(message);
      }
      case Effect.Send(int to, PeerMessage message) -> {
        check(message);
        send(to, message);
      }
      case Effect.SetTimer(TimerId id, long delayMs) -> setTimer(id, delayMs);
      case Effect.Decide(Decision decision) -> decide(decision);
      case Effect.RequestDecision(int from, long seq) -> world.nodes.get(from).asked(index, seq);
      case Effect.ObserveAgain(long jobId, long attempt) -> willObserve(jobId, attempt);
      case Effect.Transmit(QuorumReport report) -> world.transmit(report);
      case Effect.Equivocated(Effect.Evidence evidence) -> judge(evidence);
      case Effect.Alarm(String what) -> alarm(what);
      case Effect.ReportReady ready -> {}
      case Effect.Refused refused -> {}
      case Effect.Agreed agreed -> {}
      case Effect.StoreIsOld old -> {
        if (honest() && !olderCopy) {
          throw new AssertionError("node " + index + " takes its own store for an older one");
        }
        world.olderCopiesSeen += honest() ? 1 : 0;
      }
    }
  }

  private void persist(Durable record) {
    disk.persist(record);
    conscience.persisted(record);
    if (honest() && record instanceof Durable.Observed observed) {
      world.observed(index, observed.verdict());
    }
  }

  private void check(PeerMessage message) {
    if (honest()) {
      conscience.check(message, disk);
    }
  }

  private void decide(Decision decision) {
    if (honest()) {
      world.decided(index, decision);
    }
  }

  private void alarm(String what) {
    if (honest()) {
      throw new AssertionError("alarm at node " + index + ": " + what);
    }
  }

  /**
   * SAFETY: nobody honest is ever accused. Only of an observation there may be another after an
   * older copy was put back: it counts for nothing.
   */
  private void judge(Effect.Evidence evidence) {
    world.equivocationsSeen++;
    SimulatedNode accused = world.nodes.get(evidence.signer());
    boolean observation = evidence.second() instanceof Listed<?>;
    if (honest() && accused.honest() && !(accused.olderCopy && observation)) {
      throw new AssertionError("an honest node is accused: " + evidence);
    }
  }

  void broadcast(PeerMessage message) {
    for (int to = 0; to < view.n(); to++) {
      if (to != index) {
        send(to, message);
      }
    }
  }

  void send(int to, PeerMessage message) {
    world.network.send(index, to, message);
  }

  /** A peer asks for a decision; the store answers. */
  void asked(int by, long seq) {
    if (up) {
      disk.decision(seq).ifPresent(decision -> world.network.send(index, by, decision));
    }
  }

  private void setTimer(TimerId id, long delayMs) {
    long life = incarnation;
    long generation = timers.merge(id, 1L, Long::sum);
    world.at(
        delayMs * pacePercent / 100,
        () -> {
          if (up && life == incarnation && timers.get(id) == generation) {
            perform(member.onTimer(id));
          }
        });
  }
}
