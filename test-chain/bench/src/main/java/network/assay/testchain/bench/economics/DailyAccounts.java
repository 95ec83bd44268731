package network.assay.testchain.bench.economics;

import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.protocol.inference.AuditSampling;

/** Derives one day of each role, in dollars. The oracles' part of the network's fee is left out. */
record DailyAccounts(Prices prices, Map<String, Long> gas, int oracles, double rerunCost) {
  private static final InferenceParams PARAMS = InferenceParams.defaults(MarketParams.testnet(), 4);
  private static final long DAY_S = 86_400;
  private static final int GPUS_MAX = 10_000;

  enum Role {
    PROVIDERS,
    ORACLES,
    COORDINATOR
  }

  DailyAccounts(Prices prices, Map<String, Long> gas, int oracles) {
    this(prices, gas, oracles, prices.rerunCost);
  }

  /** The same day if all GPUs serve long conversations. A GPU's time sells for as much. */
  DailyAccounts withConversations() {
    return new DailyAccounts(prices, gas, oracles, prices.conversationRerunCost);
  }

  double income(Role role, int gpus) {
    InferenceParams.Fees fees = PARAMS.feesOrDefaults();
    int bps =
        switch (role) {
          case PROVIDERS -> 10_000 - PARAMS.feeBps() - fees.oracleBps() - fees.coordinatorBps();
          case ORACLES -> fees.oracleBps();
          case COORDINATOR -> fees.coordinatorBps();
        };
    return gpus * prices.gpuRevenue * bps / 10_000;
  }

  double cost(Role role, int gpus) {
    double rerunGpus = gpus * rerunCost * AuditSampling.BASE_RATE_PPM / 1e6;
    double machines =
        switch (role) {
          case PROVIDERS -> gpus * prices.gpuCost;
          case ORACLES ->
              oracles * (prices.oracleCost + Math.ceil(rerunGpus / oracles) * prices.gpuCost);
          case COORDINATOR -> prices.coordinatorCost + gpus * prices.coordinatorCostPerGpu;
        };
    return machines + prices.dollars(gasOf(role, gpus));
  }

  double gasShare(int gpus) {
    return prices.dollars(Stream.of(Role.values()).mapToLong(role -> gasOf(role, gpus)).sum())
        / (gpus * prices.gpuRevenue);
  }

  /** The size from which the role covers its costs at every size up to 10,000 GPUs; else 0. */
  int breakEven(Role role) {
    int lastLoss =
        IntStream.rangeClosed(1, GPUS_MAX)
            .filter(gpus -> income(role, gpus) < cost(role, gpus))
            .max()
            .orElse(0);
    return lastLoss == GPUS_MAX ? 0 : lastLoss + 1;
  }

  /**
   * The daily sales of one GPU in a TEE that cover the oracles' servers and gas. They need no GPU.
   */
  double sealedBreakEven() {
    double cost = oracles * prices.oracleCost + prices.dollars(gasOf(Role.ORACLES, 1));
    return cost * 10_000 / PARAMS.feesOrDefaults().oracleBps();
  }

  private long gasOf(Role role, int gpus) {
    return switch (role) {
      case PROVIDERS ->
          gpus
              * (of("commit_first")
                  + (prices.windows - 2) * of("commit")
                  + of("commit_last")
                  + prices.windows * of("release"));
      case ORACLES ->
          of("clear") * gpus * prices.windows + DAY_S / PARAMS.voteS() * of("payOracles");
      case COORDINATOR -> (of("open") + of("settle")) * gpus * prices.sessions;
    };
  }

  private long of(String transaction) {
    return Objects.requireNonNull(gas.get(transaction), transaction);
  }
}
