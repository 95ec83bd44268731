package network.assay.testchain.bench.busy;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.testchain.bench.busy.roles.AgentRole;
import network.assay.testchain.bench.busy.roles.Team;
import network.assay.testchain.bench.busy.roles.Testnet;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.bench.report.Sleep;

/** Follows a run's answers through their windows and audits to the wallets. */
final class Settlement {
  static final String AUDITED = "passed audits";

  private static final Duration CHAIN_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration AUDIT_TIMEOUT = Duration.ofMinutes(20);

  /** After a commit, oracles wait for confirmations and openings before they have a backlog. */
  private static final int QUIET_POLLS = 15;

  private final Testnet network;
  private final List<? extends Team> teams;

  // Self-tests and trials come before the load, and do not count.
  private final long earlierAudits;
  private final long earlierPasses;
  private final long earlierPassesS;

  Settlement(Testnet network, List<? extends Team> teams) {
    this.teams = teams;
    this.network = network;
    earlierAudits = metric("audits_passed_total");
    earlierPasses = passes();
    earlierPassesS = passesS();
  }

  void commitWindows(int answers, Results results) {
    network.agents().forEach(AgentRole::drain);
    long uncommitted =
        awaitZero(
            CHAIN_TIMEOUT, 1, () -> Math.max(0, answers - network.team().windowSizes().getSum()));
    results.figures().put("committed windows", network.team().windowSizes().getCount());
    results
        .goals()
        .add(Goal.atMost("answers outside committed windows", uncommitted, 0, "answers"));
  }

  void awaitAudits(Results results) {
    long backlog = awaitZero(AUDIT_TIMEOUT, QUIET_POLLS, () -> metric("backlog"));
    long notPassed = backlog + metric("audits_failed_total") + metric("audits_inconclusive_total");
    results.figures().put("passes of all reference servers", passes() - earlierPasses);
    results.figures().put("passes of all reference servers, s", passesS() - earlierPassesS);
    results
        .goals()
        .add(Goal.atLeast(AUDITED, metric("audits_passed_total") - earlierAudits, 1, "audits"));
    results
        .goals()
        .add(Goal.atMost("failed, inconclusive or unfinished audits", notPassed, 0, "audits"));
  }

  /** No oracle can audit a sealed answer, so this takes the place of the audits' goals. */
  void countUnsealed(Results results) {
    long unsealed =
        teams.stream()
            .flatMap(team -> team.bills().stream())
            .filter(bill -> !bill.isSealed())
            .count();
    results.goals().add(Goal.atMost("receipts of unsealed requests", unsealed, 0, "receipts"));
  }

  void closeSessions(Results results) {
    Testnet.stop(teams);
    Map<Address, Long> costs = new HashMap<>();
    for (Team team : teams) {
      List<Team.Bill> bills = team.bills();
      LongSummaryStatistics receipts =
          bills.stream().mapToLong(Team.Bill::cost).summaryStatistics();
      long runs = bills.stream().map(Team.Bill::run).distinct().count();
      results.figures().merge("runs of turns", runs, Long::sum);
      costs.put(team.wallet(), receipts.getSum());
      results.figures().merge("receipts", receipts.getCount(), Long::sum);
      results.figures().merge("sum of the receipts, base units", receipts.getSum(), Long::sum);
    }
    long difference = awaitZero(CHAIN_TIMEOUT, 1, () -> differenceFrom(costs));
    results
        .figures()
        .put(
            "paid by the wallets, base units",
            costs.keySet().stream().mapToLong(network.team()::spentBy).sum());
    results
        .goals()
        .add(Goal.atMost("difference between wallets and receipts", difference, 0, "base units"));
  }

  private long differenceFrom(Map<Address, Long> costs) {
    return costs.entrySet().stream()
        .mapToLong(cost -> Math.abs(network.team().spentBy(cost.getKey()) - cost.getValue()))
        .sum();
  }

  /** Polls every second until the value was zero so many times in a row. Returns the last value. */
  private static long awaitZero(Duration timeout, int times, LongSupplier value) {
    Instant deadline = Instant.now().plus(timeout);
    int zeros = 0;
    while (true) {
      long last = value.getAsLong();
      zeros = last == 0 ? zeros + 1 : 0;
      if (zeros == times || Instant.now().isAfter(deadline)) {
        return last;
      }
      Sleep.millis(1_000);
    }
  }

  private long metric(String name) {
    return network.oracles().stream().mapToLong(oracle -> oracle.metric(name)).sum();
  }

  private long passes() {
    return network.oracles().stream().mapToLong(oracle -> oracle.reference().passes()).sum();
  }

  private long passesS() {
    return network.oracles().stream()
        .mapToLong(oracle -> oracle.reference().busyTime().toSeconds())
        .sum();
  }
}
