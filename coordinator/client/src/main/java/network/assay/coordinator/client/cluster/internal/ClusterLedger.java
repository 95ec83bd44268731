package network.assay.coordinator.client.cluster.internal;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.internal.RentalTerms;

/**
 * What has become of a cluster. A rental gets no voucher before it is listed here, so the sum of
 * the list bounds what the cluster can cost.
 *
 * @param beganAtS the start of its earliest node, in the chain's time; 0 until all have joined
 * @param seconds its time from then on
 * @param members in the order of their orders
 * @param note why it has ended; empty before
 */
public record ClusterLedger(
    Stage stage,
    BigInteger budget,
    long beganAtS,
    long seconds,
    List<Member> members,
    String note) {

  /** The JSON output uses these names. */
  public enum Stage {
    STARTING,
    RUNNING,
    /** It was stopped, its time is over, or its command has succeeded. */
    ENDED,
    FAILED;

    public boolean isOver() {
      return this == ENDED || this == FAILED;
    }
  }

  public static ClusterLedger of(BigInteger budget, long seconds) {
    return new ClusterLedger(Stage.STARTING, budget, 0, seconds, List.of(), "");
  }

  /** The newest rental of a rank. */
  Optional<Member> newest(int rank) {
    return members.reversed().stream().filter(each -> each.rank() == rank).findFirst();
  }

  List<Member> newestOfEach(int nodes) {
    return IntStream.range(0, nodes).boxed().flatMap(rank -> newest(rank).stream()).toList();
  }

  List<Member> active() {
    return members.stream()
        .filter(Member::isActive)
        .sorted(Comparator.comparingInt(Member::rank))
        .toList();
  }

  List<Member> lost() {
    return in(Member.Phase.LOST);
  }

  List<Member> in(Member.Phase phase) {
    return members.stream().filter(each -> each.phase() == phase).toList();
  }

  long endsAtS() {
    return beganAtS + seconds;
  }

  /** The ranks that need a rental. */
  List<Integer> missing(int nodes) {
    return IntStream.range(0, nodes)
        .filter(rank -> newest(rank).filter(each -> !each.isRevoked()).isEmpty())
        .boxed()
        .toList();
  }

  /** The last rental of each rank that waits for a replacement. */
  List<Member> unreplaced(int nodes) {
    return newestOfEach(nodes).stream().filter(Member::isRevoked).toList();
  }

  /** The fingerprints of the keys that no node may accept. */
  List<String> revoked() {
    return members.stream().filter(Member::isRevoked).map(Member::fingerprint).toList();
  }

  /** The part of the budget that is neither spent nor signed for. */
  BigInteger available() {
    return members.stream()
        .map(Member::cost)
        .reduce(budget, BigInteger::subtract)
        .max(BigInteger.ZERO);
  }

  /** The whole minutes that the available budget pays for, in seconds. */
  long affordableS(BigInteger perSecond) {
    BigInteger minute = Member.price(perSecond.max(BigInteger.ONE), 1);
    BigInteger minutes = available().divide(minute).min(BigInteger.valueOf(RentalTerms.TIME_MAX_S));
    return minutes.longValue() * RentalTerms.VOUCHER_S;
  }

  public boolean hasStartingNode() {
    return !in(Member.Phase.STARTING).isEmpty();
  }

  /** Whether no rental's cost can change any more. */
  public boolean isClosed() {
    return stage.isOver() && members.stream().allMatch(Member::closed);
  }

  ClusterLedger with(Member member) {
    List<Member> all = new ArrayList<>(members);
    all.replaceAll(each -> each.rental().equals(member.rental()) ? member : each);
    if (!all.contains(member)) {
      all.add(member);
    }
    return new ClusterLedger(stage, budget, beganAtS, seconds, all, note);
  }

  ClusterLedger begunAt(long atS) {
    return new ClusterLedger(stage, budget, atS, seconds, members, note);
  }

  ClusterLedger at(Stage next, String why) {
    return new ClusterLedger(next, budget, beganAtS, seconds, members, why);
  }

  ClusterLedger allowing(BigInteger otherBudget, long otherSeconds) {
    return new ClusterLedger(stage, otherBudget, beganAtS, otherSeconds, members, note);
  }
}
