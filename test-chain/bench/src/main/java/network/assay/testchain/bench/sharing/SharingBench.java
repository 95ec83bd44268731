package network.assay.testchain.bench.sharing;

import java.util.List;
import java.util.Map;
import network.assay.agent.execute.cards.LoadPrice;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.bench.scheduler.AzureTrace;

/** Plays each mix against the policy, with and without moving prices, and against the peer. */
record SharingBench(List<AzureTrace.Row> trace, int hours, long seed) {
  static final String TRACE_FILE = "AzureLLMInferenceTrace_conv.csv";

  /**
   * Under steady demand the peer is the best that is possible, and the policy must first find it.
   */
  private static final int REVENUE_GOAL_PER_MILLE = 990;

  private static final int CEILING_PERCENT = 200;
  private static final long UNITS_PER_CENT = 10_000;

  BenchReport run() {
    Results results = Results.empty();
    for (Mix mix : Mix.values()) {
      results.add(play(mix));
    }
    return new BenchReport(
        "sharing",
        BenchReport.machine(
            Map.of(
                "figures",
                "simulated",
                "seed",
                Long.toString(seed),
                "hours",
                Integer.toString(hours))),
        Map.of("trace", TRACE_FILE),
        results.figures(),
        results.peers(),
        results.goals());
  }

  Results play(Mix mix) {
    long endMs = hours * Demand.HOUR_MS;
    FixedAssignments fixed = new FixedAssignments(endMs);
    SharedProvider atFloor = new SharedProvider(LoadPrice.FLOOR_PERCENT, endMs);
    SharedProvider byLoad = new SharedProvider(CEILING_PERCENT, endMs);
    new Demand(trace, mix, seed).play(List.of(fixed, atFloor, byLoad), endMs);

    MixReport report = new MixReport(mix, fixed, Results.empty());
    report.addPeer();
    report.addPolicy("fixed prices", atFloor);
    report.addPolicy("ceiling of " + CEILING_PERCENT + " %", byLoad);
    return report.results();
  }

  private record MixReport(Mix mix, FixedAssignments fixed, Results results) {
    void addPeer() {
      results.figures().put(mix.label() + ": requests", fixed.requestCount());
      results.figures().put(mix.label() + ": rentals ordered", fixed.orderCount());
      results
          .peers()
          .put(
              mix.label() + ", best fixed",
              fixed.best().name() + " (simulated, chosen with hindsight)");
      addFigures("best fixed", fixed.best().cards());
    }

    void addPolicy(String name, SharedProvider provider) {
      addFigures(name, provider.cards());
      long peer = Math.max(1, Tally.sum(fixed.best().cards()).revenue);
      results
          .goals()
          .add(
              BenchReport.Goal.atLeast(
                  mix.label() + ", " + name + ": simulated revenue",
                  1_000 * provider.revenue() / peer,
                  REVENUE_GOAL_PER_MILLE,
                  "thousandths of the best fixed"));
    }

    private void addFigures(String name, List<Tally> cards) {
      String prefix = mix.label() + ", " + name + ": ";
      Map<String, Long> figures = results.figures();
      for (int card = 0; card < cards.size(); card++) {
        figures.put(prefix + "GPU " + card + ", cents", cards.get(card).revenue / UNITS_PER_CENT);
      }
      Tally all = Tally.sum(cards);
      figures.put(prefix + "refused requests", fixed.requestCount() - all.requests);
      figures.put(prefix + "refused rentals", fixed.orderCount() - all.rentals);
      figures.put(prefix + "mean wait, ms", all.waitedMs / Math.max(1, all.requests));
      figures.put(prefix + "longest wait, ms", all.longestWaitMs);
    }
  }
}
