package network.assay.agent.app.inference;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.agent.app.cards.OnDemandSettings;
import network.assay.agent.app.cards.Placement;
import network.assay.agent.app.cards.ServerSettings;
import network.assay.agent.execute.cards.LoadPrice;
import network.assay.contracts.protocol.inference.CacheTerms;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.EngineOptions;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The {@code inference} section of agent.json; {@link InferenceConfig} explains the values. Prices
 * are token base units per million tokens.
 */
public record InferenceSettings(
    List<ModelEntry> models,
    Optional<Long> inputPrice,
    Optional<Long> outputPrice,
    Optional<Long> cachedPrice,
    @DefaultValue("300") int cacheS,
    Optional<Long> cacheTokens,
    @DefaultValue("4") int slots,
    @DefaultValue("0") int threads,
    Optional<Long> windowS,
    @DefaultValue("0") long reserve,
    @DefaultValue("0") int spareOracles,
    @DefaultValue("false") boolean sellDuringOutages,
    @DefaultValue("false") boolean trialBeforeFull,
    Optional<OnDemandSettings> onDemand,
    @DefaultValue("100") int priceMaxPercent) {

  /**
   * A model's name alone, or an object with the name, its own prices and its {@link ChatServing}.
   */
  public record ModelEntry(
      String name,
      Optional<Long> inputPrice,
      Optional<Long> outputPrice,
      Optional<Long> cachedPrice,
      Optional<ChatServing.Vllm> vllm,
      @DefaultValue List<String> gpus,
      Optional<Integer> contextTokens,
      Optional<String> quant,
      @DefaultValue("full") String tier,
      Optional<Integer> gpuCount,
      Optional<ServerSettings> server) {
    @JsonCreator(mode = JsonCreator.Mode.PROPERTIES)
    public ModelEntry {}

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static ModelEntry named(String name) {
      return new ModelEntry(
          name,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          List.of(),
          Optional.empty(),
          Optional.empty(),
          "full",
          Optional.empty(),
          Optional.empty());
    }
  }

  /**
   * Gives each model its prices.
   *
   * @throws IllegalArgumentException where a value is missing or out of range
   */
  public InferenceConfig resolve() {
    LoadPrice.requireCeiling("inference.priceMaxPercent", priceMaxPercent);
    return new InferenceConfig(
        models.stream().map(this::model).toList(),
        new EngineOptions(slots, threads),
        windowS,
        BigInteger.valueOf(reserve),
        spareOracles,
        sellDuringOutages,
        trialBeforeFull);
  }

  private InferenceConfig.Model model(ModelEntry entry) {
    long input = price(entry, "inputPrice", entry.inputPrice().or(() -> inputPrice));
    long output = price(entry, "outputPrice", entry.outputPrice().or(() -> outputPrice));
    if (input == 0 && output == 0) {
      throw new IllegalArgumentException(
          "Both prices of the model " + entry.name() + " are zero. Set at least one above zero.");
    }
    return new InferenceConfig.Model(
        entry.name(),
        new TokenPrices(input, output),
        new ChatServing(
            entry.vllm(),
            Optional.empty(),
            entry.gpus(),
            entry.contextTokens(),
            entry.quant(),
            InferenceTier.ofLabel(entry.tier()).orElse(InferenceTier.NONE)),
        cache(entry, input),
        placement(entry),
        priceMaxPercent);
  }

  /** A model with its own {@code gpus}, or on a server that the agent cannot stop, stays loaded. */
  private Optional<Placement> placement(ModelEntry entry) {
    boolean isOnDemand =
        onDemand.isPresent()
            && entry.gpus().isEmpty()
            && entry.vllm().isPresent() == entry.server().isPresent();
    if (!isOnDemand && (entry.gpuCount().isPresent() || entry.server().isPresent())) {
      throw new IllegalArgumentException(
          "The model %s can have 'gpuCount' or 'server' only with 'inference.onDemand', and without its own 'gpus'. With 'vllm' it needs 'server', and the reverse."
              .formatted(entry.name()));
    }
    if (entry.gpuCount().filter(count -> count < 1).isPresent()
        || (entry.gpuCount().isPresent()
            && entry.server().filter(each -> !each.isChild()).isPresent())) {
      throw new IllegalArgumentException(
          "The 'gpuCount' of the model %s must be at least 1, and cannot stand beside 'server.gpus'."
              .formatted(entry.name()));
    }
    if (entry.server().filter(ServerSettings::isChild).isPresent()
        && !entry.vllm().orElseThrow().url().matches("http://127\\.0\\.0\\.1:\\d{1,5}(/v1)?/?")) {
      throw new IllegalArgumentException(
          "The agent starts the server of %s, so its 'vllm.url' must be http://127.0.0.1:PORT."
              .formatted(entry.name()));
    }
    return Optional.of(new Placement(entry.gpuCount().orElse(1), entry.server()))
        .filter(_ -> isOnDemand);
  }

  /** The common cached price belongs to the common input price, and not to a model's own. */
  private Optional<InferenceConfig.Cache> cache(ModelEntry entry, long input) {
    Optional<Long> price =
        entry.cachedPrice().or(() -> cachedPrice.filter(_ -> entry.inputPrice().isEmpty()));
    if (price.filter(value -> value < 0 || value > input).isPresent()) {
      throw new IllegalArgumentException(
          "The cachedPrice of the model %s must be from 0 to its inputPrice of %d."
              .formatted(entry.name(), input));
    }
    return price.map(
        value -> new InferenceConfig.Cache(new CacheTerms(value, cacheS), cacheTokens));
  }

  private static long price(ModelEntry entry, String key, Optional<Long> price) {
    return price
        .filter(value -> value >= 0)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "The model %s needs inference.%s: zero or more token base units per million tokens."
                    .formatted(entry.name(), key)));
  }
}
