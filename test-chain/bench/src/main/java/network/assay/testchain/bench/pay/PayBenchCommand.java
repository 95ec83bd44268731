package network.assay.testchain.bench.pay;

import java.nio.file.Path;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench pay}: measures the overhead of paying for each request. */
@Command(
    name = "pay",
    description = {
      "Measure the overhead of paying for each request, with real services and a model "
          + "that responds at once.",
      "It reports added latency, requests per second, transactions, and the charges "
          + "when clients retry, reorder or disconnect."
    })
public final class PayBenchCommand extends BenchmarkCommand {

  @Option(
      names = "--payments",
      defaultValue = "10000",
      description =
          "Number of payments in the test with misbehaving clients. Default: ${DEFAULT-VALUE}.")
  private int payments = 10_000;

  @Override
  protected BenchReport measure(Path folder) throws Exception {
    return new PayBench(folder, payments, err()).run();
  }
}
