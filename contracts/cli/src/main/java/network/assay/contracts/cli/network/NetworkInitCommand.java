package network.assay.contracts.cli.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.chains.internal.RpcNeeds;
import network.assay.contracts.client.check.DeploymentCheck;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.NewFiles;
import network.assay.contracts.service.compose.ComposeProject;
import network.assay.contracts.service.network.DeploymentFile;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.wallet.KeyOptions;
import network.assay.contracts.support.EndpointList;
import network.assay.contracts.support.ShellWords;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code assay network init}. */
@Command(
    name = "init",
    sortOptions = false,
    description = {
      "Create the keys, deploy, fund, stake, and write every role's folder and a Compose file.",
      "After an interruption, run the same command again."
    },
    footer =
        "%nExample:%n  assay network init --rpc https://rpc.example --address assay.example --model HuggingFaceTB/SmolLM2-135M-Instruct --key team.key --yes")
final class NetworkInitCommand implements Callable<Integer> {
  private static final int COORDINATOR_PORT = 8480;
  private static final String ONE_PARTY =
      "You hold every seat of the committee and the panel, so no verdict is independent of you. See assay network hand-over.";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--rpc",
      required = true,
      paramLabel = "URL",
      split = EndpointList.SEPARATOR,
      splitSynopsisLabel = ",",
      description = "The chain's JSON-RPC endpoint. Can be repeated.")
  private List<URI> rpc = List.of();

  @Option(
      names = "--public-rpc",
      paramLabel = "URL",
      split = EndpointList.SEPARATOR,
      splitSynopsisLabel = ",",
      description =
          "The endpoint to publish. Default: each --rpc without a path, which could hold an API key.")
  private List<URI> publicRpc = List.of();

  @Option(
      names = "--model",
      required = true,
      paramLabel = "SOURCE",
      description = "The model to sell: HUB_ID[@REVISION], a folder or a GGUF file.")
  private String model = "";

  @Option(
      names = "--address",
      paramLabel = "HOST",
      defaultValue = "127.0.0.1",
      description = "This machine's public name. Default: ${DEFAULT-VALUE}, for a rehearsal.")
  private String host = "";

  @Option(
      names = "--folder",
      defaultValue = TeamFolder.DEFAULT,
      description = "The folder to write. Default: ${DEFAULT-VALUE}.")
  private Path root = Path.of("");

  @Option(
      names = "--eth",
      paramLabel = "AMOUNT",
      description =
          "The ETH for each node's gas. The provider gets three times that, and the coordinator six. Repeating the command with this option refills them. Default: by the gas price.")
  private Optional<String> eth = Optional.empty();

  @Option(
      names = "--free-dollars",
      description =
          "Let anyone mint the test dollar, which makes every bond free. Default: only your key.")
  private boolean hasFreeDollars;

  @Option(names = "--plan", description = "Only show the cost.")
  private boolean planOnly;

  @Option(names = "--yes", description = "Show the cost, and set the network up.")
  private boolean yes;

  @Mixin private KeyOptions key = new KeyOptions();

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  private record Cost(
      BigInteger contractsWei, BigInteger rolesWei, BigInteger balanceWei, long rpcCallsPerDay) {
    BigInteger totalWei() {
      return contractsWei.add(rolesWei);
    }

    String text() {
      return "This needs about %s: %s for the contracts, and %s that the roles keep for gas. Your key has %s."
          .formatted(
              about(totalWei()), about(contractsWei), about(rolesWei), Amounts.eth(balanceWei));
    }

    private static String about(BigInteger wei) {
      return Amounts.eth(
          new BigDecimal(wei).round(new MathContext(3, RoundingMode.UP)).toBigInteger());
    }
  }

  private record Ready(String network, String composeFile, String warning, long rpcCallsPerDay) {}

  @Override
  public Integer call() throws IOException {
    if (planOnly == yes) {
      throw new ParameterException(
          spec.commandLine(),
          "Specify either --plan to see the cost, or --yes to set the network up.");
    }
    FirstNetworkFile wanted = wanted();
    long chainId = RpcEndpoints.askChainId(rpc.getFirst());
    publicRpc.forEach(url -> requireSameChain(url, chainId));
    try (RpcEndpoints chain = RpcEndpoints.open(RpcConfig.of(rpc, chainId))) {
      if (planOnly) {
        plan(wanted, chain);
      } else {
        setUp(wanted, chain);
      }
    }
    return 0;
  }

  /** The roles never use a published endpoint, so only users would notice a wrong one. */
  private static void requireSameChain(URI url, long chainId) {
    long published;
    try {
      published = RpcEndpoints.askChainId(url);
    } catch (RpcException e) {
      throw new ConfigProblem(
          "--public-rpc %s does not answer. %s".formatted(EndpointList.name(url), e.getMessage()),
          e);
    }
    if (published != chainId) {
      throw new ConfigProblem(
          "--public-rpc %s is on chain %d, but --rpc is on chain %d."
              .formatted(EndpointList.name(url), published, chainId));
    }
  }

  private FirstNetworkFile wanted() {
    if (host.matches("[^\\[]*[:/].*|.*]:.*")) {
      throw new ConfigProblem(
          "Give --address as a host's name or IP address, such as assay.example or [::1]. The roles use fixed ports.");
    }
    HostPort coordinator = HostPort.parse(host, COORDINATOR_PORT);
    Path local = Path.of(model);
    String source = Files.exists(local) ? local.toAbsolutePath().normalize().toString() : model;
    return new FirstNetworkFile(
        rpc, publicRpc, coordinator, source, key.asSigner(), hasFreeDollars);
  }

  private void plan(FirstNetworkFile wanted, RpcEndpoints chain) throws IOException {
    TeamFolder folder = new TeamFolder(root, chain.chainId());
    Cost cost;
    if (Files.exists(folder.startMarker())) {
      requireSameNetwork(folder, wanted, chain);
      cost = cost(prepare(folder, wanted, chain), chain);
    } else {
      cost = costOfNewNetwork(wanted, chain);
    }
    print(
        cost,
        "%s\n%s\n%s\nNothing was sent. To go on, use --yes in place of --plan."
            .formatted(cost.text(), callsText(cost.rpcCallsPerDay()), ONE_PARTY));
  }

  /** Uses keys of its own, so that it leaves no file. */
  private Cost costOfNewNetwork(FirstNetworkFile wanted, RpcEndpoints chain) throws IOException {
    Path scratch = Files.createTempDirectory("assay-plan");
    try {
      return cost(prepare(new TeamFolder(scratch, chain.chainId()), wanted, chain), chain);
    } finally {
      CacheFiles.deleteTree(scratch);
    }
  }

  private void setUp(FirstNetworkFile wanted, RpcEndpoints chain) throws IOException {
    TeamFolder folder = new TeamFolder(root, chain.chainId());
    folder.awaitEarlierStep(this::progress);
    requireSameNetwork(folder, wanted, chain);
    if (!Files.exists(root.resolve(ComposeProject.FILE))) {
      create(folder, wanted, chain);
    } else {
      NetworkSetup setup = prepare(folder, wanted, chain);
      if (eth.isPresent()) {
        progress("The refill takes about " + Cost.about(setup.rolesWei()) + ".");
        setup.giveGas();
      }
    }
    report(folder, wanted, callsPerDay(chain));
  }

  private void requireSameNetwork(TeamFolder folder, FirstNetworkFile wanted, RpcEndpoints chain)
      throws IOException {
    if (Files.exists(folder.networkFile())) {
      wanted.reconcile(folder);
    }
    if (Files.exists(folder.book())) {
      requireDeployed(folder, chain);
    }
  }

  private void requireDeployed(TeamFolder folder, RpcEndpoints chain) {
    if (DeploymentCheck.identity(chain, DeploymentFile.read(folder.book())).stream()
        .anyMatch(CheckResult.Rejected.class::isInstance)) {
      throw new ConfigProblem(
          "This chain does not have the contracts of %s, as after a restart of Anvil. Choose a new --folder."
              .formatted(root));
    }
  }

  private void create(TeamFolder folder, FirstNetworkFile wanted, RpcEndpoints chain)
      throws IOException {
    Files.createDirectories(root);
    // A mistyped model fails here, before the network file names it.
    JsonNode prepared = folder.assay("models prepare", "--", wanted.model());
    JsonNode manifest = Json.mapper().readTree(prepared.path("manifest").asString());
    if (manifest.required("kind").asString().endsWith("checkpoint")) {
      throw new ConfigProblem(
          "%s needs vLLM, which these containers do not have. Start with a model that llama.cpp runs, and list this one later: docs/operate/protocol-team.md."
              .formatted(model));
    }
    NetworkSetup setup = prepare(folder, wanted, chain);
    setup.funds().requireEnoughToStake(setup.weiEach());
    Cost cost = cost(setup, chain);
    if (cost.totalWei().compareTo(cost.balanceWei()) > 0) {
      throw new ConfigProblem(
          "%s Send ETH to %s, or lower --eth, and run the command again."
              .formatted(cost.text(), setup.funds().team().address()));
    }
    progress(cost.text());
    setup.run(prepared.path("name").asString());
  }

  private NetworkSetup prepare(TeamFolder folder, FirstNetworkFile wanted, RpcEndpoints chain) {
    if (!Files.exists(folder.networkFile())) {
      NewFiles.create(folder.networkFile(), wanted.text(folder, chain).getBytes(UTF_8));
    }
    NetworkFile file = NetworkFile.read(folder.networkFile());
    TeamFunds funds =
        new TeamFunds(folder, chain, file.signer().open(System.getenv()), this::progress);
    if (!funds.team().address().equals(key.open().address())) {
      throw new ConfigProblem(
          "%s names the key of %s. Use that key, or choose a new --folder."
              .formatted(folder.networkFile(), funds.team().address()));
    }
    return new NetworkSetup(folder, file, wanted.coordinator(), funds, funds.weiEach(eth));
  }

  private static Cost cost(NetworkSetup setup, RpcEndpoints chain) throws IOException {
    JsonNode plan = setup.folder().assay("deploy --plan --network " + TeamFolder.NETWORK_FILE);
    return new Cost(
        plan.path("costWei").asBigInteger(),
        setup.rolesWei(),
        plan.path("balanceWei").asBigInteger(),
        callsPerDay(chain));
  }

  private static long callsPerDay(RpcEndpoints chain) {
    RpcNeeds needs = RpcNeeds.measure(chain);
    return Seat.all().size() * needs.callsPerDay(RpcNeeds.Role.ORACLE)
        + needs.callsPerDay(RpcNeeds.Role.COORDINATOR)
        + needs.callsPerDay(RpcNeeds.Role.AGENT);
  }

  private static String callsText(long callsPerDay) {
    return String.format(
        Locale.ROOT,
        "While idle, all roles together make about %,d RPC calls a day with one endpoint. Work adds more.",
        callsPerDay);
  }

  private void report(TeamFolder folder, FirstNetworkFile wanted, long callsPerDay) {
    NetworkDescription description = NetworkAddress.parse(folder.description().toString()).load();
    String address = wanted.coordinatorUrl() + "#" + description.id();
    Path compose = root.resolve(ComposeProject.FILE);
    print(
        new Ready(address, compose.toString(), ONE_PARTY, callsPerDay),
        """
        The network is set up in %s. Back it up: it has every role's keys. Also back up your own key, which mints and governs.
        %s
        %s
        Start it with:  docker compose --project-directory %s up --detach --wait
        Users join it:  export ASSAY_NETWORK=%s\
        """
            .formatted(
                root,
                callsText(callsPerDay),
                ONE_PARTY,
                ShellWords.quote(root),
                ShellWords.quote(address)));
  }

  private void print(Object result, String text) {
    spec.commandLine().getOut().println(json ? Json.write(result) : text);
  }

  private void progress(String line) {
    spec.commandLine().getErr().println("  " + line);
  }
}
