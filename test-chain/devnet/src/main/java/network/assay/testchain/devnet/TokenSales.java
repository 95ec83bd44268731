package network.assay.testchain.devnet;

import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import network.assay.agent.app.AgentNode;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;

/**
 * How a provider of a development network sells by the token.
 *
 * @param model a name, or {@code *} for every listed model
 * @param reserve token base units paid into the reserve
 * @param engines opens the provider's engines; a cheat replaces it
 */
public record TokenSales(
    String model,
    TokenPrices prices,
    EngineOptions engine,
    int windowS,
    long reserve,
    BiFunction<LocalModel, EngineOptions, Engine> engines) {

  /**
   * An honest provider at $0.10 and $0.40 per million tokens. Its engine leaves a core to the other
   * roles, which share the machine.
   */
  public static TokenSales honest() {
    int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    return new TokenSales(
        "*",
        new TokenPrices(100_000, 400_000),
        new EngineOptions(4, threads),
        2,
        0,
        AgentNode::openEngine);
  }

  /**
   * A seller of the chat model that asks more than the honest one, so that only pinned requests
   * reach it.
   */
  public static TokenSales dearer(BiFunction<LocalModel, EngineOptions, Engine> engines) {
    TokenSales honest = honest();
    return new TokenSales(
        HubModels.CHAT,
        new TokenPrices(200_000, 800_000),
        honest.engine,
        honest.windowS,
        0,
        engines);
  }

  /** The same provider with a reserve and longer windows, as on a public network. */
  public TokenSales established(int seconds, long paidIn) {
    return new TokenSales(model, prices, engine, seconds, paidIn, engines);
  }

  Map<String, Object> toConfig() {
    return Map.of(
        "models",
        List.of(model),
        "inputPrice",
        Long.toString(prices.input()),
        "cachedPrice",
        Long.toString(prices.input() / 10),
        "outputPrice",
        Long.toString(prices.output()),
        "slots",
        engine.slots(),
        "threads",
        engine.threads(),
        "windowS",
        windowS,
        "reserve",
        Long.toString(reserve));
  }
}
