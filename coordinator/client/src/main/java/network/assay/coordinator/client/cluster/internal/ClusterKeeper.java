package network.assay.coordinator.client.cluster.internal;

import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.order.JobProgress;
import network.assay.coordinator.client.cluster.internal.ClusterLedger.Stage;
import network.assay.coordinator.client.cluster.internal.Member.Phase;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.RentalState;
import network.assay.coordinator.client.rental.internal.Warnings;

/** Starts a cluster's nodes, replaces lost workers, and stops all when the first node ends. */
public final class ClusterKeeper {
  /** A silent node is not billed, but the others are. */
  private static final long WORKER_SILENCE_MAX_MS = 60_000;

  /** The first node cannot be replaced, so it gets longer to return. */
  private static final long FIRST_SILENCE_MAX_MS = 300_000;

  private static final long RETRY_MS = 10_000;

  /** One failed start of a node may be its provider's fault. */
  private static final int STARTS_MAX = 2;

  /** How often a rank is ordered again after orders that never opened, and so cost nothing. */
  private static final int UNPAID_MAX = 3;

  private static final String EXITED = "Its command exited";

  private final ClusterFolder folder;
  private final ClusterPlan plan;
  private final Nodes nodes;
  private final NodeOrders orders;
  private final Arrivals arrivals;
  private final LongSupplier clockMs;
  private final Warnings news;
  private final Map<String, Long> silentSinceMs = new HashMap<>();
  private long nextOrderAtMs;

  ClusterKeeper(ClusterFolder folder, Nodes nodes, LongSupplier clockMs, Consumer<String> say)
      throws IOException {
    this.folder = folder;
    this.plan = folder.plan();
    this.nodes = nodes;
    this.orders = new NodeOrders(plan, nodes, say);
    this.clockMs = clockMs;
    this.news = new Warnings(say);
    this.arrivals = new Arrivals(plan, nodes, clockMs, news::say);
  }

  /** The caller must hold {@link ClusterFolder#tryKeep}. */
  public static ClusterKeeper of(ClusterFolder folder, RentalClient client, Consumer<String> say)
      throws IOException {
    Nodes nodes = new RentedNodes(folder, client, new Warnings(say)::say);
    return new ClusterKeeper(folder, nodes, System::currentTimeMillis, say);
  }

  /**
   * Does what is due now. Once a node is ordered, it outlasts every failure of the coordinator.
   *
   * @return empty if the step must be repeated
   */
  public Optional<ClusterLedger> step() throws IOException {
    try (Closeable _ = folder.lockLedger()) {
      Roster roster = new Roster(folder, nodes);
      try {
        keep(roster);
        return Optional.of(roster.ledger());
      } catch (ConsumerException e) {
        if (e.reason().equals("INTERRUPTED") || roster.ledger().members().isEmpty()) {
          throw e;
        }
        // Nodes that cannot report to the coordinator either are not at fault.
        silentSinceMs.clear();
        arrivals.restartTimers();
        news.say(e.getMessage() + " Trying again.");
        return Optional.empty();
      }
    }
  }

  private void keep(Roster roster) throws IOException {
    if (folder.isStopped() || roster.ledger().stage().isOver()) {
      roster.end(Stage.ENDED, ClusterControl.STOPPED);
      return;
    }
    roster.observe();
    for (Member member : roster.ledger().active()) {
      if (!roster.ledger().stage().isOver()) {
        tend(roster, member);
      }
    }
    arrivals.note(roster);
    for (Arrivals.Late late : arrivals.late(roster)) {
      if (!roster.ledger().stage().isOver()) {
        lose(roster, late.member(), late.reason());
      }
    }
    roster.stopUnwanted(false);
    switch (roster.ledger().stage()) {
      case STARTING -> start(roster);
      case RUNNING -> repair(roster);
      case ENDED, FAILED -> {}
    }
  }

  private void tend(Roster roster, Member member) throws IOException {
    Optional<Nodes.Observation> seen = roster.seen(member);
    if (seen.isEmpty()) {
      lose(roster, member, "The coordinator does not know its order.");
      return;
    }
    RentalClient.Status status = seen.get().status();
    String note = JobProgress.rentalNote(status.note());
    if (status.isOver() && status.endsAtS() == 0) {
      loseUnpaid(roster, member, note);
      return;
    }
    if (status.isStopped()) {
      ended(roster, member, seen.get(), note);
      return;
    }
    if (member.phase() == Phase.STARTING) {
      Optional.of(progress(seen.get(), note))
          .filter(text -> !text.isEmpty())
          .ifPresent(text -> news.say(member.node() + ": " + text));
    }
    if (seen.get().checked()) {
      status.warnings().forEach(warning -> news.say(member.node() + ": Warning: " + warning));
    }
    Optional<String> failure =
        seen.get().checked() ? Optional.empty() : nodes.advance(member.rental());
    failure = failure.or(() -> silence(member, status));
    if (failure.isPresent()) {
      lose(roster, member, failure.get());
    }
  }

  private static String progress(Nodes.Observation seen, String note) {
    if (seen.checked()) {
      return "It is running, and billed. Waiting until the nodes reach each other.";
    }
    return seen.status().state() == RentalState.RUNNING ? "Logging in to check its size." : note;
  }

  private Optional<String> silence(Member member, RentalClient.Status status) {
    if (status.state() != RentalState.UNREACHABLE) {
      silentSinceMs.remove(member.rental());
      return Optional.empty();
    }
    long nowMs = clockMs.getAsLong();
    long maxMs = member.rank() == 0 ? FIRST_SILENCE_MAX_MS : WORKER_SILENCE_MAX_MS;
    return Optional.of("Its provider has been silent for %d s.".formatted(maxMs / 1_000))
        .filter(_ -> nowMs - silentSinceMs.computeIfAbsent(member.rental(), _ -> nowMs) >= maxMs);
  }

