package network.assay.testchain.bench.busy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import network.assay.testchain.bench.busy.standin.WordCheckpoint;
import network.assay.testchain.bench.busy.standin.WordModel;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.DevnetLogging;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench busy}. */
@Command(
    name = "busy",
    description =
        "Sell a checkpoint to teams of coding agents, through a restart and slow uploads.")
public final class BusyBenchCommand extends BenchmarkCommand {
  @Option(
      names = "--minutes",
      paramLabel = "N",
      description = "Duration. Each coding agent sends a turn a minute. Default: ${DEFAULT-VALUE}.")
  private int minutes = 20;

  @Option(
      names = "--teams",
      paramLabel = "N",
      description = "Teams, each with a wallet and a proxy. Default: ${DEFAULT-VALUE}.")
  private int teams = 1;

  @Option(
      names = "--devices",
      paramLabel = "N",
      description = "Devices, each of another provider. Default: one for every two teams.")
  private Optional<Integer> devices = Optional.empty();

  @Option(
      names = "--agents",
      paramLabel = "N",
      description = "Coding agents in each team. Default: ${DEFAULT-VALUE}.")
  private int agents = 64;

  @Option(
      names = "--prompt-tokens",
      paramLabel = "N",
      description = "Size of each conversation's first prompt. Default: ${DEFAULT-VALUE}.")
  private int promptTokens = 100_000;

  @Option(
      names = "--slow-uploads",
      paramLabel = "N",
      description = "Unfinished uploads at a time. Default: ${DEFAULT-VALUE}.")
  private int slowUploads = 24;

  @Option(names = "--sealed", description = "Seal every prompt, for agents in simulated TEEs.")
  private boolean isSealed;

  @Option(
      names = "--hosted",
      description = "Give each coding agent a hosted key, and run no proxy.")
  private boolean isHosted;

  @Override
  protected BenchReport measure(Path folder) throws IOException {
    BusyBench bench = new BusyBench(load(), mode(), progress());
    DevnetLogging.to(folder.resolve("assay.log"));
    // The roles would outlive a benchmark that gets SIGTERM.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroy)));
    Results results = bench.run(folder);
    return new BenchReport(
        "busy",
        BenchReport.machine(Map.of()),
        Map.of("model", WordCheckpoint.NAME),
        results.figures(),
        Map.of("first turns at the engine, without Assay", bench.measureEngineAlone()),
        results.goals());
  }

  @Override
  protected boolean keepsLogs(BenchReport report) {
    return !report.meetsEveryGoal();
  }

  private BusyBench.Mode mode() {
    if (isSealed && isHosted) {
      throw usage("A hosted key cannot seal prompts. Use --sealed or --hosted.");
    }
    if (isHosted) {
      return BusyBench.Mode.HOSTED;
    }
    return isSealed ? BusyBench.Mode.SEALED : BusyBench.Mode.PROXY;
  }

  private BusyLoad load() {
    BusyLoad load =
        new BusyLoad(
            within("--teams", teams, 1, 100),
            within("--devices", devices.orElse(Math.ceilDiv(teams, 2)), 1, 100),
            within("--agents", agents, 1, 1_000),
            within("--minutes", minutes, 2, 1_000),
            Duration.ofMinutes(1),
            within("--prompt-tokens", promptTokens, 1_000, WordModel.CONTEXT_TOKENS),
            within("--slow-uploads", slowUploads, 0, 250));
    if (!load.fitsContext()) {
      throw usage(
          "The conversations would outgrow the context of %,d tokens. Lower --minutes or --prompt-tokens."
              .formatted(WordModel.CONTEXT_TOKENS));
    }
    return load;
  }

  private int within(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw usage("%s must be from %,d to %,d.".formatted(option, min, max));
    }
    return value;
  }
}
