package network.assay.contracts.cli.network;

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
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.sign.DigestTxSigner;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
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
          "The ETH for each node's gas. The provider gets three times that, and the coordinator six. Repeating the command with this option refills them, and the coordinator's dollars. Default: by the gas price.")
  private Optional<String> eth = Optional.empty();

  @Option(
      names = "--free-dollars",
      description =
          "Let anyone mint the test dollar, which makes every bond free. Default: only your key.")
  private boolean hasFreeDollars;

  @Option(
      names = "--plan",
      description = "Check the model, show the cost, and write FOLDER/network.jsonc for editing.")
  private boolean planOnly;

  @Option(names = "--yes", description = "Show the cost, and set the network up.")
  private boolean yes;

  @Mixin private KeyOptions key = new KeyOptions();

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  private record Cost(
      BigInteger contractsWei,
      BigInteger rolesWei,
      BigInteger balanceWei,
      long rpcCallsPerDay,
      String networkFile) {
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
      run(new TeamFolder(root, chainId), wanted, chain);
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
    Optional<BigInteger> _ = eth.map(Amounts::parseEth); // fails before a file is written
    HostPort coordinator = HostPort.parse(host, COORDINATOR_PORT);
    Path local = Path.of(model);
    String source = Files.exists(local) ? local.toAbsolutePath().normalize().toString() : model;
    return new FirstNetworkFile(
        rpc, publicRpc, coordinator, source, key.asSigner(), hasFreeDollars);
  }

  private void run(TeamFolder folder, FirstNetworkFile wanted, RpcEndpoints chain)
      throws IOException {
    folder.awaitEarlierStep(this::progress);
    requireSameNetwork(folder, wanted, chain);
    String modelName = isSetUp() ? model : checkModel(folder, wanted.model());
    NetworkSetup setup = prepare(folder, wanted, chain);
    if (!isSetUp()) {
      setup.requireSupported();
    }
    if (planOnly) {
      plan(setup);
      return;
    }
    if (!isSetUp()) {
      create(setup, modelName);
    } else {
      progress(
          "The contracts exist, so edits to their parameters in %s have no effect. See assay governance propose set."
              .formatted(TeamFolder.NETWORK_FILE));
      if (eth.isPresent()) {
        progress("The refill takes about " + Cost.about(setup.rolesWei()) + ".");
        setup.refill();
      }
    }
    report(setup, wanted);
  }

  private boolean isSetUp() {
    return Files.exists(root.resolve(ComposeProject.FILE));
  }

  private void plan(NetworkSetup setup) throws IOException {
    Cost cost = cost(setup);
    String next =
        setup.folder().hasStarted()
            ? ""
            : " The parameters are in %s, which you can edit. The keys that it names are beside it."
                .formatted(cost.networkFile());
    print(
        cost,
        "%s\n%s\n%sNothing was sent.%s To go on, use --yes in place of --plan."
            .formatted(cost.text(), callsText(cost.rpcCallsPerDay()), notes(setup), next));
  }

  private void requireSameNetwork(TeamFolder folder, FirstNetworkFile wanted, RpcEndpoints chain)
      throws IOException {
    if (!FirstNetworkFile.isReplaceable(folder)) {
      wanted.requireSameOptions(folder);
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

  private void create(NetworkSetup setup, String modelName) throws IOException {
    setup.funds().requireEnoughToStake(setup.weiEach());
    Cost cost = cost(setup);
    if (cost.totalWei().compareTo(cost.balanceWei()) > 0) {
      throw new ConfigProblem(
          "%s Send ETH to %s, or lower --eth, and run the command again."
              .formatted(cost.text(), setup.funds().team().address()));
    }
    progress(cost.text());
    setup.run(modelName);
  }

  /** Returns the model's name. A model that fails leaves no new folder. */
  private String checkModel(TeamFolder folder, String source) throws IOException {
    boolean isNew = !Files.exists(root);
    Files.createDirectories(root);
    try {
      JsonNode prepared = folder.assay("models prepare", "--", source);
      JsonNode manifest = Json.mapper().readTree(prepared.path("manifest").asString());
      if (manifest.required("kind").asString().endsWith("checkpoint")) {
        throw new ConfigProblem(
            "%s needs vLLM, which these containers do not have. Start with a model that llama.cpp runs, and list this one later: docs/operate/protocol-team.md."
                .formatted(model));
      }
      return prepared.path("name").asString();
    } catch (IOException | RuntimeException e) {
      if (isNew) {
        CacheFiles.deleteTree(root);
      }
      throw e;
    }
  }

  private NetworkSetup prepare(TeamFolder folder, FirstNetworkFile wanted, RpcEndpoints chain)
      throws IOException {
    if (FirstNetworkFile.isReplaceable(folder)) {
      wanted.write(folder, chain);
    }
    NetworkFile file = NetworkFile.read(folder.networkFile());
    // The key may have moved since, as after the loss of a machine.
    TxSigner team =
        isSetUp() ? new DigestTxSigner(key.open()) : file.signer().open(System.getenv());
    TeamFunds funds = new TeamFunds(folder, chain, team, this::progress);
    if (!funds.team().address().equals(key.open().address())) {
      throw new ConfigProblem(
          "%s names the key of %s. Use that key, or choose a new --folder."
              .formatted(folder.networkFile(), funds.team().address()));
    }
    var setup = new NetworkSetup(folder, file, wanted.coordinator(), funds, funds.weiEach(eth));
    Optional<String> mismatch = setup.otherEndpoints();
    if (mismatch.isPresent() && !isSetUp()) {
      throw new ConfigProblem(mismatch.get());
    }
    // A team may have given each role its own provider.
    mismatch.ifPresent(text -> progress("Warning: " + text));
    return setup;
  }

  private Cost cost(NetworkSetup setup) throws IOException {
    String plan = "deploy --plan --network " + TeamFolder.NETWORK_FILE;
    return new Cost(
        // After a hand-over, the file describes other contracts than the deployed ones.
        isSetUp() ? BigInteger.ZERO : setup.folder().assay(plan).path("costWei").asBigInteger(),
        setup.rolesWei(),
        setup.funds().rpc().compareBalance(setup.funds().team().address().hex()),
        callsPerDay(setup.funds().rpc()),
        setup.folder().networkFile().toString());
  }

  /** The lines that hold only until the first hand-over. */
  private String notes(NetworkSetup setup) {
    if (!setup.holdsEverySeat()) {
      return "";
    }
    long delayS =
        isSetUp()
            ? setup.funds().chain().contracts().governance().timelockDelayS()
            : setup.file().governance().timelockDelayS();
    String timelock =
        "Proposals wait "
            + Units.duration(delayS)
            + ". The first hand-over raises that to a week.\n";
    return ONE_PARTY + "\n" + (delayS < HandOver.SHORT_TIMELOCK_S ? timelock : "");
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

  private void report(NetworkSetup setup, FirstNetworkFile wanted) {
    long callsPerDay = callsPerDay(setup.funds().rpc());
    String notes = notes(setup);
    NetworkDescription description =
        NetworkAddress.parse(setup.folder().description().toString()).load();
    String address = wanted.coordinatorUrl() + "#" + description.id();
    Path compose = root.resolve(ComposeProject.FILE);
    print(
        new Ready(address, compose.toString(), notes.strip(), callsPerDay),
        """
        The network is set up in %s. Back it up: it has every role's keys. Also back up your own key, which mints and governs.
        %s
        %sStart it with:  docker compose --project-directory %s up --detach --wait
        Users join it:  export ASSAY_NETWORK=%s\
        """
            .formatted(
                root,
                callsText(callsPerDay),
                notes,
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
