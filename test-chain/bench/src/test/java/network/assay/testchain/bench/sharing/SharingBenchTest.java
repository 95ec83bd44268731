package network.assay.testchain.bench.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.scheduler.AzureTrace;
import network.assay.testchain.fixtures.PublicData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class SharingBenchTest {
  @Test
  void aShortRunReportsEveryMixBesideItsPeer() {
    Path traces = PublicData.assume(AzureTrace.FOLDER);
    List<AzureTrace.Row> trace = AzureTrace.rows(traces.resolve(SharingBench.TRACE_FILE));

    BenchReport report = new SharingBench(trace, 12, 101).run();

    assertThat(report.machine()).containsEntry("figures", "simulated");
    assertThat(report.peers()).hasSize(Mix.values().length);
    // The models' first turns weigh more in half a day than in a week.
    assertThat(report.goals())
        .hasSize(2 * Mix.values().length)
        .allMatch(goal -> goal.value() > 800);
    assertThat(report.figures().get("thin, fixed prices: refused requests"))
        .isPositive()
        .isLessThan(report.figures().get("thin: requests"));
    assertThat(report.figures().get("moving, fixed prices: longest wait, ms"))
        .isGreaterThan(30_000);
  }

  @Test
  void thePeerIsTheBestOfAllAssignments() {
    FixedAssignments fixed = new FixedAssignments(Demand.DAY_MS);
    fixed.order(new Rental(0, Demand.HOUR_MS));
    fixed.request(new Request(0, 7, 1_000, 1_000, Request.numberedWallet(0), 100));

    assertThat(fixed.all())
        .extracting(FixedAssignments.Assignment::name)
        .hasSize(45)
        .doesNotHaveDuplicates();
    assertThat(fixed.best().name()).isEqualTo("32B-b and rentals");
    assertThat(Tally.sum(fixed.best().cards()).revenue).isEqualTo(Rental.PER_HOUR + 800);

    fixed.order(new Rental(0, 2 * Demand.DAY_MS));

    assertThat(fixed.best().name()).isEqualTo("rentals on both");
    assertThat(Tally.sum(fixed.best().cards()).revenue).isEqualTo(25 * Rental.PER_HOUR);
  }

  @Test
  void aRentalTakesOnlyAGpuOnWhichModelsEarnLess() {
    SharedProvider provider = new SharedProvider(100, Demand.DAY_MS);
    for (long nowMs = 0; nowMs < Demand.HOUR_MS; nowMs += SharedProvider.TICK_MS) {
      provider.advance(nowMs);
      provider.request(new Request(nowMs, 7, 10_000, 100, Request.numberedWallet(0), 100));
    }

    provider.order(new Rental(Demand.HOUR_MS, Demand.HOUR_MS));
    provider.order(new Rental(Demand.HOUR_MS, Demand.HOUR_MS));
    for (long nowMs = Demand.HOUR_MS;
        nowMs < Demand.HOUR_MS + 60_000;
        nowMs += SharedProvider.TICK_MS) {
      provider.advance(nowMs);
    }

    assertThat(Tally.sum(provider.cards()).rentals).isEqualTo(1);
  }
}
