package network.assay.coordinator.client.cli.models;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ModelNames;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.holdings.RemoteIndex;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.support.PrintableText;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.KnownModels;
import network.assay.coordinator.client.OwnTransaction;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.cli.options.RpcOptions;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.catalog.ModelRegistration;
import network.assay.oracle.inference.catalog.StoredEntries;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.AuditMethod;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.SealedServing;
import network.assay.oracle.models.checkpoint.ServeCommand;
import network.assay.oracle.models.listing.ListingOptions;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.verify.work.Band;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay models …}: commands for the models in the on-chain registry. */
@Command(
    name = "models",
    mixinStandardHelpOptions = true,
    description = "Add, list and download the models that are registered on chain.",
    subcommands = {
      ModelAddCommand.class,
      ModelCalibrateCommand.class,
      ModelReferenceCommand.class,
      ModelRenderCommand.class
    })
public final class ModelCommands implements Runnable {
  private static final String OWNS_NAME = "ownsName";
  private static final List<String> COLUMNS =
      List.of(
          "model",
          "name",
          "precision",
          "bandPpb",
          "margin",
          "version",
          "registrar",
          "state",
          "kind",
          "contextTokens",
          Manifest.SURCHARGE_PERCENT,
          "sealedServing",
          "source");

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(),
        "Choose a command: models add, calibrate, ls, prepare, pull, register or render.");
  }

  @Command(
      name = "ls",
      mixinStandardHelpOptions = true,
      description = "List the registered models, with the bond of each third-party entry.")
  int ls(
      @Mixin ClientOptions options,
      @Mixin RpcOptions endpoint,
      @Option(
              names = "--all-events",
              description =
                  "Search the whole chain without the coordinator's index, even if that takes hours.")
          boolean allEvents) {
    Deployment at = options.addressBook();
    List<Map<String, Object>> out = new ArrayList<>();
    try (RpcEndpoints endpoints =
        RpcEndpoints.open(RpcConfig.of(endpoint.rpc(options), at.chainId()))) {
      AssayContracts contracts = new AssayContracts(endpoints, at);
      ModelCatalog catalog = new ModelCatalog(contracts);
      List<ListedModel> published = catalog.published();
      List<ListedModel> listed = catalog.listed();
      Address governor = contracts.models().governor();
      for (ModelCalls.Entry entry :
          allEvents ? contracts.models().all() : entries(contracts, options)) {
        Map<String, Object> members = members(entry, entry.registrar().equals(governor));
        published.stream()
            .filter(model -> model.id().equals(entry.id()))
            .findFirst()
            .ifPresent(model -> describe(model, listed, members));
        out.add(members);
      }
    }
    List<String> lines = new ArrayList<>(table(out));
    if (out.stream().anyMatch(ModelCommands::isShadowed)) {
      lines.add(
          "* Use this model by its id. A name means the network's entry, or else the oldest listed one that is no checkpoint.");
    }
    Output.print(
        spec, options.json(), out, out.isEmpty() ? "no models yet" : String.join("\n", lines));
    return 0;
  }

  private static void describe(
      ListedModel model, List<ListedModel> listed, Map<String, Object> out) {
    Manifest manifest = model.manifest();
    Manifest.Source source = manifest.source();
    out.put("name", manifest.name());
    out.put("kind", manifest.kind());
    if (!AuditMethod.of(manifest).checksPrecision()) {
      out.put("precisionChecked", false);
    }
    Optional.ofNullable(manifest.calibration().get(Manifest.RULES_OUT))
        .ifPresent(text -> out.put(Manifest.RULES_OUT, text));
    out.put("contextTokens", manifest.contextTokens());
    if (!manifest.surcharge().isNone()) {
      out.put(Manifest.SURCHARGE_PERCENT, manifest.surcharge().percent());
    }
    SealedServing.describe(manifest).ifPresent(text -> out.put("sealedServing", text));
    out.put(
        "source",
        source.repository().isEmpty() ? "local" : source.repository() + "@" + source.revision());
    out.put(
        OWNS_NAME,
        ModelCatalog.resolve(listed, manifest.name())
            .filter(owner -> owner.id().equals(model.id()))
            .isPresent());
  }

  private static boolean isShadowed(Map<String, Object> members) {
    return Boolean.FALSE.equals(members.get(OWNS_NAME)) && "LISTED".equals(members.get("state"));
  }

  /** Formats the models as an aligned table with headings, omitting columns that have no value. */
  static List<String> table(List<Map<String, Object>> models) {
    List<StringBuilder> lines =
        Stream.generate(StringBuilder::new).limit(models.size() + 1L).toList();
    for (String column : COLUMNS) {
      if (models.stream().anyMatch(model -> model.containsKey(column))) {
        List<String> cells = new ArrayList<>();
        cells.add(column.replaceAll("([A-Z])", " $1").toUpperCase(Locale.ROOT));
        // Any account can register a model, so replace control characters in its text.
        models.forEach(
            model -> cells.add(PrintableText.of(model.getOrDefault(column, "-").toString(), "?")));
        int width = cells.stream().mapToInt(String::length).max().orElseThrow();
        for (int i = 0; i < cells.size(); i++) {
          lines.get(i).append(cells.get(i)).repeat(' ', width + 2 - cells.get(i).length());
        }
      }
    }
    return IntStream.range(0, lines.size())
        .mapToObj(i -> (lines.get(i) + (i > 0 && isShadowed(models.get(i - 1)) ? "*" : "")).strip())
        .toList();
  }

  /**
   * Returns all registry entries from the event logs. If the logs cannot be searched, returns only
   * the usable entries, which are read from the contract's state.
   */
  private List<ModelCalls.Entry> entries(AssayContracts contracts, ClientOptions options) {
    Chain chain = new Chain(contracts.rpc(), contracts.deployment(), options.namedCoordinator());
    ModelCalls registry = contracts.models();
    Optional<List<ModelCalls.Entry>> all =
        chain
            .coordinator()
            .flatMap(url -> new RemoteIndex(chain, url, Output.progress(spec)).registrations())
            .map(indexed -> registry.allIfAffordable(indexed.logs(), indexed.throughBlock() + 1))
            .orElseGet(registry::allIfAffordable);
    if (all.isPresent()) {
      return all.get();
    }
    Output.progress(spec)
        .accept(
            "The RPC endpoint's log range is too narrow to search the registry. Every model and"
                + " program that nodes can run is shown. Add --all-events for entries without a manifest.");
    return StoredEntries.read(contracts, List.copyOf(ModelNames.all()));
  }

  private static Map<String, Object> members(ModelCalls.Entry entry, boolean isOfNetwork) {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("model", entry.id().hex());
    out.put("name", KnownModels.name(entry.id()).orElse("-"));
    out.put("precision", entry.terms().profile());
    out.put("bandPpb", entry.terms().bandPpb());
    out.put("margin", entry.terms().margin());
    out.put("version", entry.version());
    out.put("registrar", isOfNetwork ? "network" : entry.registrar().hex());
    out.put("state", entry.revoked() ? "REVOKED" : "LISTED");
    return out;
  }

  @Command(
      name = "pull",
      mixinStandardHelpOptions = true,
      description = "Put a listed model into this machine's store, checking every hash.")
  int pull(
      @Mixin ClientOptions options,
      @Mixin RpcOptions endpoint,
      @Parameters(paramLabel = "NAME", description = "The model's name or id.") String name,
      @Option(
              names = "--from",
              paramLabel = "PATH",
              description =
                  "Local copy of the model's source or converted files. Default: download from the hub.")
          Optional<Path> from) {
    ListedModel model = listed(options, endpoint, name);
    ModelStore store = ModelStore.defaults();
    if (model.manifest().modelKind().isUsedAsPublished()
        && model.manifest().source().repository().isEmpty()) {
      String folder =
          store.pullCheckpoint(model.manifest(), from, Output.progress(spec)).toString();
      Output.print(
          spec,
          options.json(),
          new TreeMap<>(
              Map.of("model", model.id().hex(), "name", model.manifest().name(), "folder", folder)),
          "The checkpoint is in %s%nServe it with: %s"
              .formatted(folder, ServeCommand.forProvider(model.manifest(), Path.of(folder))));
      return 0;
    }
    LocalModel local =
        from.isPresent() && !model.manifest().modelKind().isUsedAsPublished()
            ? store.loadFrom(model.manifest(), from.get(), Output.progress(spec))
            : store.load(model.manifest(), Output.progress(spec));
    Map<String, String> files = new TreeMap<>();
    local.paths().forEach((role, path) -> files.put(role, path.toString()));
    Output.print(
        spec,
        options.json(),
        new TreeMap<>(
            Map.of("model", model.id().hex(), "name", model.manifest().name(), "files", files)),
        model.manifest().modelKind().needsOwnEngine()
            ? "vLLM downloads a checkpoint's weights itself: "
                + ServeCommand.forProvider(model.manifest())
            : model.manifest().name() + " is ready: " + local.path(Manifest.WEIGHTS));
    return 0;
  }

  @Command(
      name = "prepare",
      mixinStandardHelpOptions = true,
      description = "Download, convert and calibrate a model without listing it. Needs no chain.")
  void prepare(
      @Parameters(
              paramLabel = "SOURCE",
              description = "HUB_ID[@REVISION], a folder or a GGUF file.")
          String source,
      @Option(names = "--json", description = "Print the result as JSON.") boolean json) {
    Manifest manifest =
        new ModelImport(ModelStore.defaults())
            .runOrCalibrate(
                source, Optional.empty(), ListingOptions.defaults(), Output.progress(spec));
    ModelCalls.Terms terms = ModelRegistration.terms(manifest);
    String text = new String(ManifestJson.write(manifest), StandardCharsets.UTF_8);
    spec.commandLine()
        .getOut()
        .println(
            json
                ? Json.write(Map.of("name", manifest.name(), "terms", terms, "manifest", text))
                : manifest.name() + " can be listed as " + terms.id());
  }

  static ListedModel listed(ClientOptions options, RpcOptions endpoint, String name) {
    Deployment at = options.addressBook();
    try (RpcEndpoints endpoints =
        RpcEndpoints.open(RpcConfig.of(endpoint.rpc(options), at.chainId()))) {
      ModelCatalog catalog = new ModelCatalog(new AssayContracts(endpoints, at));
      return catalog
          .find(name)
          .orElseThrow(() ->
              new ConsumerException(
                  "UNKNOWN_MODEL", ModelCatalog.whyUnknown(catalog.listed(), name)));
    }
  }

  @Command(
      name = "register",
      mixinStandardHelpOptions = true,
      description = {
        "Register an ONNX file's hashes under your address. Nodes cannot load such an "
            + "entry; use 'add' for that.",
        "An entry can be revoked but not changed. Your vault credit pays the bond, "
            + "and your wallet pays what is missing and the gas."
      })
  int register(
      @Mixin ClientOptions options,
      @Mixin RpcOptions endpoint,
      @Option(
              names = "--name",
              required = true,
              paramLabel = "NAME",
              description = "The model's name. The entry becomes its next version.")
          String name,
      @Option(
              names = "--weights",
              required = true,
              paramLabel = "FILE",
              description = "The ONNX file.")
          Path weights,
      @Option(
              names = "--tokenizer",
              required = true,
              paramLabel = "FILE",
              description = "The tokenizer.json file.")
          Path tokenizer,
      @Option(
              names = "--precision",
              defaultValue = "fp32",
              paramLabel = "PROFILE",
              description =
                  "Precision, which sets the verification tolerance. Default: ${DEFAULT-VALUE}.")
          String precision)
      throws IOException {
    Band band =
        Band.of(precision)
            .orElseThrow(() ->
                new ConsumerException(
                    "UNKNOWN_PRECISION",
                    "Oracles cannot verify the precision '"
                        + precision
                        + "'. Use fp32, fp16 or bf16."));
    ModelCalls.Terms terms =
        new ModelCalls.Terms(
            Keccak.hashUtf8(name),
            sha256(weights),
            sha256(tokenizer),
            precision,
            ModelCalls.ppb(band.accepted()),
            (int) Band.MARGIN);
    String id = "model/" + Keccak.hashUtf8(terms.toString()).hex();
    OwnTransaction wallet =
        new OwnTransaction(
            endpoint.rpc(options),
            options.addressBook(),
            options.wallet(),
            options.journal(),
            "NOT_REGISTERED");
    Deployment at = options.addressBook();
    try (RpcEndpoints endpoints =
        RpcEndpoints.open(RpcConfig.of(endpoint.rpc(options), at.chainId()))) {
      depositBond(wallet, new AssayContracts(endpoints, at), options.wallet().address(), terms);
    }
    String hash = wallet.send(contracts -> contracts.models().register(id, terms));
    Output.print(
        spec,
        options.json(),
        Map.of("transaction", hash),
        "registered; assay models ls shows it\n  " + hash);
    return 0;
  }

  /** Deposits the registration bond, unless the entry exists, so a repeated command pays once. */
  private static void depositBond(
      OwnTransaction wallet, AssayContracts contracts, Address owner, ModelCalls.Terms terms) {
    if (contracts.models().find(owner, terms.id()).isPresent()) {
      return;
    }
    BigInteger bond = contracts.models().bond();
    BigInteger funds = contracts.money().credit(owner).add(contracts.money().tokenBalance(owner));
    if (funds.compareTo(bond) < 0) {
      throw new ConsumerException(
          "NOT_REGISTERED",
          "Registering a model takes a bond of %s, but the wallet %s has %s."
              .formatted(Amounts.dollars(bond), owner, Amounts.dollars(funds)));
    }
    wallet.deposit(contracts, "model", bond);
  }

  private static Bytes32 sha256(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new ConsumerException("NO_SUCH_FILE", file + " is not a readable file.");
    }
    return Bytes32.fromHex("0x" + FileHashes.sha256(file));
  }
}
