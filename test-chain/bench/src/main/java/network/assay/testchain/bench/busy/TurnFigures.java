package network.assay.testchain.bench.busy;

import java.util.List;
import java.util.Map;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Results;

/** What the clients saw: failures, discounts and delays. */
record TurnFigures(BusyLoad load, List<Turn> turns, Restart restart) {
  static final String FAILED = "failed requests";
  static final String FINISHED = "answers that were streaming at the restart and finished";
  static final String DISCOUNTED = "later turns with the discount";
  static final String DISCOUNTED_WITHOUT_RESTART =
      "discounted, except directly after the restart, %";

  List<Turn> answered() {
    return turns.stream().filter(Turn::isAnswered).toList();
  }

  void addTo(Results results) {
    addFailures(results);
    Map<String, Long> figures = results.figures();
    figures.put(
        "mean prompt, tokens",
        Math.round(turns.stream().mapToInt(Turn::promptTokens).average().orElse(0)));
    List<Turn> first = answered().stream().filter(turn -> turn.previous().isEmpty()).toList();
    List<Turn> later = answered().stream().filter(turn -> turn.previous().isPresent()).toList();
    figures.put("first token of first turns, median, ms", firstTokenMs(first, 50));
    figures.put("first token of first turns, longest, ms", firstTokenMs(first, 100));
    figures.put("first token of later turns, median, ms", firstTokenMs(later, 50));
    figures.put("first token of later turns, p90, ms", firstTokenMs(later, 90));
    figures.put("first token of later turns, longest, ms", firstTokenMs(later, 100));
    figures.put(
        DISCOUNTED_WITHOUT_RESTART,
        discountedPercent(later.stream().filter(turn -> !restart.directlyPrecedes(turn)).toList()));
    results.goals().add(Goal.atLeast(DISCOUNTED, discountedPercent(later), 90, "%"));
  }

  private void addFailures(Results results) {
    Map<String, Long> figures = results.figures();
    figures.put("requests", (long) load.requests());
    figures.put("answered", (long) answered().size());
    long unfinished = (long) load.requests() - turns.size();
    figures.put("unfinished at the run's deadline", unfinished);
    List<Turn> failed = turns.stream().filter(turn -> !turn.isAnswered()).toList();
    for (Turn turn : failed) {
      String label = restart.foundStreaming(turn) ? "streaming at the restart: " : "failed: ";
      figures.merge(label + turn.failure().orElseThrow(), 1L, Long::sum);
    }
    results.goals().add(Goal.atMost(FAILED, failed.size() + unfinished, 0, "requests"));
    long streaming = turns.stream().filter(restart::foundStreaming).count();
    long finished = answered().stream().filter(restart::foundStreaming).count();
    results.goals().add(Goal.atLeast(FINISHED, finished, Math.max(1, streaming), "answers"));
  }

  private static long discountedPercent(List<Turn> later) {
    return 100 * later.stream().filter(Turn::isDiscounted).count() / Math.max(1, later.size());
  }

  /** Zero if no turn was answered. */
  static long firstTokenMs(List<Turn> turns, int percentile) {
    long[] sorted =
        turns.stream().filter(Turn::isAnswered).mapToLong(Turn::firstTokenMs).sorted().toArray();
    return sorted.length == 0 ? 0 : sorted[(sorted.length - 1) * percentile / 100];
  }
}
