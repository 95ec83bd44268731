package network.assay.agent.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.agent.app.AgentSettings.OracleAt;
import network.assay.agent.app.trial.TrialCost;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.chains.internal.RpcNeeds;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.NewFiles;
import network.assay.contracts.service.network.CheckedNetwork;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkDescription.AgentEndpoint;
import network.assay.contracts.service.network.NetworkOption;
import network.assay.contracts.service.network.RpcOption;
import network.assay.oracle.models.vllm.Sizing;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code assay agent init}. */
@Command(
    name = "init",
    description =
        "Create the keys and a configuration, or without a network a template to edit. Existing files are never replaced.",
    mixinStandardHelpOptions = true)
final class InitCommand implements Callable<Integer> {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([a-z]+)}");

  private static final BigInteger JOB_STAKE = BigInteger.valueOf(10_000_000);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--folder",
      defaultValue = "assay-agent",
      description = "Folder for the keys and the configuration. Default: ${DEFAULT-VALUE}.")
  private Path folder = Path.of("assay-agent");

  @Mixin private NetworkOption network = new NetworkOption();

  @Mixin private RpcOption.WithoutVariable rpc = new RpcOption.WithoutVariable();

  @Mixin private InitialSale selling = new InitialSale();

  @Mixin private InitialContainers containers = new InitialContainers();

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Path file = folder.resolve("agent.json");
    Optional<NetworkAddress> address = network.address();
    if (address.isEmpty() && Files.exists(file)) {
      throw new ConfigProblem(file + " already exists. Choose a folder without an agent.json.");
    }
    containers.validate(address.isPresent());
    Optional<CheckedNetwork> checked = address.map(this::check);
    Optional<InitialSale.Sale> sale = selling.check(checked, spec.commandLine().getErr()::println);
    checked.ifPresent(this::printRpcNeeds);
    BigInteger stake =
        sale.map(each -> JOB_STAKE.add(each.bond())).orElse(JOB_STAKE).add(containers.stake());
    Map<String, String> hosting =
        containers.values(
            folder,
            checked.flatMap(each -> each.description().coordinator()),
            () -> windowMaxS(checked.orElseThrow()));
    if (!Files.exists(folder)) {
      Files.setPosixFilePermissions(
          Files.createDirectories(folder), PosixFilePermissions.fromString("rwx------"));
    }
    Address device = key("device.key");
    Address provider = key("provider.key");
    if (checked.isPresent()) {
      checked
          .get()
          .write(
              file,
              config(
                  address.orElseThrow().toString(), device, checked.get(), sale, stake, hosting));
    } else {
      NewFiles.create(file, template(hosting).getBytes(UTF_8));
    }
    containers.advice().forEach(spec.commandLine().getErr()::println);
    Map<String, Sizing> sizing = sale.map(InitialSale.Sale::sizing).orElse(Map.of());
    print(file, device, provider, stake, sizing, checked.map(CheckedNetwork::description));
    return 0;
  }

  private void printRpcNeeds(CheckedNetwork checked) {
    long chainId = checked.description().deployment().chainId();
    RpcNeeds.advice(checked.rpc(), chainId, RpcNeeds.Role.AGENT)
        .forEach(spec.commandLine().getErr()::println);
  }

  private static long windowMaxS(CheckedNetwork checked) {
    Deployment at = checked.description().deployment();
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(checked.rpc(), at.chainId()))) {
      return new AssayContracts(rpc, at).market().params().windowMaxS();
    }
  }

  private Address key(String name) {
    return KeyFiles.loadOrGenerate(folder.resolve(name), Optional.empty()).address();
  }

  private CheckedNetwork check(NetworkAddress address) {
    NetworkDescription description = withAgentEndpoint(address.load());
    return CheckedNetwork.check(description, rpc.given(), spec.commandLine().getErr()::println);
  }

  static NetworkDescription withAgentEndpoint(NetworkDescription given) {
    Optional<AgentEndpoint> endpoint = NetworkAddresses.agentEndpoint(given);
    if (endpoint.isEmpty()) {
      throw new ConfigProblem(
          "This description names no coordinator for agents. Use --network 'COORDINATOR_URL#%s'."
              .formatted(given.id()));
    }
    return given.withAgentEndpoint(endpoint.get());
  }

  static String config(
      String network,
      Address device,
      CheckedNetwork checked,
      Optional<InitialSale.Sale> sale,
      BigInteger stake,
      Map<String, String> hosting)
      throws IOException {
    NetworkDescription description = checked.description();
    String followed = NetworkAddress.parse(network).toFollow(description);
    return fill(
        "agent-" + device.hex().substring(2, 8),
        checked.rpc(),
        Map.of("pin", description.agentEndpoint().orElseThrow().pin()),
        List.of(),
        hosting,
        Map.of(
            "network",
            "\"network\": " + Json.write(followed),
            "inference",
            sale.map(each -> "\n  \"inference\": " + Json.write(each.section()) + ",").orElse(""),
            "stake",
            stake.toString()));
  }

  private String template(Map<String, String> hosting) throws IOException {
    return fill(
        "my-first-agent",
        rpc.given().isEmpty() ? List.of(URI.create("http://127.0.0.1:8545")) : rpc.given(),
        new TreeMap<>(Map.of("address", "127.0.0.1:8481", "pin", Bytes32.ZERO)),
        List.of(new OracleAt(Address.ZERO, "127.0.0.1:7701")),
        hosting,
        Map.of(
            "network",
            "// \"network\": \"https://assay.example#…\"",
            "inference",
            "",
            "stake",
            JOB_STAKE.toString()));
  }

  /** Values are inserted as JSON and in one pass, so none can add a setting. */
  private static String fill(
      String name,
      List<URI> urls,
      Map<String, Object> coordinator,
      List<OracleAt> oracles,
      Map<String, String> hosting,
      Map<String, String> more)
      throws IOException {
    Map<String, String> values =
        Map.of(
            "name", Json.write(name),
            "rpc", Json.write(urls),
            "coordinator", Json.write(coordinator),
            "oracles", Json.write(oracles));
    try (InputStream in = InitCommand.class.getResourceAsStream("agent.json")) {
      String template = new String(Objects.requireNonNull(in).readAllBytes(), UTF_8);
      return PLACEHOLDER
          .matcher(template)
          .replaceAll(found ->
              Matcher.quoteReplacement(
                  Objects.requireNonNull(
                      values.getOrDefault(
                          found.group(1),
                          more.getOrDefault(found.group(1), hosting.get(found.group(1)))))));
    }
  }

  private void print(
      Path file,
      Address device,
      Address provider,
      BigInteger stake,
      Map<String, Sizing> sizing,
      Optional<NetworkDescription> joined) {
    PrintWriter out = spec.commandLine().getOut();
    List<String> service = UnitCommands.of(folder, containers.isWanted());
    if (json) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("device", device);
      result.put("provider", provider);
      result.put("stake", stake);
      result.put("config", file.toString());
      result.put("sizing", sizing);
      result.put("serviceCommands", service);
      joined.ifPresent(description -> result.put("network", description.id()));
      out.println(Json.write(result));
      return;
    }
    joined.ifPresent(description -> out.println("network       " + description.summary()));
    out.println("device key    " + device + " (signs offers and work)");
    out.println("provider key  " + provider + " (stakes, pays gas and is paid)");
    out.println("stake         " + Amounts.dollars(stake));
    sizing.forEach((model, size) -> out.println("sizing        " + model + ": " + size.summary()));
    out.println(
        (joined.isPresent() ? "Check" : "Fill in " + file + ", and check")
            + " this machine with: assay agent check --config "
            + file);
    out.println(
        "Fund the provider key with ETH and at least %s (the stake, and a cent for trials), then run: assay agent up --config %s"
            .formatted(Amounts.dollars(stake.add(TrialCost.ADVISED_BALANCE)), file));
    if (!service.isEmpty()) {
      out.printf(
          "The lines below install it as a service, in place of agent up, and move its folder. Its commands then look like: sudo -u %s /opt/assay/bin/assay agent earnings --config %s/agent.json%n  %s%n",
          containers.isWanted() ? "root" : "assay-agent",
          UnitCommands.FOLDER,
          String.join(" &&\n  ", service));
    }
  }
}
