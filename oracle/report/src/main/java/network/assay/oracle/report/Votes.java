package network.assay.oracle.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import network.assay.contracts.protocol.TypedStruct;

/**
 * The votes of one kind at one height, at most one per member and round. Only each member's newest
 * rounds are kept, so a member can evict only its own votes.
 */
final class Votes<T extends TypedStruct> {
  /**
   * Rounds kept per member. Honest members are rarely more than a few rounds apart, and if an
   * evicted vote is needed, a later round decides instead.
   */
  static final int ROUNDS_MAX = 8;

  private final List<TreeMap<Long, Signed<T>>> byMember = new ArrayList<>();
  private final ToLongFunction<T> round;

  Votes(int members, ToLongFunction<T> round) {
    this.round = round;
    for (int i = 0; i < members; i++) {
      byMember.add(new TreeMap<>());
    }
  }

  /** Returns the member's earlier vote in the same round, if it differs from this one. */
  Optional<Signed<T>> contradicted(int member, Signed<T> vote) {
    return of(member, round.applyAsLong(vote.body()))
        .filter(before -> !before.body().equals(vote.body()));
  }

  /** Adds a vote, unless the member already has one in that round. */
  void add(int member, Signed<T> vote) {
    TreeMap<Long, Signed<T>> rounds = byMember.get(member);
    rounds.putIfAbsent(round.applyAsLong(vote.body()), vote);
    if (rounds.size() > ROUNDS_MAX) {
      rounds.pollFirstEntry();
    }
  }

  Optional<Signed<T>> of(int member, long inRound) {
    return Optional.ofNullable(byMember.get(member).get(inRound));
  }

  /** A member's vote in its highest round. */
  Optional<Signed<T>> newest(int member) {
    return Optional.ofNullable(byMember.get(member).lastEntry()).map(Map.Entry::getValue);
  }

  /** Returns the votes whose body equals {@code body}, in order of member index. */
  List<Signed<T>> matching(T body) {
    List<Signed<T>> out = new ArrayList<>();
    for (int i = 0; i < byMember.size(); i++) {
      of(i, round.applyAsLong(body)).filter(vote -> vote.body().equals(body)).ifPresent(out::add);
    }
    return out;
  }

  /** Returns the indexes of the members that cast a vote equal to {@code body}. */
  List<Integer> members(T body) {
    List<Integer> out = new ArrayList<>();
    for (int i = 0; i < byMember.size(); i++) {
      if (of(i, round.applyAsLong(body)).filter(vote -> vote.body().equals(body)).isPresent()) {
        out.add(i);
      }
    }
    return out;
  }
}
