package network.assay.oracle.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.contracts.protocol.consensus.RoundChange;

/** The verified ROUND-CHANGEs of one height, limited per member like {@link Votes}. */
final class RoundChanges {
  /** Rounds kept per member. Only the newest few are kept, as a certificate takes up to 30 KB. */
  private static final int ROUNDS_MAX = 4;

  private final List<TreeMap<Long, PeerMessage.ChangeRound>> byMember = new ArrayList<>();

  RoundChanges(int members) {
    for (int i = 0; i < members; i++) {
      byMember.add(new TreeMap<>());
    }
  }

  Optional<Signed<RoundChange>> contradicted(int member, Signed<RoundChange> change) {
    return Optional.ofNullable(byMember.get(member).get(change.body().round()))
        .map(PeerMessage.ChangeRound::roundChange)
        .filter(before -> !before.body().equals(change.body()));
  }

  void add(int member, PeerMessage.ChangeRound change) {
    TreeMap<Long, PeerMessage.ChangeRound> rounds = byMember.get(member);
    rounds.putIfAbsent(change.roundChange().body().round(), change);
    if (rounds.size() > ROUNDS_MAX) {
      rounds.pollFirstEntry();
    }
  }

  Optional<PeerMessage.ChangeRound> of(int member, long round) {
    return Optional.ofNullable(byMember.get(member).get(round));
  }

  /** Returns a member's ROUND-CHANGE for its highest round. */
  Optional<Signed<RoundChange>> newest(int member) {
    return Optional.ofNullable(byMember.get(member).lastEntry())
        .map(entry -> entry.getValue().roundChange());
  }

  /** Returns all ROUND-CHANGEs to exactly this round. */
  List<PeerMessage.ChangeRound> to(long round) {
    List<PeerMessage.ChangeRound> out = new ArrayList<>();
    for (TreeMap<Long, PeerMessage.ChangeRound> rounds : byMember) {
      PeerMessage.ChangeRound change = rounds.get(round);
      if (change != null) {
        out.add(change);
      }
    }
    return out;
  }

  /** Whether the member has sent a ROUND-CHANGE to a round above {@code round}. */
  boolean hasLeft(int member, long round) {
    return byMember.get(member).higherKey(round) != null;
  }

  /** Counts the members other than {@code self} with a ROUND-CHANGE to this or a later round. */
  int othersAt(int self, long round) {
    int count = 0;
    for (int i = 0; i < byMember.size(); i++) {
      count += i != self && byMember.get(i).ceilingKey(round) != null ? 1 : 0;
    }
    return count;
  }

  /**
   * Returns the highest round that at least {@code members} members have reached, or 0 if fewer
   * have sent a ROUND-CHANGE.
   */
  long reachedBy(int members) {
    List<Long> newest = new ArrayList<>();
    for (TreeMap<Long, PeerMessage.ChangeRound> rounds : byMember) {
      if (!rounds.isEmpty()) {
        newest.add(rounds.lastKey());
      }
    }
    newest.sort(Comparator.reverseOrder());
    return newest.size() < members ? 0 : newest.get(members - 1);
  }
}
