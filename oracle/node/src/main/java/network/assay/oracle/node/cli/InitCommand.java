package network.assay.oracle.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.NewFiles;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.SigningKeys;
import network.assay.contracts.service.compose.ComposeProject;
import network.assay.contracts.service.network.CheckedNetwork;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkDescription.Oracle;
import network.assay.contracts.service.network.RpcOption;
import network.assay.contracts.support.ShellWords;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.checkpoint.ServeCommand;
import network.assay.oracle.models.reference.ReferenceServer;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.oracle.node.bond.BondTarget;
import network.assay.oracle.node.bond.Dollars;
import network.assay.oracle.node.inference.engines.ModelLoader;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code assay oracle init}. */
@Command(
    name = "init",
    mixinStandardHelpOptions = true,
    description =
        "Create the keys and a configuration, and print the address and TLS pin to "
            + "register on chain. Existing files are never replaced.",
    footer = {
      "",
      "A network that is not deployed yet needs your keys first:",
      "  assay oracle init --folder oracle --address oracle-1.example",
      "  assay oracle init --folder oracle --network 31337-network.json"
    })
public final class InitCommand implements Callable<Integer> {
  private static final int STAKE_TIMEOUT_S = 180;
  private static final int COMPOSE_MANAGEMENT_PORT = 7700;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--folder",
      required = true,
      description = "Folder for oracle.key and tls.pem, which get mode 600.")
  private Path folder = Path.of("");

  @Option(names = "--network", paramLabel = "URL|FILE", description = NetworkAddress.HELP)
  private @Nullable String network;

  @Option(
      names = "--address",
      paramLabel = "HOST[:PORT]",
      description =
          "This node's public address. It uses PORT (7701) and the next three ports. Without "
              + "--network or --deployment, only the keys are created.")
  private @Nullable String address;

  @Option(
      names = "--password-file",
      description = "Encrypt oracle.key with the password in this file.")
  private @Nullable Path passwordFile;

  @Option(
      names = "--deployment",
      paramLabel = "FILE",
      description = "Address book to name in a template that you edit, instead of --network.")
  private @Nullable Path deployment;

  @Mixin private RpcOption.WithoutVariable rpc = new RpcOption.WithoutVariable();

  @Option(
      names = "--operator-key",
      paramLabel = "FILE",
      description = "The wallet that stakes and is paid. It is created if it is missing.")
  private @Nullable Path operatorKey;

  @Option(
      names = "--operator-password-file",
      paramLabel = "FILE",
      description = "File with that wallet's password.")
  private @Nullable Path operatorPassword;

  @Option(
      names = "--stake",
      paramLabel = "TOTAL",
      description = "With --network and --operator-key: top up the stake to this many dollars.")
  private @Nullable String stake;

  @Option(
      names = "--model",
      paramLabel = "NAME",
      description =
          "With --network: audit this listed model too. For a checkpoint, the oracle starts its own reference server. Can be repeated.")
  private List<String> models = new ArrayList<>();

  @Option(
      names = "--vllm",
      paramLabel = "MODEL=URL",
      description =
          "With --network: audit this listed checkpoint with your vLLM server at URL. Can be repeated.")
  private Map<String, String> vllm = new LinkedHashMap<>();

  @Option(
      names = "--compose",
      description =
          "With --network: also write compose.yaml into the folder, with Prometheus and Grafana.")
  private boolean writesCompose;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  /** An entry of {@code committee} in the team's network file. */
  private record Member(Address key, Bytes32 pin, String address) {}

  @Override
  public Integer call() {
    if (network != null && deployment != null) {
      throw new ParameterException(spec.commandLine(), "Give --network or --deployment, not both.");
    }
    if (stake != null && (network == null || operatorKey == null)) {
      throw new ParameterException(
          spec.commandLine(), "--stake needs --network and --operator-key.");
    }
    if (!vllm.isEmpty() && network == null) {
      throw new ParameterException(spec.commandLine(), "--vllm needs --network.");
    }
    if (writesCompose && (network == null || passwordFile != null)) {
      throw new ParameterException(
          spec.commandLine(), "--compose needs --network, and works without --password-file.");
    }
    if (writesCompose
        && operatorKey != null
        && operatorKey
            .toAbsolutePath()
            .normalize()
            .startsWith(folder.toAbsolutePath().normalize())) {
      throw new ParameterException(
          spec.commandLine(),
          "The container can read --folder, so keep --operator-key outside it.");
    }
    if (!models.isEmpty() && network == null) {
      throw new ParameterException(spec.commandLine(), "--model needs --network.");
    }
    if (models.stream().anyMatch(vllm::containsKey)) {
      throw new ParameterException(
          spec.commandLine(), "Name a model with --model or with --vllm, not both.");
    }
    Optional<BondTarget> staked =
        Optional.ofNullable(stake).map(Dollars::parse).map(BondTarget.Stake::new);
    Optional<HostPort> given =
        Optional.ofNullable(address).map(text -> HostPort.parse(text, Oracle.DEFAULT_PORT));
    Optional<CheckedNetwork> checked = Optional.ofNullable(network).map(this::check);
    if (staked.isPresent() && given.isPresent() && !Files.exists(folder.resolve("oracle.key"))) {
      requireNoNewcomerAt(given.get(), checked.orElseThrow());
    }
    Optional<Path> password = Optional.ofNullable(passwordFile);
    Address key =
        SigningKeys.openOrGenerate(
                folder.resolve("oracle.key"),
                KeyFiles.password(password, Optional.empty(), Map.of()))
            .address();
    Bytes32 pin = NodeCertificate.loadOrGenerate(folder.resolve("tls.pem")).pin();
    InitialConfig config = new InitialConfig(key, given, password);
    String next =
        checked.isPresent() ? join(config, checked.get(), key, pin) : writeTemplate(config);
    Optional<Member> member =
        given
            .filter(_ -> checked.filter(it -> it.committee().keys().contains(key)).isEmpty())
            .map(at -> new Member(key, pin, at.toString()));
    Optional<Address> operator =
        Optional.ofNullable(operatorKey)
            .map(file ->
                SigningKeys.openOrGenerate(
                        file,
                        KeyFiles.password(
                            Optional.ofNullable(operatorPassword), Optional.empty(), Map.of()))
                    .address());
    staked.ifPresent(target ->
        new OperatorAccess(configFile(), operatorKey, operatorPassword, STAKE_TIMEOUT_S)
            .carryOut(target, spec.commandLine().getErr()::println));
    if (writesCompose) {
      new ComposeProject(
              folder,
              List.of(new ComposeProject.Service("oracle", "oracle", ".", COMPOSE_MANAGEMENT_PORT)),
              Optional.empty())
          .write(projectName(checked.orElseThrow(), key));
    }
    print(key, pin, operator, member, checked.map(CheckedNetwork::description), next);
    return 0;
  }

  /** One machine can run the team's project, and several oracles of its network. */
  private static String projectName(CheckedNetwork checked, Address key) {
    return "assay-%.8s-oracle-%.8s".formatted(checked.description().id(), key.hex().substring(2));
  }

  /** In the wrong folder, the stake would be locked for a new key that gets no seat. */
  private void requireNoNewcomerAt(HostPort at, CheckedNetwork checked) {
    for (Oracle expected : checked.description().oracles()) {
      if (expected.ingress().equals(at) && !checked.committee().keys().contains(expected.key())) {
        throw new ConfigProblem(
            "The network expects the key %s at %s, but %s has no key. Give the --folder in which you created it."
                .formatted(expected.key(), at, folder));
      }
    }
  }

  private CheckedNetwork check(String location) {
    return CheckedNetwork.check(
        NetworkAddress.parse(location).load(), rpc.given(), spec.commandLine().getErr()::println);
  }

  /** Checks that each named model is listed, and prints what it needs. */
  private List<InitialConfig.Engine> engines(CheckedNetwork checked) {
    if (vllm.isEmpty() && models.isEmpty()) {
      return List.of();
    }
    Deployment at = checked.description().deployment();
    try (RpcEndpoints chain = RpcEndpoints.open(RpcConfig.of(checked.rpc(), at.chainId()))) {
      ModelCatalog catalog = new ModelCatalog(new AssayContracts(chain, at));
      models.forEach(name -> checkModel(catalog, name));
      return vllm.entrySet().stream()
          .map(each -> engine(catalog, each.getKey(), each.getValue()))
          .toList();
    }
  }

  private static Manifest listed(ModelCatalog catalog, String name) {
    return catalog
        .find(name)
        .orElseThrow(() -> new ConfigProblem(ModelCatalog.whyUnknown(catalog.listed(), name)))
        .manifest();
  }

  private void checkModel(ModelCatalog catalog, String name) {
    Manifest manifest = listed(catalog, name);
    if (!manifest.modelKind().needsOwnEngine()) {
      return;
    }
    try {
      if (manifest.modelKind().isSealedOnly()) {
        ModelLoader.requireOptIn(ManifestJson.id(manifest), List.of(name));
        spec.commandLine()
            .getErr()
            .println(name + " is sold sealed only. Also set attestation.policyFile.");
        return;
      }
      ReferenceServer.requireText(manifest);
    } catch (ModelException e) {
      throw new ConfigProblem("--model: " + e.getMessage(), e);
    }
    PrintWriter notes = spec.commandLine().getErr();
    notes.println(
        "At its start, the oracle downloads the weights of %s and starts a reference server. To choose its GPU or memory, set inference.reference."
            .formatted(name));
    if (RatioLimits.of(manifest).isEmpty()) {
      notes.println(
          "Warning: this listing has no ratio limits. The server judges it by its band, for texts of up to 4,096 tokens, and only if it reads the weights' format.");
    }
    RendererInstallation.obstacle().ifPresent(cause -> notes.println("Warning: " + cause));
  }

  private InitialConfig.Engine engine(ModelCatalog catalog, String name, String url) {
    Manifest manifest = listed(catalog, name);
    if (!manifest.modelKind().needsOwnEngine()) {
      throw new ConfigProblem(
          "The network lists no checkpoint %s. Choose one from assay models ls.".formatted(name));
    }
    try {
      InitialConfig.Engine engine = new InitialConfig.Engine(name, ChatServing.Vllm.at(url).url());
      spec.commandLine()
          .getErr()
          .println("Start the server at " + url + " with: " + ServeCommand.forOracle(manifest));
      return engine;
    } catch (IllegalArgumentException e) {
      throw new ConfigProblem("--vllm: " + e.getMessage(), e);
    }
  }

  private Path configFile() {
    return folder.resolve("oracle.json");
  }

  /** Writes a complete configuration, and returns the next step. */
  private String join(InitialConfig config, CheckedNetwork checked, Address key, Bytes32 pin) {
    int seat = checked.committee().indexOf(key);
    if (seat >= 0 && !checked.committee().pins().get(seat).equals(pin)) {
      throw new ConfigProblem(
          "The committee has the TLS pin %s for %s, but tls.pem has %s. Restore the original tls.pem."
              .formatted(checked.committee().pins().get(seat), key, pin));
    }
    if (Files.exists(configFile()) && !models.isEmpty()) {
      spec.commandLine()
          .getErr()
          .println(
              "To keep your settings, add the model to inference.models in "
                  + configFile()
                  + " instead.");
    }
    checked.write(
        configFile(), config.forNetwork(checked, followed(checked), models, engines(checked)));
    return (seat < 0 ? "This key is not in the committee yet. " : "")
        + (stake == null
            ? "For a seat in the committee, repeat this with --operator-key and --stake. Then run"
            : "Now run")
        + (writesCompose
            ? ": docker compose --project-directory %s up --detach"
                .formatted(ShellWords.quote(folder))
            : ": assay oracle up --config " + ShellWords.quote(configFile()));
  }

  private String followed(CheckedNetwork checked) {
    String followed =
        NetworkAddress.parse(Objects.requireNonNull(network)).toFollow(checked.description());
    if (!NetworkAddress.parse(followed).isUrl()) {
      spec.commandLine()
          .getErr()
          .println(
              "This node follows a file. To learn new addresses by itself, it needs the coordinator's URL#ID in \"network\".");
    }
    return followed;
  }

  /** Writes a template unless only keys were asked for, and returns the next step. */
  private String writeTemplate(InitialConfig config) {
    if (Files.exists(configFile())) {
      return configFile() + " already exists and is unchanged.";
    }
    if (address != null && deployment == null) {
      return "When the network is deployed, run this command again with --network.";
    }
    String book =
        deployment == null
            ? CheckedNetwork.ADDRESS_BOOK
            : deployment.toAbsolutePath().normalize().toString();
    List<URI> urls =
        rpc.given().isEmpty() ? List.of(URI.create("http://127.0.0.1:8545")) : rpc.given();
    NewFiles.create(configFile(), config.template(book, urls).getBytes(UTF_8));
    return "Fill in "
        + configFile()
        + ", then run: assay oracle check --config "
        + ShellWords.quote(configFile());
  }

  private void print(
      Address key,
      Bytes32 pin,
      Optional<Address> operator,
      Optional<Member> member,
      Optional<NetworkDescription> joined,
      String next) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("address", key);
      result.put("tlsPin", pin);
      operator.ifPresent(wallet -> result.put("operator", wallet));
      result.put("config", configFile().toString());
      member.ifPresent(entry -> result.put("member", entry));
      joined.ifPresent(description -> result.put("network", description.id()));
      out.print(Json.writePretty(result));
    } else {
      joined.ifPresent(description -> out.println("network  " + description.summary()));
      out.println("address  " + key + "   (signs verdicts and pays for gas)");
      out.println("TLS pin  " + pin);
      operator.ifPresent(wallet -> out.println("operator " + wallet + "   (stakes and is paid)"));
      if (Files.exists(configFile())) {
        out.println("config   " + configFile());
      }
      member.ifPresent(
          entry -> out.println("Send this to the protocol team:\n" + Json.write(entry)));
      out.println("Back up oracle.key and tls.pem, and never run two nodes with them.");
      if (operator.isPresent()) {
        out.println("Also back up the operator's key, which holds the stake.");
      }
      out.println(next);
    }
    out.flush();
  }
}
