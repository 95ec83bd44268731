package network.assay.coordinator.client.cluster.internal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.coordinator.client.cluster.internal.ClusterLedger.Stage;
import network.assay.coordinator.client.cluster.internal.Member.Phase;

/** Finds out which nodes have joined a cluster, and which to give up if some have not. */
final class Arrivals {
  /** Ray needs a part of this to start. */
  private static final long JOIN_MAX_S = 180;

  private final ClusterPlan plan;
  private final Nodes nodes;
  private final LongSupplier clockMs;
  private final Consumer<String> say;
  private final Map<String, Long> soughtSinceMs = new HashMap<>();

  record Late(Member member, String reason) {}

  Arrivals(ClusterPlan plan, Nodes nodes, LongSupplier clockMs, Consumer<String> say) {
    this.plan = plan;
    this.nodes = nodes;
    this.clockMs = clockMs;
    this.say = say;
  }

  /** A node has joined once its size is checked, and the first node has reached it. */
  void note(Roster roster) throws IOException {
    ClusterLedger ledger = roster.ledger();
    List<Member> waiting = ledger.in(Phase.STARTING);
    List<Member> checked = waiting.stream().filter(each -> isChecked(roster, each)).toList();
    Optional<Member> first = ledger.newest(0).filter(Member::isActive);
    // A check takes a while, so the first one waits until it can cover all nodes.
    boolean isFirstCheck = ledger.in(Phase.JOINED).isEmpty();
    boolean canAsk =
        !ledger.stage().isOver()
            && first.filter(each -> isChecked(roster, each)).isPresent()
            && (!isFirstCheck || checked.equals(waiting));
    if (canAsk && !checked.isEmpty()) {
      Set<String> reached = nodes.reached(first.orElseThrow(), checked);
      for (Member member : checked) {
        if (reached.contains(member.rental())) {
          roster.save(member.in(Phase.JOINED));
          say.accept("%s (%s) has joined.".formatted(member.node(), member.rental()));
        }
      }
    }
  }

  /** The first node is lost, and its successor must reach every worker itself. */
  void forget(Roster roster) throws IOException {
    restartTimers();
    for (Member member : roster.ledger().in(Phase.JOINED)) {
      roster.save(member.in(Phase.STARTING));
    }
  }

  void restartTimers() {
    soughtSinceMs.clear();
  }

  /** The nodes to order again. */
  List<Late> late(Roster roster) {
    ClusterLedger ledger = roster.ledger();
    List<Late> late = new ArrayList<>();
    for (Member member : ledger.in(Phase.STARTING)) {
      lateness(roster, member).ifPresent(reason -> late.add(new Late(member, reason)));
    }
    if (!late.isEmpty() && isFirstSuspect(ledger)) {
      String reason = "It reached no worker within %d s.".formatted(JOIN_MAX_S);
      return List.of(new Late(ledger.newest(0).orElseThrow(), reason));
    }
    return late;
  }

  private Optional<String> lateness(Roster roster, Member member) {
    if (roster.ledger().stage() == Stage.RUNNING && isOverdue(member)) {
      return Optional.of("It did not join within %d s.".formatted(plan.startTimeoutS()));
    }
    if (roster.ledger().in(Phase.JOINED).isEmpty() || !isChecked(roster, member)) {
      return Optional.empty();
    }
    long nowMs = clockMs.getAsLong();
    long soughtMs = nowMs - soughtSinceMs.computeIfAbsent(member.rental(), _ -> nowMs);
    return Optional.of("It is running, but did not join within %d s.".formatted(JOIN_MAX_S))
        .filter(_ -> soughtMs >= JOIN_MAX_S * 1_000);
  }

  /**
   * A failed connection does not show which end is at fault. The first node is the likelier one if
   * workers of several providers have failed, and it has not been ordered again already.
   */
  private static boolean isFirstSuspect(ClusterLedger ledger) {
    long providers =
        Stream.concat(ledger.in(Phase.STARTING).stream(), ledger.lost().stream())
            .map(Member::provider)
            .distinct()
            .count();
    return ledger.stage() == Stage.STARTING
        && !hasJoinedWorker(ledger)
        && providers > 1
        && ledger.lost().stream().noneMatch(each -> each.rank() == 0);
  }

  private static boolean hasJoinedWorker(ClusterLedger ledger) {
    return ledger.in(Phase.JOINED).stream().anyMatch(each -> each.rank() > 0);
  }

  boolean isOverdue(Member member) {
    return clockMs.getAsLong() - member.orderedAtMs() > plan.startTimeoutS() * 1_000;
  }

  /** Why the first start has failed. It has one timeout for all nodes. */
  String timeout(Roster roster) {
    String advice =
        suspects(roster).stream()
            .map(each ->
                " %s is late; to avoid its provider, add --not-owner %s."
                    .formatted(each.node(), each.provider()))
            .collect(Collectors.joining());
    return "The cluster was not ready within its --start-timeout of %d s.%s"
        .formatted(plan.startTimeoutS(), advice);
  }

  /** Nobody is asked to join while a machine is still missing, so only those are named then. */
  private static List<Member> suspects(Roster roster) {
    List<Member> waiting = roster.ledger().in(Phase.STARTING);
    List<Member> absent = waiting.stream().filter(each -> !isChecked(roster, each)).toList();
    if (!absent.isEmpty()) {
      return absent;
    }
    return hasJoinedWorker(roster.ledger()) ? waiting : roster.ledger().active();
  }

  private static boolean isChecked(Roster roster, Member member) {
    return roster.seen(member).filter(Nodes.Observation::checked).isPresent();
  }
}
