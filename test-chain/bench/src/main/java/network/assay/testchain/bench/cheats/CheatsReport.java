package network.assay.testchain.bench.cheats;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import network.assay.testchain.bench.cheats.profit.Limit;
import network.assay.testchain.bench.cheats.profit.Measurement;
import network.assay.testchain.bench.cheats.profit.Profit;
import network.assay.testchain.bench.cheats.profit.StrategyNames;
import network.assay.testchain.bench.report.BenchReport;

/** Presents the measurements as a BenchReport and as a table. */
record CheatsReport(CheatsBench.Results results, long seed, Map<String, String> skipped) {
  private static final String UNIT = "ppm of the price";
  private static final long UNLUCKY_LOSS_PPM_MAX = 20_000;

  BenchReport report() {
    Map<String, Long> figures = new LinkedHashMap<>();
    Map<String, String> notes = new LinkedHashMap<>(skipped);
    List<BenchReport.Goal> goals = new ArrayList<>();
    figures.put("call sequences played on chain", (long) results.plays());
    results
        .byOracles()
        .forEach((oracles, measurements) -> {
          for (Measurement each : measurements) {
            String name = oracles + " oracles, " + each.name();
            figures.put(name + ": mean profit, ppm", Profit.ppm(each.profit().mean()));
            figures.put(name + ": 99 % interval from, ppm", Profit.ppm(each.profit().low()));
            figures.put(name + ": 99 % interval to, ppm", Profit.ppm(each.profit().high()));
            figures.put(name + ": trials", (long) each.profit().trials());
            each.victimLoss()
                .ifPresent(loss -> figures.put(name + ": victim's loss, ppm", Profit.ppm(loss)));
            each.limit().ifPresent(_ -> notes.put(name, conclusion(each)));
            goal(name, each).ifPresent(goals::add);
          }
        });
    return new BenchReport(
        "cheats",
        BenchReport.machine(Map.of("seed", Long.toString(seed))),
        Map.of("chain", results.chain()),
        figures,
        notes,
        goals);
  }

  /** A strategy must lose, or stay within the bound of its known limit. */
  private static Optional<BenchReport.Goal> goal(String name, Measurement measured) {
    long high = Profit.ppm(measured.profit().high());
    if (measured.limit().isEmpty()) {
      return Optional.of(BenchReport.Goal.atMost(name + ": loses", high, -1, UNIT));
    }
    if (measured.limit().get() == Limit.UNLUCKY_ANSWERS) {
      long loss = Profit.ppm(-measured.profit().low());
      return Optional.of(
          BenchReport.Goal.atMost(name + ": its loss", loss, UNLUCKY_LOSS_PPM_MAX, UNIT));
    }
    return measured
        .limit()
        .map(Limit::gainMax)
        .filter(Double::isFinite)
        .map(bound ->
            BenchReport.Goal.atMost(
                name + ": stays within its bound", high, Profit.ppm(bound), UNIT));
  }

  private static String conclusion(Measurement measured) {
    return measured.profit().conclusion()
        + measured
            .limit()
            .map(limit -> " (see \"" + StrategyNames.of(limit) + "\" in docs/trust/THREATS.md)")
            .orElse("");
  }

  private static String victimLoss(Measurement measured) {
    return measured.victimLoss().isPresent()
        ? String.format(
            Locale.ROOT, "; its victim loses %.1f %%", 100 * measured.victimLoss().getAsDouble())
        : "";
  }

  String table() {
    StringBuilder text =
        new StringBuilder(
            "Profit against honest play, per unit of price, with its 99 % confidence interval.\n");
    results
        .byOracles()
        .forEach((oracles, measurements) -> {
          text.append('\n').append(oracles).append(" oracles\n");
          for (Measurement each : measurements) {
            Profit profit = each.profit();
            text.append(
                String.format(
                    Locale.ROOT,
                    "%+7.3f [%+7.3f, %+7.3f]  %s: %s%n",
                    profit.mean(),
                    profit.low(),
                    profit.high(),
                    each.name(),
                    conclusion(each) + victimLoss(each)));
          }
        });
    skipped.forEach((part, reason) -> text.append("%n%s: %s%n".formatted(part, reason)));
    return text.toString();
  }
}
