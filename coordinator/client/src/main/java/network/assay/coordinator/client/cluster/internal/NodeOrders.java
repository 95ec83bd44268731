package network.assay.coordinator.client.cluster.internal;

import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.client.ConsumerException;

/** Decides from whom and for how long a cluster's missing nodes are ordered. */
final class NodeOrders {
  /** A coordinator reserves at most this many devices for one caller. */
  private static final int RESERVED_MAX = 4;

  /** Until it has joined, a node is signed for only this long beyond the start's timeout. */
  private static final long SIGNED_SLACK_S = 120;

  /** A node that is lost this close to the cluster's end is not replaced. */
  private static final long USEFUL_MIN_S = 120;

  private final ClusterPlan plan;
  private final Nodes nodes;
  private final Consumer<String> say;

  NodeOrders(ClusterPlan plan, Nodes nodes, Consumer<String> say) {
    this.plan = plan;
    this.nodes = nodes;
    this.say = say;
  }

  /** Orders the next few nodes of a start. It pays for none of them unless all are on offer. */
  void start(Roster roster) throws IOException {
    ClusterLedger ledger = roster.ledger();
    List<Integer> missing = ledger.missing(plan.nodes());
    boolean isFirst = ledger.members().isEmpty();
    for (int rank : isFirst ? missing : List.<Integer>of()) {
      nodes.sendFiles(rank);
    }
    long signedS = firstSignedS(ledger.seconds());
    List<Nodes.Reserved> reserved = new ArrayList<>();
    for (int rank : missing.subList(0, Math.min(missing.size(), RESERVED_MAX))) {
      try {
        reserved.add(reserve(ledger, rank, ledger.seconds(), signedS));
      } catch (ConsumerException e) {
        throw tooFew(e, ledger.active().size());
      }
      ledger = ledger.with(reserved.getLast().member());
    }
    requireBudget(ledger, isFirst);
    for (Nodes.Reserved node : reserved) {
      send(roster, node, signedS);
    }
  }

  private ConsumerException tooFew(ConsumerException refusal, int found) {
    if (!refusal.reason().equals("NO_OFFER") || found == 0) {
      return refusal;
    }
    return new ConsumerException(
        refusal.reason(),
        "Only %d of %d nodes are on offer%s, and they stay reserved for a minute. For the next: %s"
            .formatted(
                found,
                plan.nodes(),
                plan.differentProviders() ? " from different providers" : "",
                refusal.getMessage()),
        refusal);
  }

  /** Nodes that have no price yet count at the highest one so far. */
  private void requireBudget(ClusterLedger ledger, boolean isFirst) {
    List<BigInteger> prices =
        new ArrayList<>(ledger.active().stream().map(Member::perSecond).toList());
    int unknown = ledger.missing(plan.nodes()).size();
    prices.addAll(Collections.nCopies(unknown, Collections.max(prices)));
    BigInteger perSecond = prices.stream().reduce(BigInteger.ZERO, BigInteger::add);
    BigInteger total = Member.price(perSecond, ledger.seconds());
    String price =
        "%d nodes cost %s%s/h together, which is %s for %d s."
            .formatted(
                plan.nodes(),
                unknown > 0 ? "about " : "",
                Amounts.dollars(Member.price(perSecond, 3_600)),
                Amounts.dollars(total),
                ledger.seconds());
    String budget = Amounts.dollars(ledger.budget());
    if (total.compareTo(ledger.budget()) > 0) {
      throw new ConsumerException(
          "BUDGET", price + " That is above the --budget of " + budget + ".");
    }
    if (isFirst) {
      requireBalance(perSecond, ledger.seconds(), price);
      say.accept(
          price + " With replacements, the cluster costs at most its --budget of " + budget + ".");
    }
  }

  /** The coordinator checks each order alone, and would take more than the wallet can pay. */
  private void requireBalance(BigInteger perSecond, long seconds, String price) {
    long escrowS = Math.min(firstSignedS(seconds), RentalTerms.TRANCHE_S);
    BigInteger escrows = perSecond.multiply(BigInteger.valueOf(escrowS));
    BigInteger balance = nodes.balance();
    if (balance.compareTo(escrows) < 0) {
      throw new ConsumerException(
          "BALANCE_TOO_SMALL",
          "%s The start needs %s, but the wallet has %s. Nothing was paid."
              .formatted(price, Amounts.dollars(escrows), Amounts.dollars(balance)));
    }
  }

