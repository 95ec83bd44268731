package network.assay.coordinator.client.cli.models;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CatalogCalls;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.GasEstimator;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.OwnTransaction;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.cli.options.RpcOptions;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.catalog.ModelRegistration;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.SealedServing;
import network.assay.oracle.models.listing.CheckpointListing;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code assay models add}: imports a model and lists it on chain. */
@Command(
    name = "add",
    mixinStandardHelpOptions = true,
    description = {
      "Download, convert and calibrate a model, and register it on chain.",
      "Pays the registry's deposit and the gas from your wallet. Safe to repeat."
    })
final class ModelAddCommand implements Callable<Integer> {
  private static final long DEVELOPMENT_CHAIN_ID = 31_337;

  /**
   * The transactions cannot be estimated before the model is converted. The deposit, the registry's
   * entry and a manifest of a few kilobytes cost about as much as this many new storage slots.
   */
  private static final long REGISTRATION_SLOTS = 75;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private RpcOptions endpoint = new RpcOptions();

  @Parameters(paramLabel = "SOURCE", description = "HUB_ID[@REVISION], a folder or a GGUF file.")
  private String source = "";

  @Option(
      names = "--quant",
      paramLabel = "TYPE",
      description =
          "List only this quantization, such as Q8_0. Default for chat models: the original weights, which any engine can serve.")
  private @Nullable String quant;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "A name without a slash. Default: the hub id, or the name of the file or folder.")
  private @Nullable String name;

  @Option(
      names = "--checkpoint",
      description =
          "List a chat model unconverted, for vLLM, with its own tools, reasoning and images. Default: only if it cannot be converted.")
  private boolean asCheckpoint;

  @Option(
      names = "--calibration",
      paramLabel = "FILE",
      description =
          "List a checkpoint with this report of 'models calibrate'. Needs neither its weights nor Python.")
  private Optional<Path> calibration = Optional.empty();

  @Option(
      names = "--surcharge",
      paramLabel = "PERCENT",
      description =
          "Add up to 100 percent to each unsealed answer's price, for the oracles' audits. 'models calibrate' suggests a figure. Default: none.")
  private int surchargePercent;

  @Mixin private SealedOptions sealed = new SealedOptions();
  @Mixin private CheckpointOptions checkpoint = new CheckpointOptions();

  @Override
  public Integer call() {
    requireConsistentOptions();
    String chosen = ModelImport.name(source, Optional.ofNullable(name));
    Deployment at = options.addressBook();
    if (at.find(CatalogCalls.CONTRACT).isEmpty()) {
      throw new ConsumerException(
          "NO_CATALOG", "This deployment has no ModelCatalog, so it cannot list new models.");
    }
    OwnTransaction wallet = options.registrar(endpoint.rpc(options));
    return wallet.withSender(
        (rpc, sender) -> add(chosen, rpc, new AssayContracts(rpc, at), sender));
  }

  private void requireConsistentOptions() {
    if (quant != null && (asCheckpoint || calibration.isPresent() || checkpoint.isGiven())) {
      throw new ParameterException(
          spec.commandLine(),
          "A checkpoint is not converted, so it takes no --quant. List the publisher's quantised repository instead.");
    }
    if (sealed.isSealedOnly()
        && (quant != null || calibration.isPresent() || checkpoint.calibrates())) {
      throw new ParameterException(
          spec.commandLine(),
          "--sealed-only neither converts nor calibrates. Leave out --quant, --calibration, --context, --control, --also and --vllm-flags.");
    }
    Optional<String> problem = sealed.problem(checkpoint.listing()).or(this::surchargeProblem);
    if (problem.isPresent()) {
      throw new ParameterException(spec.commandLine(), problem.get());
    }
  }

  private Optional<String> surchargeProblem() {
    if (surchargePercent < 0 || surchargePercent > Surcharge.PERCENT_MAX) {
      return Optional.of("--surcharge must be 0 to " + Surcharge.PERCENT_MAX + " percent.");
    }
    return Optional.of("No oracle re-runs a sealed-only model, so it takes no --surcharge.")
        .filter(_ -> surchargePercent > 0 && sealed.isSealedOnly());
  }

  private int add(
      String chosen, RpcEndpoints rpc, AssayContracts contracts, TransactionSender sender) {
    Consumer<String> progress = Output.progress(spec);
    ModelRegistration registration = new ModelRegistration(contracts, sender);
    ModelCatalog catalog = new ModelCatalog(contracts);
    // A model of this name may be the same one, which is then listed or paid for already.
    if (!registration.isRegistered(chosen)) {
      requireGas(rpc, registration);
      registration.requireDeposit();
    }
    Manifest manifest = manifest(chosen, progress).withSurcharge(new Surcharge(surchargePercent));
    boolean added = catalog.find(ManifestJson.id(manifest).hex()).isEmpty();
    if (added) {
      requireGas(rpc, registration);
      sender.start();
    }
    ListedModel model =
        added
            ? registration.register(manifest, progress)
            : catalog.find(ManifestJson.id(manifest).hex()).orElseThrow();
    report(model, added, catalog.find(chosen));
    return 0;
  }

  private Manifest manifest(String chosen, Consumer<String> progress) {
    ModelStore store = ModelStore.defaults();
    if (sealed.isSealedOnly()) {
      return sealed.manifest(source, checkpoint.listing(), progress).named(chosen);
    }
    if (calibration.isPresent()) {
      if (!checkpoint.listing().flags().isEmpty()) {
        throw new ParameterException(
            spec.commandLine(),
            "With --calibration, the report decides what is listed. Give --text-only and --control to \"models calibrate\".");
      }
      return store
          .checkpoints()
          .adopt(source, CheckpointListing.Report.read(calibration.get()), progress)
          .named(chosen);
    }
    if (asCheckpoint || checkpoint.isGiven()) {
      return store
          .checkpoints()
          .calibrate(source, checkpoint.listing(), progress)
          .manifest()
          .named(chosen);
    }
    return quant == null
        ? new ModelImport(store)
            .runOrCalibrate(source, Optional.of(chosen), checkpoint.listing(), progress)
        : new ModelImport(store)
            .run(source, Optional.of(quant), Optional.of(chosen), progress)
            .manifest();
  }

  /**
   * On a development chain, asks the coordinator's faucet first if gas or the deposit is missing.
   */
  private void requireGas(RpcEndpoints rpc, ModelRegistration registration) {
    Address wallet = options.wallet().address();
    GasEstimator estimator = new GasEstimator(rpc, wallet);
    long gas = estimator.transferGas() + REGISTRATION_SLOTS * estimator.slotGas();
    if (rpc.chainId() == DEVELOPMENT_CHAIN_ID
        && !(OwnTransaction.canPay(rpc, wallet, gas) && registration.hasDeposit())) {
      try (CoordinatorApi api = new CoordinatorApi(options.coordinator())) {
        JsonNode _ =
            api.post(
                "/v1/faucet", CoordinatorApi.JSON.createObjectNode().put("address", wallet.hex()));
        Output.progress(spec).accept("Received test funds from the faucet");
      } catch (ConsumerException e) {
        Output.progress(spec).accept("The faucet is not available: " + e.getMessage());
      }
    }
    if (!OwnTransaction.canPay(rpc, wallet, gas)) {
      throw new ConsumerException(
          "NO_GAS",
          "The wallet %s cannot pay for about %,d gas on chain %d. Fund it and run the command again."
              .formatted(wallet, gas, rpc.chainId()));
    }
  }

  private static String choices(Manifest manifest) {
    return manifest.surcharge().isNone()
        ? SealedServing.describe(manifest).map(text -> ", " + text).orElse("")
        : ", a surcharge of " + manifest.surcharge().percent() + " %";
  }

  private void report(ListedModel model, boolean added, Optional<ListedModel> ownerOfName) {
    Manifest manifest = model.manifest();
    boolean ownsName = ownerOfName.filter(owner -> owner.id().equals(model.id())).isPresent();
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("model", model.id().hex());
    out.put("name", manifest.name());
    out.put("precision", manifest.precision());
    out.put("registrar", model.registrar().hex());
    out.put("added", added);
    out.put("ownsName", ownsName);
    out.put("manifest", CoordinatorApi.JSON.readTree(ManifestJson.write(manifest)));
    String text =
        "%s %s (%s, %s, %d tokens of context%s)%n  %s"
            .formatted(
                added ? "Listed" : "Already listed:",
                manifest.name(),
                manifest.kind(),
                manifest.precision(),
                manifest.contextTokens(),
                choices(manifest),
                model.id().hex());
    String note =
        ownerOfName
            .map(owner ->
                "%nThe name refers to another model, %s. Use this one by its id."
                    .formatted(owner.id().hex()))
            .orElse("\nUse it by its id. A checkpoint gets its name when the governor lists it.");
    Output.print(spec, options.json(), out, ownsName ? text : text + note);
  }
}
