package network.assay.testchain.bench.cheats;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import network.assay.testchain.bench.cheats.profit.Effort;
import network.assay.testchain.bench.cheats.profit.Limit;
import network.assay.testchain.bench.cheats.profit.Measurement;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.devnet.Progress;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short run of the benchmark: four oracles, a small search, and no downloaded model. */
@Tag("integration")
class CheatsBenchTest {
  private static CheatsReport report;
  private static List<Measurement> measured;

  @BeforeAll
  static void measure(@TempDir Path folder) {
    Progress quiet = new Progress(new PrintWriter(new StringWriter()));
    CheatsBench.Results results =
        CheatsBench.measure(List.of(4), new Effort(1, 8), List.of(), folder, quiet);
    report = new CheatsReport(results, 1, Map.of());
    measured = results.byOracles().get(4);
  }

  @Test
  void everyStrategyLosesOrStaysWithinItsBound() {
    assertThat(measured)
        .extracting(Measurement::party)
        .containsOnly("provider", "consumer", "challenger", "oracle");
    assertThat(report.report().goals()).hasSizeGreaterThan(50).allMatch(BenchReport.Goal::met);
  }

  @Test
  void delayedAuditsTheSelfRefundAndTheDebtorsExitLose() {
    for (String strategy :
        List.of(
            "until its re-runs miss the hold",
            "to starve its samples",
            "engine is down",
            "sells reduced as full; f collude",
            "an empty session of its own",
            "swap stake for delegation")) {
      assertThat(measured)
          .filteredOn(each -> each.strategy().contains(strategy))
          .isNotEmpty()
          .allMatch(each -> each.profit().loses());
    }
  }

  @Test
  void delayingOraclesLoses() {
    assertThat(measured)
        .filteredOn(each -> each.strategy().contains("delays the messages"))
        .isNotEmpty()
        .allMatch(each -> each.profit().loses());
  }

  @Test
  void perSecondJobsAndDemandsArePlayedByEveryParty() {
    for (String market : List.of("per-second job", "opening demand")) {
      assertThat(measured)
          .filteredOn(each -> each.market().equals(market) && each.profit().loses())
          .extracting(Measurement::party)
          .containsOnly("provider", "consumer", "challenger");
    }
  }

  @Test
  void wakesAreReportedWithTheProvidersLoss() {
    assertThat(measured).filteredOn(each -> each.market().equals("models on demand")).hasSize(7);
    assertThat(report.table()).contains("; its victim loses ");
    assertThat(report.report().figures().keySet())
        .anyMatch(name -> name.endsWith("victim's loss, ppm"));
  }

  @Test
  void aStrategyThatStillPaysIsReportedAsSuch() {
    assertThat(
            measured.stream()
                .filter(each -> each.profit().pays())
                .map(each -> each.limit().orElseThrow()))
        .containsOnly(
            Limit.UNCHECKED_RESULT,
            Limit.UNPAID_RESULT,
            Limit.REPLICA_MAJORITY,
            Limit.LAZY_ORACLE,
            Limit.SEALED_REQUEST,
            Limit.LESS_PRECISE,
            Limit.MINUTES_OF_RENT);
    assertThat(report.table()).contains("never accepts it: PAYS (see \"unpaid result\"");
    assertThat(report.report().peers().values()).anyMatch(note -> note.startsWith("PAYS"));
  }
}
