package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.agent.app.cards.Placement;
import network.assay.agent.execute.cards.LoadPrice;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.inference.CacheTerms;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.EngineOptions;

/**
 * What an agent sells in the inference market.
 *
 * @param models an entry that names a model takes precedence over {@code *}
 * @param engine applies to each model
 * @param windowS how long responses are collected before they are claimed together
 * @param reserve token base units that are paid into the reserve once, after joining
 * @param spareOracles how many oracles beyond 2f+1 must have a model before it is sold. With one, a
 *     false failure and f faulty votes bring no penalty.
 * @param sellDuringOutages whether up to f oracles that are down count as spares
 * @param trialBeforeFull whether a new or changed engine of a checkpoint must pass a trial before
 *     it sells at {@code full}
 */
public record InferenceConfig(
    List<Model> models,
    EngineOptions engine,
    Optional<Long> windowS,
    BigInteger reserve,
    int spareOracles,
    boolean sellDuringOutages,
    boolean trialBeforeFull) {
  private static final int SLOTS_MAX = 1024;
  private static final long WINDOW_MAX_S = 3_600;
  private static final long CACHE_MAX_S = 86_400;

  /**
   * A model to sell.
   *
   * @param name a hub id, a model id, or {@code *} for every listed model
   * @param cache empty if all input costs the full price
   * @param placement present if it is loaded on demand, should it be a chat model
   * @param priceMaxPercent how far load may raise the prices
   */
  public record Model(
      String name,
      TokenPrices prices,
      ChatServing chat,
      Optional<Cache> cache,
      Optional<Placement> placement,
      int priceMaxPercent) {
    public Model(String name, TokenPrices prices, ChatServing chat, Optional<Cache> cache) {
      this(name, prices, chat, cache, Optional.empty(), LoadPrice.FLOOR_PERCENT);
    }

    public Model(String name, TokenPrices prices, ChatServing chat) {
      this(name, prices, chat, Optional.empty());
    }

    public Model(String name, TokenPrices prices) {
      this(name, prices, ChatServing.DEFAULT);
    }
  }

  /**
   * The discount for a chat model's cached input.
   *
   * @param tokens that each consumer can have cached; empty for the context of every slot
   */
  public record Cache(CacheTerms terms, Optional<Long> tokens) {
    public Cache {
      requireRange("cacheS", terms.lifetimeS(), 1, CACHE_MAX_S);
      tokens.ifPresent(count -> requireRange("cacheTokens", count, 1, Integer.MAX_VALUE));
    }
  }

  public InferenceConfig {
    models = List.copyOf(models);
    if (models.isEmpty()) {
      throw new IllegalArgumentException(
          "inference.models is empty. Name a model, or \"*\" for every listed model.");
    }
    requireRange("slots", engine.slots(), 1, SLOTS_MAX);
    requireRange("threads", engine.threads(), 0, Short.MAX_VALUE);
    windowS.ifPresent(seconds -> requireRange("windowS", seconds, 1, WINDOW_MAX_S));
    requireRange("spareOracles", spareOracles, 0, Committee.SIZE_MAX);
    if (reserve.signum() < 0) {
      throw new IllegalArgumentException("inference.reserve must not be negative.");
    }
  }

  /** On a market that clears, neither refunds nor requested audits wait for a window. */
  long windowS(InferenceParams market) {
    return windowS.orElse(market.clears() ? Math.min(WINDOW_MAX_S, market.holdS()) : 60);
  }

  private static void requireRange(String key, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "inference.%s must be from %d to %d, but it is %d.".formatted(key, min, max, value));
    }
  }
}
