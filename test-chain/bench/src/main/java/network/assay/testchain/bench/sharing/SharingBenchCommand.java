package network.assay.testchain.bench.sharing;

import java.nio.file.Path;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.bench.scheduler.AzureTrace;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.DevnetException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench sharing}. */
@Command(
    name = "sharing",
    description = {
      "Simulate what two GPUs earn when models on demand and rentals share them.",
      "The peer is the best fixed assignment. It needs the trace in data/azure-llm under ASSAY_PUBLIC_DATA."
    })
public final class SharingBenchCommand extends BenchmarkCommand {
  private static final int HOURS_MAX = 31 * 24;

  @Option(
      names = "--hours",
      paramLabel = "N",
      defaultValue = "168",
      description = "Simulated hours. Default: ${DEFAULT-VALUE}.")
  private int hours;

  @Option(
      names = "--seed",
      defaultValue = "1",
      description = "Seed for the demand. Default: ${DEFAULT-VALUE}.")
  private long seed;

  @Override
  protected BenchReport measure(Path folder) {
    if (hours < 1 || hours > HOURS_MAX) {
      throw usage("--hours must be from 1 to " + HOURS_MAX + ".");
    }
    Path traces =
        AzureTrace.find(AssayHome.find())
            .orElseThrow(() ->
                new DevnetException(
                    "This benchmark needs Azure's trace "
                        + SharingBench.TRACE_FILE
                        + " in data/azure-llm under ASSAY_PUBLIC_DATA."));
    return new SharingBench(AzureTrace.rows(traces.resolve(SharingBench.TRACE_FILE)), hours, seed)
        .run();
  }

  @Override
  protected String text(BenchReport report) {
    return "All figures are simulated: %d hours, seed %d.%n%s"
        .formatted(hours, seed, report.toText());
  }
}
