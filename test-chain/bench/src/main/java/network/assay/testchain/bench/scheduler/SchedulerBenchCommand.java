package network.assay.testchain.bench.scheduler;

import java.nio.file.Path;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.fixtures.PublicData;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench scheduler}: measures job placements with GPU constraints in one thread. */
@Command(
    name = "scheduler",
    description = {
      "Measure single-threaded placements per second with GPU constraints on 5,000 and "
          + "100,000 nodes.",
      "Real arrival traces are used if ASSAY_PUBLIC_DATA has them. Figures for other "
          + "schedulers are their published ones."
    })
public final class SchedulerBenchCommand extends BenchmarkCommand {

  @Option(
      names = "--milliseconds",
      defaultValue = "5000",
      description = "Duration of each measurement. Default: ${DEFAULT-VALUE}.")
  private int milliseconds = 5_000;

  @Override
  protected BenchReport measure(Path folder) {
    Path home = AssayHome.find();
    if (AzureTrace.find(home).isEmpty()) {
      err()
          .println(
              "SKIPPED: real arrivals. Only the synthetic mix is measured. "
                  + PublicData.missing(AzureTrace.FOLDER));
    }
    return new SchedulerBench(home, Math.clamp(milliseconds, 100, 60_000)).run();
  }
}
