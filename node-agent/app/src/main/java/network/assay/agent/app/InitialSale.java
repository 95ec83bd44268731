package network.assay.agent.app;

import java.math.BigInteger;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.network.CheckedNetwork;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.models.checkpoint.ServeCommand;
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

  /**
   * What the options add to the configuration.
   *
   * @param section the value of {@code inference}
   */
  record Sale(Map<String, Object> section, BigInteger bond) {}

  /** Checks the options against the chain. Empty without {@code --model}. */
  Optional<Sale> check(Optional<CheckedNetwork> network) {
    if (vllm != null && (models.isEmpty() || !vllm.toString().matches("https?://.+"))) {
      throw new ConfigProblem("--vllm needs --model, and a URL such as http://127.0.0.1:8000.");
    }
    if (models.isEmpty()) {
      return Optional.empty();
    }
    BigInteger input = Amounts.parseDollars(inputPrice);
    BigInteger output = Amounts.parseDollars(outputPrice);
    if (input.add(output).signum() == 0) {
      throw new ConfigProblem("--input-price or --output-price must be above zero.");
    }
    BigInteger cached = cachedPrice.map(Amounts::parseDollars).orElse(input.divide(BigInteger.TEN));
    if (cached.compareTo(input) > 0) {
      throw new ConfigProblem("--cached-price must not be above --input-price.");
    }
    CheckedNetwork checked =
        network.orElseThrow(() -> new ConfigProblem("--model needs --network."));
    Deployment at = checked.description().deployment();
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(checked.rpc(), at.chainId()))) {
      AssayContracts contracts = new AssayContracts(rpc, at);
      List<ListedModel> listed = new ModelCatalog(contracts).listed();
      List<Object> entries = models.stream().distinct().map(name -> entry(name, listed)).toList();
      return Optional.of(
          new Sale(section(entries, input, cached, output), contracts.inference().params().bond()));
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
    return section;
  }

  private Object entry(String name, List<ListedModel> listed) {
    ListedModel model =
        ModelCatalog.resolve(listed, name)
            .orElseThrow(() -> new ConfigProblem(ModelCatalog.whyUnknown(listed, name)));
    if (model.manifest().modelKind().needsOwnEngine() && vllm == null) {
      throw new ConfigProblem(
          "%s is a checkpoint, which needs --vllm URL. Start the server with: %s"
              .formatted(name, ServeCommand.forProvider(model.manifest())));
    }
    return vllm != null && model.manifest().modelKind().isChat()
        ? new TreeMap<>(Map.of("name", name, "vllm", Map.of("url", vllm)))
        : name;
  }
}
