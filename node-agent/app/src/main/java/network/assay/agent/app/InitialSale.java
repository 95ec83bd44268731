package network.assay.agent.app;

import java.math.BigInteger;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import network.assay.agent.gpu.GpuDiscovery;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.network.CheckedNetwork;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.checkpoint.ServeCommand;
import network.assay.oracle.models.vllm.Sizing;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code agent init} that put models on sale. */
final class InitialSale {
  @Option(
      names = "--model",
      paramLabel = "NAME",
      description = "Sell this listed model, and stake the market's bond. Can be repeated.")
  private List<String> models = List.of();

  @Option(
      names = "--input-price",
      paramLabel = "DOLLARS",
      defaultValue = "0.10",
      description = "The price of a million input tokens. Default: ${DEFAULT-VALUE}.")
  private String inputPrice = "";

  @Option(
      names = "--output-price",
      paramLabel = "DOLLARS",
      defaultValue = "0.40",
      description = "The price of a million output tokens. Default: ${DEFAULT-VALUE}.")
  private String outputPrice = "";

  @Option(
      names = "--cached-price",
      paramLabel = "DOLLARS",
      description =
          "The price of a million cached input tokens. Default: a tenth of the input price.")
  private Optional<String> cachedPrice = Optional.empty();

  @Option(
      names = "--vllm",
      paramLabel = "URL",
      description =
          "Serve chat models from this vLLM server. Default: llama.cpp, which the agent installs.")
  private @Nullable URI vllm;

  @Option(
      names = "--slots",
      paramLabel = "N",
      description =
          "Simultaneous requests for each model. Default: chosen from the engine and the GPUs.")
  private Optional<Integer> slots = Optional.empty();

  @Option(
      names = "--context",
      paramLabel = "TOKENS",
      description = "The longest context of a chat model. Default: as much as fits.")
  private Optional<Integer> contextTokens = Optional.empty();

  /**
   * What the options add to the configuration.
   *
   * @param section the value of {@code inference}
   * @param sizing by the name that {@code --model} gave
   */
  record Sale(Map<String, Object> section, BigInteger bond, Map<String, Sizing> sizing) {}

  /** Checks the options against the chain. Empty without {@code --model}. */
  Optional<Sale> check(Optional<CheckedNetwork> network, Consumer<String> warnings) {
    InitialSizing sizing = sizing(warnings);
    if (models.isEmpty()) {
      return Optional.empty();
    }
    Prices prices = prices();
    CheckedNetwork checked =
        network.orElseThrow(() -> new ConfigProblem("--model needs --network."));
    Deployment at = checked.description().deployment();
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(checked.rpc(), at.chainId()))) {
      AssayContracts contracts = new AssayContracts(rpc, at);
      List<ListedModel> listed = new ModelCatalog(contracts).listed();
      List<String> names = models.stream().distinct().toList();
      List<Manifest> manifests = names.stream().map(name -> manifest(name, listed)).toList();
      List<Sizing> chosen = sizing.choose(manifests);
      List<Object> entries = new ArrayList<>();
      Map<String, Sizing> byName = new LinkedHashMap<>();
      for (int i = 0; i < names.size(); i++) {
        entries.add(entry(names.get(i), manifests.get(i)));
        byName.put(names.get(i), chosen.get(i));
      }
      Map<String, Object> section =
          section(entries, prices.input(), prices.cached(), prices.output());
      section.put("slots", chosen.getFirst().slots());
      return Optional.of(new Sale(section, contracts.inference().params().bond(), byName));
    }
  }

  private record Prices(BigInteger input, BigInteger cached, BigInteger output) {}

  private Prices prices() {
    BigInteger input = Amounts.parseDollars(inputPrice);
    BigInteger output = Amounts.parseDollars(outputPrice);
    if (input.add(output).signum() == 0) {
      throw new ConfigProblem("--input-price or --output-price must be above zero.");
    }
    BigInteger cached = cachedPrice.map(Amounts::parseDollars).orElse(input.divide(BigInteger.TEN));
    if (cached.compareTo(input) > 0) {
      throw new ConfigProblem("--cached-price must not be above --input-price.");
    }
    return new Prices(input, cached, output);
  }

  private InitialSizing sizing(Consumer<String> warnings) {
    if (vllm != null && (models.isEmpty() || !vllm.toString().matches("https?://.+"))) {
      throw new ConfigProblem("--vllm needs --model, and a URL such as http://127.0.0.1:8000.");
    }
    if (models.isEmpty() && (slots.isPresent() || contextTokens.isPresent())) {
      throw new ConfigProblem("--slots and --context need --model.");
    }
    try {
      Optional<ChatServing.Vllm> server =
          Optional.ofNullable(vllm).map(url -> ChatServing.Vllm.at(url.toString()));
      return new InitialSizing(
          slots, contextTokens, server, () -> GpuDiscovery.open().cards(), warnings);
    } catch (IllegalArgumentException e) {
      throw new ConfigProblem(String.valueOf(e.getMessage()), e);
    }
  }

  static Map<String, Object> section(
      List<Object> entries, BigInteger input, BigInteger cached, BigInteger output) {
    Map<String, Object> section = new TreeMap<>();
    section.put("models", entries);
    section.put("inputPrice", input.toString());
    section.put("cachedPrice", cached.toString());
    section.put("outputPrice", output.toString());
    section.put("spareOracles", 1);
    section.put("sellDuringOutages", true);
    section.put("trialBeforeFull", true);
    return section;
  }

  private Manifest manifest(String name, List<ListedModel> listed) {
    ListedModel model =
        ModelCatalog.resolve(listed, name)
            .orElseThrow(() -> new ConfigProblem(ModelCatalog.whyUnknown(listed, name)));
    if (model.manifest().modelKind().isSealedOnly()) {
      throw new ConfigProblem(name + " is sold only from a TEE. See docs/provide/confidential.md.");
    }
    if (model.manifest().modelKind().needsOwnEngine() && vllm == null) {
      throw new ConfigProblem(
          "%s is a checkpoint, which needs --vllm URL. Start the server with: %s"
              .formatted(name, ServeCommand.forProvider(model.manifest())));
    }
    return model.manifest();
  }

  /** Without {@code --context}, the agent takes the context from its engine at every start. */
  private Object entry(String name, Manifest model) {
    if (!model.modelKind().isChat() || (vllm == null && contextTokens.isEmpty())) {
      return name;
    }
    Map<String, Object> entry = new TreeMap<>(Map.of("name", name));
    contextTokens.ifPresent(tokens -> entry.put("contextTokens", tokens));
    if (vllm != null) {
      entry.put("vllm", Map.of("url", vllm));
    }
    return entry;
  }
}
