package network.assay.testchain.bench.rpc;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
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
          + "Then a session and a rental start on an idle agent. It takes about 35 minutes."
    })
public final class RpcBenchCommand extends BenchmarkCommand {

  @Option(
      names = "--blocks",
      defaultValue = "50",
      description =
          "Number of 12 s blocks to measure; 0 for only the faster chains. Some calls recur only every 50 blocks. Default: "
              + "${DEFAULT-VALUE}.")
  private int blocks;

  @Option(
      names = "--idle-seconds",
      defaultValue = "600",
      description =
          "Time to count an idle agent's calls at five blocks a second; 0 skips that part. "
              + "Some calls recur only every 600 s. Default: ${DEFAULT-VALUE}.")
  private int idleS;

  @Option(names = "--only-agent", description = "Measure only the idle agent and its start times.")
  private boolean onlyAgent;

  @Override
  protected BenchReport measure(Path folder) throws IOException, InterruptedException {
    if (blocks < 0 || blocks > 7_200) {
      throw usage("--blocks must be from 0 to 7200, but it is " + blocks + ".");
    }
    boolean skipsAgent = idleS == 0 && !onlyAgent;
    if (!skipsAgent && (idleS < 60 || idleS > 86_400)) {
      throw usage("--idle-seconds must be from 60 to 86400, but it is " + idleS + ".");
    }
    DevnetLogging.to(folder.resolve("assay.log"));
    RpcBench bench = new RpcBench(progress());
    if (!onlyAgent) {
      bench.measureRoles(folder.resolve("network"), blocks);
    }
    if (!skipsAgent) {
      bench.measureIdleAgent(folder, Duration.ofSeconds(idleS));
    }
    return bench.report();
  }
}