  /** Orders one lost worker again, for the rest of the cluster's time. */
  void replace(Roster roster, int rank) throws IOException {
    ClusterLedger ledger = roster.ledger();
    long leftS = Math.min(ledger.seconds(), ledger.endsAtS() - nodes.chainTimeS());
    if (leftS < USEFUL_MIN_S) {
      return;
    }
    // The price is known only after a reservation, so the lost node's price decides whether to ask.
    BigInteger earlier = ledger.newest(rank).orElseThrow().perSecond();
    long signedS = Math.min(firstSignedS(leftS), ledger.affordableS(earlier));
    requireAffordable(signedS >= USEFUL_MIN_S, ledger);
    nodes.sendFiles(rank);
    Nodes.Reserved node = reserve(ledger, rank, leftS, signedS);
    send(roster, node, signedS);
  }

  private static void requireAffordable(boolean holds, ClusterLedger ledger) {
    if (!holds) {
      throw new ConsumerException(
          "BUDGET",
          "The budget of %s is spent or signed for. To raise it, use assay rent extend with --budget."
              .formatted(Amounts.dollars(ledger.budget())));
    }
  }

  private long firstSignedS(long seconds) {
    return Math.min(seconds, plan.startTimeoutS() + SIGNED_SLACK_S);
  }

  /** A provider that has lost a node is taken once more, and only if no other fits. */
  private Nodes.Reserved reserve(ClusterLedger ledger, int rank, long seconds, long signedS)
      throws IOException {
    Set<Address> taken = failedRepeatedly(ledger);
    if (plan.differentProviders()) {
      taken.addAll(providers(ledger.active()));
    }
    Set<Address> avoided = new HashSet<>(taken);
    avoided.addAll(providers(ledger.lost()));
    List<String> revoked = ledger.revoked();
    if (revoked.size() > ClusterTerms.REVOKED_MAX) {
      throw new ConsumerException(
          "TOO_MANY", "A cluster replaces at most " + ClusterTerms.REVOKED_MAX + " nodes.");
    }
    try {
      return nodes.reserve(new Nodes.Order(rank, seconds, avoided, revoked), signedS);
    } catch (ConsumerException e) {
      if (avoided.equals(taken) || !e.reason().equals("NO_OFFER")) {
        throw e;
      }
      return nodes.reserve(new Nodes.Order(rank, seconds, taken, revoked), signedS);
    }
  }

  /** One outage loses all of a provider's nodes, so only two losses of the same rank count. */
  private static Set<Address> failedRepeatedly(ClusterLedger ledger) {
    Set<Address> providers = new HashSet<>();
    Set<Map.Entry<Address, Integer>> once = new HashSet<>();
    for (Member member : ledger.lost()) {
      if (!once.add(Map.entry(member.provider(), member.rank()))) {
        providers.add(member.provider());
      }
    }
    return providers;
  }

  private static Set<Address> providers(List<Member> members) {
    return members.stream().map(Member::provider).collect(Collectors.toSet());
  }

  /** A failed order gets no voucher. Its key is revoked if it may have reached the device. */
  private static ClusterLedger afterRefusal(
      ClusterLedger before, Member member, ConsumerException refusal) {
    Member unpaid = member.costing(BigInteger.ZERO, true);
    return switch (refusal.reason()) {
      case "NO_OFFER", "UNKNOWN_INPUT_KEY", "QUOTA_EXCEEDED" ->
          before.with(unpaid.in(Member.Phase.LOST));
      case "BALANCE_TOO_SMALL", "NEW_JOBS_PAUSED", "COORDINATOR_OUT_OF_GAS", "TOO_BUSY" -> before;
      default -> before.with(unpaid.in(Member.Phase.UNCONFIRMED));
    };
  }

  private void send(Roster roster, Nodes.Reserved node, long signedS) throws IOException {
    Member member = node.member().signedFor(signedS);
    requireAffordable(member.cost().compareTo(roster.ledger().available()) <= 0, roster.ledger());
    // Each order takes the upload. The coordinator has the bytes, so this only claims them again.
    nodes.sendFiles(member.rank());
    ClusterLedger before = roster.ledger();
    roster.save(member);
    try {
      node.send();
    } catch (ConsumerException e) {
      roster.save(afterRefusal(before, member, e));
      throw e;
    }
    say.accept(
        "%s: ordered as %s from %s, for %s/h."
            .formatted(
                member.node(),
                member.rental(),
                member.provider(),
                Amounts.dollars(Member.price(member.perSecond(), 3_600))));
  }
}
