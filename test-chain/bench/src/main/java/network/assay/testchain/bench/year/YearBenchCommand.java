package network.assay.testchain.bench.year;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import network.assay.testchain.bench.busy.standin.WordCheckpoint;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.DevnetLogging;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench year}. */
@Command(
    name = "year",
    description = {
      "Measure the RPC calls and CPU time of a year-old network with 1,000 devices.",
      "Real roles run with stand-in devices, and an endpoint inserts a year of Base's empty blocks. Each figure is also measured at a tenth of the size."
    })
public final class YearBenchCommand extends BenchmarkCommand {
  /**
   * In the order in which they run. Idle roles must have no session yet, and the pages' history
   * stays.
   */
  enum Part {
    IDLE,
    RECEIPTS,
    BALANCE,
    ACCOUNT,
    FLEET,
    OPENING,
    PAGES
  }

  @Option(
      names = "--part",
      split = ",",
      paramLabel = "PART",
      description = "Measure only these parts: ${COMPLETION-CANDIDATES}. Default: all.")
  private Set<Part> parts = EnumSet.allOf(Part.class);

  @Option(
      names = "--scale",
      paramLabel = "PERCENT",
      description =
          "Share of the full size, from 1 to 100. The goals stay the same. Default: ${DEFAULT-VALUE}.")
  private int percent = 100;

  @Option(
      names = "--window-seconds",
      paramLabel = "N",
      description = "Time over which calls and CPU time are counted. Default: ${DEFAULT-VALUE}.")
  private int windowS = 60;

  @Override
  protected BenchReport measure(Path folder) throws IOException {
    if (percent < 1 || percent > 100) {
      throw usage("--scale must be from 1 to 100, but it is " + percent + ".");
    }
    // After an hour, the agent would commit the window of the pending receipts.
    if (windowS < 10 || windowS > 300) {
      throw usage("--window-seconds must be from 10 to 300, but it is " + windowS + ".");
    }
    DevnetLogging.to(folder.resolve("assay.log"));
    // The roles would outlive a benchmark that gets SIGTERM.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroy)));
    int panelNodes = parts.contains(Part.IDLE) ? IdleRoles.PANEL_NODES : 0;
    Rows rows = new Rows(percent, Results.empty(), progress());
    try (YearNetwork network =
        new YearNetwork(folder, panelNodes, Duration.ofSeconds(windowS), rows.progress())) {
      network.start();
      measureParts(network, rows);
    }
    return new BenchReport(
        "year",
        BenchReport.machine(Map.of("scale", percent + " %", "window", windowS + " s")),
        Map.of("model", WordCheckpoint.NAME),
        rows.results().figures(),
        rows.results().peers(),
        rows.results().goals());
  }

  private void measureParts(YearNetwork network, Rows rows) throws IOException {
    if (parts.contains(Part.IDLE)) {
      new IdleRoles(network, rows).measure();
    }
    network.miner().every(Miner.SLOW);
    if (parts.contains(Part.RECEIPTS)) {
      new PendingReceipts(network, rows).measure();
    }
    if (parts.contains(Part.BALANCE) || parts.contains(Part.ACCOUNT)) {
      new OldBalances(network, rows).measure(parts);
    }
    if (parts.contains(Part.FLEET)) {
      new FleetCalls(network, rows).measure();
    }
    if (parts.contains(Part.OPENING)) {
      new SimultaneousSessions(network, rows).measure();
    }
    if (parts.contains(Part.PAGES)) {
      new AuditedPages(network, rows).measure();
    }
  }

  @Override
  protected boolean keepsLogs(BenchReport report) {
    return !report.meetsEveryGoal();
  }
}
