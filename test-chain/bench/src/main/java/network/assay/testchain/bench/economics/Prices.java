package network.assay.testchain.bench.economics;

import java.util.stream.Stream;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.service.cli.OptionHeading;
import picocli.CommandLine.Option;

/** The assumptions about one day. Each provider has one GPU. */
@OptionHeading("Prices")
final class Prices {
  @Option(names = "--gpu-cost", description = "Dollars that a GPU costs a day.")
  double gpuCost = 8.16;

  @Option(names = "--gpu-revenue", description = "Dollars that a GPU sells a day.")
  double gpuRevenue = 14;

  @Option(
      names = "--sessions",
      description = "Sessions of a GPU a day, 1 to 128. Each is in every window.")
  int sessions = 8;

  @Option(names = "--windows", description = "Windows of a GPU a day, at least 2.")
  int windows = 24;

  @Option(
      names = "--oracle-cost",
      description = "Dollars that an oracle costs a day, besides whole GPUs.")
  double oracleCost = 2;

  @Option(names = "--rerun-cost", description = "The GPU time of a re-run, relative to serving.")
  double rerunCost = 1;

  @Option(
      names = "--conversation-rerun-cost",
      description = "The same for a whole conversation, whose prefix both read once.")
  double conversationRerunCost = 0.9;

  @Option(names = "--coordinator-cost", description = "Dollars that the coordinator costs a day.")
  double coordinatorCost = 3;

  @Option(names = "--coordinator-cost-per-gpu", description = "Further dollars a day for each GPU.")
  double coordinatorCostPerGpu = 0.1;

  @Option(
      names = "--gas-gwei",
      description = "The price of gas. On a rollup, include the data fee.")
  double gasGwei = 0.006;

  @Option(names = "--coin-price", description = "Dollars for one ETH.")
  double coinPrice = 2_500;

  boolean isValid() {
    return gpuRevenue > 0
        && sessions >= 1
        && sessions <= InferenceWindow.SESSIONS_MAX
        && windows >= 2
        && Stream.of(
                gpuCost,
                gpuRevenue,
                oracleCost,
                rerunCost,
                conversationRerunCost,
                coordinatorCost,
                coordinatorCostPerGpu,
                gasGwei,
                coinPrice)
            .allMatch(price -> price >= 0 && price < 1e9);
  }

  double dollars(long gas) {
    return gas * gasGwei * 1e-9 * coinPrice;
  }
}
