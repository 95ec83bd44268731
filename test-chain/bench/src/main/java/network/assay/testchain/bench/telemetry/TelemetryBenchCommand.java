package network.assay.testchain.bench.telemetry;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.bench.report.PartResults;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.bench.telemetry.agreement.AgreementBench;
import network.assay.testchain.bench.telemetry.intake.IntakeBench;
import network.assay.testchain.bench.telemetry.measured.DaySimulation;
import network.assay.testchain.bench.telemetry.measured.LinkLab;
import network.assay.testchain.bench.telemetry.recompute.RecomputeBench;
import network.assay.testchain.bench.telemetry.traces.ScoringBench;
import network.assay.testchain.bench.telemetry.traces.TracesBench;
import network.assay.testchain.devnet.DevnetLogging;
import network.assay.testchain.fixtures.PublicData;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench telemetry}. */
@Command(
    name = "telemetry",
    description = "Measure device telemetry, from the intake of readings to the hourly report.")
public final class TelemetryBenchCommand extends BenchmarkCommand {
  enum Part {
    GAS,
    TRACES,
    SCORING,
    AGREEMENT,
    INTAKE,
    RECOMPUTE,
    WITNESSED,
  }

  @Option(
      names = "--part",
      split = ",",
      paramLabel = "PART",
      description = "Measure only these parts: ${COMPLETION-CANDIDATES}.")
  private Set<Part> parts = EnumSet.allOf(Part.class);

  @Option(
      names = "--quick",
      description = "Use small sizes, which take seconds, and no throttled links.")
  private boolean quick;

  @Option(
      names = "--seed",
      defaultValue = "1",
      description = "Seed of the simulations. Default: ${DEFAULT-VALUE}.")
  private long seed = 1;

  @Option(
      names = "--traces",
      paramLabel = "FOLDER",
      description =
          "Real traces, in subfolders named after their class. Default: data under "
              + "ASSAY_PUBLIC_DATA.")
  private Optional<Path> traces = Optional.empty();

  private final Map<String, String> peers = new LinkedHashMap<>();

  @Override
  protected BenchReport measure(Path folder) throws Exception {
    DevnetLogging.to(folder.resolve("assay.log"));
    PartResults results = new PartResults();
    for (Part part : parts) {
      Path own = Files.createDirectory(folder.resolve(part.name().toLowerCase(Locale.ROOT)));
      measure(part, own, results);
    }
    Map<String, String> settings = Map.of("sizes", quick ? "quick" : "full", "seed", "" + seed);
    return new BenchReport(
        "telemetry",
        BenchReport.machine(settings),
        Map.of(),
        results.figures(),
        peers,
        results.goals());
  }

  private void measure(Part part, Path folder, PartResults results) throws Exception {
    switch (part) {
      case GAS -> ReportGasBench.measure(folder, results);
      case TRACES -> TracesBench.measure(traceFolder(), quick ? 3 : 25, seed, progress(), results);
      case SCORING -> ScoringBench.measure(quick ? 200 : 10_000, progress(), results);
      case AGREEMENT -> AgreementBench.measure(quick ? 20 : 1_000, seed, progress(), results);
      case INTAKE -> IntakeBench.measure(quick, folder, progress(), results);
      case WITNESSED -> measureWitnessed(folder, results);
      case RECOMPUTE ->
          RecomputeBench.measure(quick ? 130 : 1_000, seed, folder, progress(), results);
    }
  }

  private void measureWitnessed(Path folder, PartResults results)
      throws IOException, InterruptedException {
    DaySimulation.measure(quick ? 20 : 1_000, seed, progress(), results);
    if (!quick) {
      Results links = LinkLab.measure(folder);
      links.figures().forEach(results::figure);
      links.goals().forEach(results::goal);
      peers.putAll(links.peers());
    }
  }

  private Path traceFolder() {
    Path home = Path.of(System.getProperty("assay.home", "."));
    return traces.or(() -> PublicData.find(home, "data")).orElse(home.resolve("../shared/data"));
  }
}
