package network.assay.testchain.bench.rpc;

import java.io.IOException;
import java.nio.file.Path;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.devnet.DevnetLogging;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench rpc}. */
@Command(
    name = "rpc",
    description = {
      "Measure the RPC calls and the reaction time of idle roles.",
      "A whole network runs on chains with blocks from 100 ms to 12 s, the slowest behind the limits of a free RPC plan. "
          + "It takes about 18 minutes."
    })
public final class RpcBenchCommand extends BenchmarkCommand {

  @Option(
      names = "--blocks",
      defaultValue = "50",
      description =
          "Number of 12 s blocks to measure; 0 for only the faster chains. Some calls recur only every 50 blocks. Default: "
              + "${DEFAULT-VALUE}.")
  private int blocks;

  @Override
  protected BenchReport measure(Path folder) throws IOException {
    if (blocks < 0 || blocks > 7_200) {
      throw usage("--blocks must be from 0 to 7200, but it is " + blocks + ".");
    }
    DevnetLogging.to(folder.resolve("assay.log"));
    return new RpcBench(progress()).run(folder.resolve("network"), blocks);
  }
}
