package network.assay.testchain.bench.oracle;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench oracle}: measures the verdict throughput of oracle committees. */
@Command(
    name = "oracle",
    description = {
      "Measure the verdict throughput of committees of 4, 13 and 31 nodes on this machine.",
      "This includes consensus, signing and submission. It also measures CPU time per "
          + "verdict and node, latency from the last required observation to the block, and "
          + "throughput with f crashed or faulty nodes."
    })
public final class OracleBenchCommand extends BenchmarkCommand {

  @Option(
      names = "--nodes",
      split = ",",
      defaultValue = "4,13,31",
      description = "Committee sizes, out of 4, 13 and 31. Default: ${DEFAULT-VALUE}.")
  private List<Integer> sizes = List.of(4, 13, 31);

  @Option(
      names = "--percent",
      defaultValue = "100",
      description =
          "Percentage of the usual number of verdicts, from 5 to 100. Default: "
              + "${DEFAULT-VALUE}.")
  private int percent = 100;

  @Override
  protected BenchReport measure(Path folder) throws IOException {
    return new OracleBench(folder, Math.clamp(percent, 5, 100), line -> err().println("  " + line))
        .run(sizes);
  }
}
