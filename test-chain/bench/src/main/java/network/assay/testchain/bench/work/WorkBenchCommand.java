package network.assay.testchain.bench.work;

import java.nio.file.Path;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench work}: measures the cost of proofs and checks, and the checks' accuracy. */
@Command(
    name = "work",
    description = {
      "Measure the cost of GPU challenges and the accuracy of embedding checks.",
      "It reports the single-threaded CPU time and memory to verify three rounds of 128"
          + " rows at n = 4,096, 8,192 and 16,384, including operand generation. It also "
          + "reports each available engine's time to prove a round, and the false rejection "
          + "and acceptance rates for embeddings."
    })
public final class WorkBenchCommand extends BenchmarkCommand {

  @Option(
      names = "--repeats",
      defaultValue = "5",
      description =
          "Repetitions of each measurement. The median is used. Default: ${DEFAULT-VALUE}.")
  private int repeats = 5;

  @Option(
      names = "--texts",
      defaultValue = "2000",
      description =
          "Number of texts whose embeddings are checked, at about 15 per second. 0 skips "
              + "this part. Default: ${DEFAULT-VALUE}.")
  private int texts = 2_000;

  @Override
  protected BenchReport measure(Path folder) {
    return new WorkBench(
            Math.clamp(repeats, 1, 1_000),
            Math.clamp(texts, 0, 1_000_000),
            line -> err().println("  " + line))
        .run();
  }
}