  private void ended(Roster roster, Member member, Nodes.Observation seen, String note)
      throws IOException {
    String why = member.node() + " has ended. " + note;
    boolean succeeded = note.contains(RentalTerms.exited(0));
    boolean isStarting = roster.ledger().stage() == Stage.STARTING;
    boolean hasExited = note.contains(EXITED) && plan.program() == ClusterPlan.Program.COMMAND;
    if (!hasExited && member.rank() == 0 && !isStarting && isTimeOver(seen)) {
      finish(roster, true, "Its time is over.");
    } else if (!hasExited) {
      lose(roster, member, note + log(seen, note));
    } else if (member.rank() == 0) {
      finish(roster, succeeded, why + log(seen, note) + unfinished(roster));
    } else {
      news.say(why + log(seen, note));
      roster.save(member.in(succeeded ? Phase.FINISHED : Phase.FAILED));
    }
  }

  /** The first node has ended, through no fault of its provider. */
  private static void finish(Roster roster, boolean succeeded, String why) throws IOException {
    List<Member> failed = roster.ledger().in(Phase.FAILED);
    roster.end(
        succeeded && failed.isEmpty() ? Stage.ENDED : Stage.FAILED,
        why + naming(" The command failed on ", failed));
  }

  private String unfinished(Roster roster) {
    List<Member> cutOff =
        roster.ledger().active().stream()
            .filter(each -> roster.seen(each).filter(now -> !now.status().isStopped()).isPresent())
            .toList();
    return naming(" The command was still running on ", cutOff)
        + naming(" Lost and not replaced: ", roster.ledger().unreplaced(plan.nodes()));
  }

  private static String naming(String start, List<Member> members) {
    return members.isEmpty()
        ? ""
        : members.stream().map(Member::node).collect(Collectors.joining(", ", start, "."));
  }

  private static String log(Nodes.Observation seen, String note) {
    return note.contains("assay job logs")
        ? " Its order is " + seen.status().orderHash() + "."
        : "";
  }

  private boolean isTimeOver(Nodes.Observation seen) {
    return nodes.chainTimeS() >= seen.startedAtS() + seen.signedS() - RentalTerms.VOUCHER_S;
  }

  private void loseUnpaid(Roster roster, Member member, String reason) throws IOException {
    long earlier =
        roster.ledger().in(Phase.UNCONFIRMED).stream()
            .filter(each -> each.rank() == member.rank())
            .count();
    if (earlier >= UNPAID_MAX) {
      lose(roster, member, reason);
      return;
    }
    roster.save(member.in(Phase.UNCONFIRMED));
    news.say("%s (%s) is ordered again. %s".formatted(member.node(), member.rental(), reason));
  }

  private void lose(Roster roster, Member member, String reason) throws IOException {
    roster.save(member.in(Phase.LOST));
    String why = "%s (%s) is lost. %s".formatted(member.node(), member.rental(), reason);
    long losses =
        roster.ledger().lost().stream().filter(each -> each.rank() == member.rank()).count();
    boolean isStarting = roster.ledger().stage() == Stage.STARTING;
    if (isStarting ? losses >= STARTS_MAX : member.rank() == 0) {
      roster.end(Stage.FAILED, why);
      return;
    }
    news.say(why);
    if (member.rank() == 0) {
      arrivals.forget(roster);
    }
  }

  private void start(Roster roster) throws IOException {
    ClusterLedger ledger = roster.ledger();
    List<Integer> missing = ledger.missing(plan.nodes());
    if (missing.isEmpty() && !ledger.hasStartingNode()) {
      roster.begin();
    } else if (!ledger.members().isEmpty() && arrivals.isOverdue(ledger.members().getFirst())) {
      roster.end(Stage.FAILED, arrivals.timeout(roster));
    } else if (!missing.isEmpty()) {
      order(roster);
    }
  }

  private void order(Roster roster) throws IOException {
    int lostBefore = roster.ledger().lost().size();
    try {
      orders.start(roster);
      news.say("If this command is interrupted, run: assay rent resume " + folder.name());
    } catch (ConsumerException e) {
      if (roster.ledger().lost().size() > lostBefore) {
        // Another consumer may have taken the reserved device first.
        loseUnpaid(roster, roster.ledger().lost().getLast(), "The chosen machine was just taken.");
      } else if (roster.ledger().members().isEmpty()
          || RentalClient.isTemporary(e)
          || e.reason().equals("INTERRUPTED")) {
        throw e;
      } else {
        roster.end(Stage.FAILED, String.valueOf(e.getMessage()));
      }
    }
  }

  private void repair(Roster roster) throws IOException {
    for (Member member : roster.endingEarly()) {
      news.say(
          "%s: Warning: it ends before the cluster, because of the --budget or its device's time limit."
              .formatted(member.node()));
    }
    roster.signForAll();
    List<Integer> missing = roster.ledger().missing(plan.nodes());
    if (missing.isEmpty() || clockMs.getAsLong() < nextOrderAtMs) {
      return;
    }
    try {
      orders.replace(roster, missing.getFirst());
    } catch (ConsumerException e) {
      nextOrderAtMs = clockMs.getAsLong() + RETRY_MS;
      news.say(
          "%s is not replaced yet. %s"
              .formatted(ClusterTerms.name(missing.getFirst()), e.getMessage()));
    }
  }
}
