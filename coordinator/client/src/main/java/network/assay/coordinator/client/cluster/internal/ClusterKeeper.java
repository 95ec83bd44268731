package network.assay.coordinator.client.cluster.internal;

import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

  /** Ray needs a part of this to start. */
  private static final long JOIN_MAX_MS = 180_000;

  private static final long RETRY_MS = 10_000;

  /** One failed start of a node may be its provider's fault. */
  private static final int STARTS_MAX = 2;

  private static final String EXITED = "Its command exited";

  private final ClusterFolder folder;
  private final ClusterPlan plan;
  private final Nodes nodes;
  private final NodeOrders orders;
  private final LongSupplier clockMs;
  private final Warnings news;
  private final Map<String, Long> silentSinceMs = new HashMap<>();
  private final Map<String, Long> soughtSinceMs = new HashMap<>();
  private long nextOrderAtMs;

  ClusterKeeper(ClusterFolder folder, Nodes nodes, LongSupplier clockMs, Consumer<String> say)
      throws IOException {
    this.folder = folder;
    this.plan = folder.plan();
    this.nodes = nodes;
    this.orders = new NodeOrders(plan, nodes, say);
    this.clockMs = clockMs;
    this.news = new Warnings(say);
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
        soughtSinceMs.clear();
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
    roster.stopUnwanted(false);
    noteArrivals(roster);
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
    failure = failure.or(() -> silence(member, status)).or(() -> lateness(roster, member));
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

  /**
   * The first start has one timeout for all nodes. Before that, a node is at fault only if the
   * first node has reached another worker, and not this one.
   */
  private Optional<String> lateness(Roster roster, Member member) {
    if (member.phase() != Phase.STARTING) {
      return Optional.empty();
    }
    if (roster.ledger().stage() == Stage.RUNNING && isOverdue(member)) {
      return Optional.of("It did not join within %d s.".formatted(plan.startTimeoutS()));
    }
    boolean othersJoin =
        roster.ledger().in(Phase.JOINED).stream().anyMatch(each -> each.rank() > 0);
    if (!othersJoin || !isChecked(roster, member)) {
      return Optional.empty();
    }
    long nowMs = clockMs.getAsLong();
    return Optional.of(
            "It is running, but did not join within %d s.".formatted(JOIN_MAX_MS / 1_000))
        .filter(
            _ -> nowMs - soughtSinceMs.computeIfAbsent(member.rental(), _ -> nowMs) >= JOIN_MAX_MS);
  }

  private boolean isOverdue(Member member) {
    return clockMs.getAsLong() - member.orderedAtMs() > plan.startTimeoutS() * 1_000;
  }

  private void ended(Roster roster, Member member, Nodes.Observation seen, String note)
      throws IOException {
    String why = member.node() + " has ended. " + note;
    boolean succeeded = note.contains(RentalTerms.exited(0));
    boolean isStarting = roster.ledger().stage() == Stage.STARTING;
    boolean hasExited = note.contains(EXITED) && plan.program() == ClusterPlan.Program.COMMAND;
    if (!hasExited && member.rank() == 0 && !isStarting && isTimeOver(seen)) {
      roster.end(Stage.ENDED, "Its time is over.");
    } else if (!hasExited) {
      lose(roster, member, note + log(seen, note));
    } else if (member.rank() == 0) {
      finish(roster, succeeded, why + log(seen, note));
    } else {
      news.say(why + log(seen, note));
      roster.save(member.in(succeeded ? Phase.FINISHED : Phase.FAILED));
    }
  }

  /** The first node's command has exited. */
  private static void finish(Roster roster, boolean succeeded, String why) throws IOException {
    List<Member> failed = roster.ledger().in(Phase.FAILED);
    List<Member> cutOff =
        roster.ledger().active().stream()
            .filter(each -> roster.seen(each).filter(now -> !now.status().isStopped()).isPresent())
            .toList();
    roster.end(
        succeeded && failed.isEmpty() ? Stage.ENDED : Stage.FAILED,
        why
            + naming(" The command was still running on ", cutOff)
            + naming(" The command failed on ", failed));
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

  private void lose(Roster roster, Member member, String reason) throws IOException {
    roster.save(member.in(Phase.LOST));
    String why = "%s (%s) is lost. %s".formatted(member.node(), member.rental(), reason);
    long losses =
        roster.ledger().lost().stream().filter(each -> each.rank() == member.rank()).count();
    boolean isStarting = roster.ledger().stage() == Stage.STARTING;
    if (isStarting ? losses >= STARTS_MAX : member.rank() == 0) {
      roster.end(Stage.FAILED, why);
    } else {
      news.say(why);
    }
  }

  /** A node has joined once its size is checked, and the first node has reached it. */
  private void noteArrivals(Roster roster) throws IOException {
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
          news.say("%s (%s) has joined.".formatted(member.node(), member.rental()));
        }
      }
    }
  }

  private static boolean isChecked(Roster roster, Member member) {
    return roster.seen(member).filter(Nodes.Observation::checked).isPresent();
  }

  private void start(Roster roster) throws IOException {
    ClusterLedger ledger = roster.ledger();
    List<Integer> missing = ledger.missing(plan.nodes());
    if (missing.isEmpty() && !ledger.hasStartingNode()) {
      roster.begin();
    } else if (!ledger.members().isEmpty() && isOverdue(ledger.members().getFirst())) {
      roster.end(Stage.FAILED, timeout(roster));
    } else if (!missing.isEmpty()) {
      order(roster);
    }
  }

  /** Nobody is asked to join while a machine is still missing, so only those are named then. */
  private String timeout(Roster roster) {
    List<Member> waiting = roster.ledger().in(Phase.STARTING);
    List<Member> absent = waiting.stream().filter(each -> !isChecked(roster, each)).toList();
    return (absent.isEmpty() ? waiting : absent)
        .stream()
            .map(each ->
                " %s is late; to avoid its provider, add --not-owner %s."
                    .formatted(each.node(), each.provider()))
            .collect(
                Collectors.joining(
                    "",
                    "The cluster was not ready within its --start-timeout of %d s."
                        .formatted(plan.startTimeoutS()),
                    ""));
  }

  private void order(Roster roster) throws IOException {
    int lostBefore = roster.ledger().lost().size();
    try {
      orders.start(roster);
      news.say("If this command is interrupted, run: assay rent resume " + folder.name());
    } catch (ConsumerException e) {
      if (roster.ledger().lost().size() > lostBefore) {
        // Another consumer may have taken the reserved device first.
        lose(roster, roster.ledger().lost().getLast(), "Its order was refused. " + e.getMessage());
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
