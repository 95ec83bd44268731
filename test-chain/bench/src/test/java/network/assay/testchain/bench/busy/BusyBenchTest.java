package network.assay.testchain.bench.busy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.Progress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("integration")
@Tag("deep")
class BusyBenchTest {
  /** In so few turns, the sample can be empty, and the restart can cost many of the discounts. */
  private static final Set<String> GOALS_OF_LONG_RUNS =
      Set.of(TurnFigures.DISCOUNTED, Settlement.AUDITED);

  @ParameterizedTest
  @EnumSource(BusyBench.Mode.class)
  @Timeout(1_800)
  void aTeamIsServedThroughARestartAndSlowUploads(
      BusyBench.Mode mode, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws IOException {
    BusyLoad load = new BusyLoad(1, 1, 64, 4, Duration.ofSeconds(10), 10_000, 24);

    Results results =
        new BusyBench(load, mode, new Progress(new PrintWriter(System.out, true, UTF_8)))
            .run(folder);

    assertThat(results.goals())
        .filteredOn(goal -> !GOALS_OF_LONG_RUNS.contains(goal.name()))
        .as("%s; the logs are in %s", results.figures(), folder)
        .isNotEmpty()
        .allMatch(Goal::met);
    assertThat(results.figures().get(TurnFigures.DISCOUNTED_WITHOUT_RESTART))
        .isGreaterThanOrEqualTo(90);
  }
}
