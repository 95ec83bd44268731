package network.assay.oracle.report;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.consensus.Commit;
import network.assay.contracts.protocol.consensus.Prepare;
import network.assay.contracts.protocol.consensus.Proposal;
import network.assay.contracts.protocol.consensus.RoundChange;

/**
 * Holds the votes that this node has signed at one consensus height, and collects the effects to
 * execute. It signs at most one value per vote kind and round, even across restarts. Signing emits
 * an {@link Effect.Persist}, so a vote is stored before it is sent.
 */
final class Ballots {
  private record Slot(String kind, long round) {}

  private final Map<Slot, Signed<? extends TypedStruct>> cast = new HashMap<>();
  private final Set<String> reported = new HashSet<>();
  private final Signatures signatures;
  private List<Effect> effects = new ArrayList<>();
  private long roundMax;

  Ballots(Signatures signatures) {
    this.signatures = signatures;
  }

  /**
   * Signs and persists a vote. Returns empty if a different value was signed for the same kind and
   * round, even before a restart. For the same value, returns the existing vote.
   */
  @SuppressWarnings("unchecked") // Votes with equal bodies have the same type.
  <T extends TypedStruct> Optional<Signed<T>> cast(T body) {
    Optional<Signed<? extends TypedStruct>> before = of(body.type().name(), round(body));
    if (before.isPresent()) {
      return before.filter(vote -> vote.body().equals(body)).map(vote -> (Signed<T>) vote);
    }
    Signed<T> vote = signatures.sign(body);
    put(vote);
    effects.add(new Effect.Persist(new Durable.Voted(vote)));
    return Optional.of(vote);
  }

  void effect(Effect effect) {
    effects.add(effect);
  }

  void broadcast(PeerMessage message) {
    effects.add(new Effect.Broadcast(message));
  }

  void refuse(int from, String reason) {
    effects.add(new Effect.Refused(from, reason));
  }

  /**
   * Reports two contradicting votes of a member. Reports only once per member and kind, because a
   * faulty member could produce thousands.
   */
  void equivocated(
      int member,
      String kind,
      Signed<? extends TypedStruct> first,
      Signed<? extends TypedStruct> second) {
    if (reported.add(member + kind)) {
      effects.add(new Effect.Equivocated(new Effect.Evidence(member, kind, first, second)));
    }
  }

  List<Effect> drain() {
    List<Effect> drained = effects;
    effects = new ArrayList<>();
    return drained;
  }

  void restore(Signed<? extends TypedStruct> vote) {
    put(vote);
  }

  private void put(Signed<? extends TypedStruct> vote) {
    long round = round(vote.body());
    cast.putIfAbsent(new Slot(vote.body().type().name(), round), vote);
    roundMax = Math.max(roundMax, round);
  }

  /** Returns the vote of this kind that this node signed in the round, if there is one. */
  Optional<Signed<? extends TypedStruct>> of(String kind, long round) {
    return Optional.ofNullable(cast.get(new Slot(kind, round)));
  }

  Set<TypedStruct> bodies() {
    Set<TypedStruct> bodies = new HashSet<>();
    cast.values().forEach(vote -> bodies.add(vote.body()));
    return bodies;
  }

  boolean isEmpty() {
    return cast.isEmpty();
  }

  /** The highest round in which this node signed a vote. A restart never resumes below it. */
  long roundMax() {
    return roundMax;
  }

  /** Orders votes by height, then round, ignoring their kind. */
  static int compare(TypedStruct one, TypedStruct other) {
    int bySeq = Long.compareUnsigned(seq(one), seq(other));
    return bySeq != 0 ? bySeq : Long.compare(round(one), round(other));
  }

  static long round(TypedStruct body) {
    return switch (body) {
      case Proposal p -> p.round();
      case Prepare p -> p.round();
      case Commit c -> c.round();
      case RoundChange r -> r.round();
      default -> throw new IllegalArgumentException("not a vote: " + body.type().name());
    };
  }

  static long seq(TypedStruct body) {
    return switch (body) {
      case Proposal p -> p.seq();
      case Prepare p -> p.seq();
      case Commit c -> c.seq();
      case RoundChange r -> r.seq();
      default -> throw new IllegalArgumentException("not a vote: " + body.type().name());
    };
  }

  static long epoch(TypedStruct body) {
    return switch (body) {
      case Proposal p -> p.epoch();
      case Prepare p -> p.epoch();
      case Commit c -> c.epoch();
      case RoundChange r -> r.epoch();
      default -> throw new IllegalArgumentException("not a vote: " + body.type().name());
    };
  }
}
