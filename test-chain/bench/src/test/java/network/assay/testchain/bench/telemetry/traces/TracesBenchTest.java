package network.assay.testchain.bench.telemetry.traces;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.PartResults;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.fixtures.PublicData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TracesBenchTest {

  private final Progress progress = new Progress(new PrintWriter(new StringWriter()));
  private final PartResults results = new PartResults();

  @Test
  void atMostOnePerCentOfRealHealthyReadingsIsFlagged() throws IOException {
    Path data = PublicData.assume("data/devices").getParent();

    TracesBench.measure(data, 0, 1, progress, results);

    assertThat(results.goals()).hasSize(5).allMatch(Goal::met);
  }

  @Test
  @Tag("deep")
  void theShippedClassesMeetTheirGoalsOnRealTraces() throws IOException {
    Path data = PublicData.assume("data/devices").getParent();

    TracesBench.measure(data, 10, 1, progress, results);

    assertThat(results.goals()).hasSize(5 + Fault.values().length).allMatch(Goal::met);
  }

  @Test
  void simulatedHonestCardsAreAllActive() {
    ScoringBench.measure(20, progress, results);

    assertThat(results.goals().getFirst().value()).isEqualTo(20);
  }
}
