package network.assay.contracts.cli.network;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.cli.wallet.Faucet;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.compose.ComposeProject;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.support.AtomicWriter;
import tools.jackson.databind.JsonNode;

/** The steps from a network file to folders that are ready to start. Each can be repeated. */
record NetworkSetup(
    TeamFolder folder,
    NetworkFile file,
    HostPort coordinator,
    TeamFunds funds,
    BigInteger weiEach) {
  /** The provider pays for every window of answers, and the coordinator for every session. */
  private static final int PROVIDER_SHARES = 3;

  private static final int COORDINATOR_SHARES = 6;

  /** In addition to its bond. */
  private static final BigInteger PROVIDER_DOLLARS = BigInteger.valueOf(900_000_000);

  /** A dollar for probes, and the default of {@code complaintBondsMax}. */
  private static final BigInteger COORDINATOR_DOLLARS = BigInteger.valueOf(21_000_000);

  /** Each $10,000 takes a transaction, which the cost does not include. */
  private static final BigInteger BOND_MAX = BigInteger.valueOf(100_000_000_000L);

  private static final BigInteger BUYER_DOLLARS = BigInteger.valueOf(100_000_000);
  private static final int FIRST_MANAGEMENT_PORT = 7600;

  private record GasTarget(List<Address> accounts, BigInteger wei) {}

  /** Refuses an edit of the file that would stop these steps after the deployment. */
  void requireSupported() {
    require(
        file.token().isEmpty() && plan().minter().stream().allMatch(funds.team().address()::equals),
        "a test dollar that your key mints. Restore \"token\" and \"minter\"");
    require(holdsEverySeat(), "your own eight nodes. Restore \"committee\" and \"panel\"");
    require(file.court().panelDeposit().signum() == 0, "a \"panelDeposit\" of 0. Restore it");
    require(
        file.oracles().bondMin().max(plan().inference().bond()).compareTo(BOND_MAX) <= 0,
        "bonds of at most " + Units.dollars(BOND_MAX) + ". Lower them");
  }

  private void require(boolean isMet, String need) {
    if (!isMet) {
      throw new ConfigProblem(
          "network init needs %s in %s, or follow docs/operate/independent.md."
              .formatted(need, folder.networkFile()));
    }
  }

  private DeploymentPlan plan() {
    return file.plan(funds.team().address());
  }

  private List<Address> seated() {
    return Stream.concat(plan().keys().stream(), plan().panel().stream()).toList();
  }

  boolean holdsEverySeat() {
    return seated().equals(Seat.all().stream().map(this::node).toList());
  }

  /** A role keeps the endpoints that it was set up with, whatever the network file says now. */
  Optional<String> otherEndpoints() throws IOException {
    TeamServices services = new TeamServices(folder);
    for (Path config : services.roles().stream().map(services::config).toList()) {
      JsonNode settings = Json.forPeople().readTree(Files.readString(config));
      JsonNode endpoints = settings.path(settings.has("rpc") ? "rpc" : "rpcUrls");
      if (!endpoints.toString().equals(Json.write(file.rpc()))) {
        return Optional.of(
            config
                + " has other endpoints than --rpc. To replace them, run assay network rpc URL.");
      }
    }
    return Optional.empty();
  }

  /** The ETH that the roles' accounts still lack. */
  BigInteger rolesWei() {
    return gasTargets().stream()
        .flatMap(target -> target.accounts().stream().map(each -> missing(each, target.wei())))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  private BigInteger missing(Address account, BigInteger wei) {
    return wei.subtract(funds.rpc().compareBalance(account.hex())).max(BigInteger.ZERO);
  }

  private List<GasTarget> gasTargets() {
    return List.of(
        new GasTarget(nodes(), weiEach),
        new GasTarget(List.of(operator()), weiEach),
        new GasTarget(List.of(provider()), shares(PROVIDER_SHARES)),
        new GasTarget(List.of(coordinatorAccount()), shares(COORDINATOR_SHARES)));
  }

  void run(String modelName) throws IOException {
    AtomicWriter.DURABLE.write(folder.startMarker(), "");
    step("Deploying the contracts, and listing the model.");
    folder.assay("deploy --yes --network " + TeamFolder.NETWORK_FILE);
    step("Funding the accounts.");
    fund();
    for (Seat seat : Seat.all()) {
      step("Setting up " + seat.name() + ".");
      setUp(seat);
    }
    step("Setting up the coordinator and the provider.");
    folder.publish();
    Path followed = Path.of(TeamFolder.COORDINATOR, TeamFolder.FOLLOWED);
    init("coordinator", TeamFolder.COORDINATOR, followed, "--relative", "--address=" + coordinator);
    init(
        "agent",
        TeamFolder.PROVIDER,
        Path.of(TeamFolder.COORDINATOR, "data", NetworkDescription.FILE_NAME),
        "--model=" + modelName);
    Optional<String> publicHost =
        Optional.of(coordinator).filter(at -> !at.isLoopback()).map(HostPort::host);
    String id = NetworkAddress.parse(folder.description().toString()).load().id();
    new ComposeProject(folder.root(), services(), publicHost).write("assay-%.8s".formatted(id));
  }

  private void step(String text) {
    funds.progress().accept(text);
  }

  /** A node that has lost its seat needs gas until its service is removed. */
  private List<Address> nodes() {
    return Seat.all().stream()
        .filter(seat -> seated().contains(node(seat)) || new TeamServices(folder).has(seat.name()))
        .map(this::node)
        .toList();
  }

  private Address node(Seat seat) {
    return folder.account(seat.name() + "/oracle.key");
  }

  private Address coordinatorAccount() {
    return folder.account(TeamFolder.COORDINATOR + "/data/coordinator.key");
  }

  private BigInteger shares(int count) {
    return weiEach.multiply(BigInteger.valueOf(count));
  }

  /** Stakes for all four oracles, and gets their pay. */
  private Address operator() {
    return folder.account(TeamFolder.OPERATOR_KEY);
  }

  private Address provider() {
    return folder.account(TeamFolder.PROVIDER + "/provider.key");
  }

  private void fund() {
    Chain chain = funds.chain();
    BigInteger unstaked =
        file.committee().stream()
            .map(member -> chain.contracts().oracleStake().bond(member.key()).active())
            .map(staked -> file.oracles().bondMin().subtract(staked).max(BigInteger.ZERO))
            .reduce(BigInteger.ZERO, BigInteger::add);
    refill();
    funds.topUp(List.of(operator()), unstaked, BigInteger.ZERO);
    funds.topUp(
        List.of(provider()), PROVIDER_DOLLARS.add(plan().inference().bond()), BigInteger.ZERO);
    funds.topUp(List.of(folder.account(TeamFolder.BUYER_KEY)), BUYER_DOLLARS, BigInteger.ZERO);
  }

  void refill() {
    gasTargets().forEach(target -> funds.topUp(target.accounts(), BigInteger.ZERO, target.wei()));
    if (funds.canMint()) {
      funds.topUp(List.of(coordinatorAccount()), COORDINATOR_DOLLARS, BigInteger.ZERO);
    } else if (!Faucet.mints(funds.chain(), coordinatorAccount(), COORDINATOR_DOLLARS).isEmpty()) {
      step(
          "Your key no longer mints. The coordinator %s needs %s for probes and complaints."
              .formatted(coordinatorAccount(), Units.dollars(COORDINATOR_DOLLARS)));
    }
  }

  private void setUp(Seat seat) throws IOException {
    init("oracle", seat.name(), folder.description().toAbsolutePath());
    if (!seat.isPanel() && file.oracles().bondMin().signum() > 0) {
      folder.stake(seat, file.oracles().bondMin());
    }
  }

  /** A role's {@code init} writes its configuration last. */
  private void init(String role, String name, Path network, String... more) throws IOException {
    if (Files.exists(folder.root().resolve(name).resolve(role + ".json"))) {
      return;
    }
    List<String> options = new ArrayList<>(List.of("--folder=" + name, "--network=" + network));
    file.rpc().forEach(url -> options.add("--rpc=" + url));
    options.addAll(List.of(more));
    folder.assay(role + " init", options.toArray());
  }

  static List<ComposeProject.Service> services() {
    Map<String, String> roles = new LinkedHashMap<>();
    Seat.all().forEach(seat -> roles.put(seat.name(), "oracle"));
    roles.put(TeamFolder.COORDINATOR, "coordinator");
    roles.put(TeamFolder.PROVIDER, "agent");
    List<ComposeProject.Service> services = new ArrayList<>();
    roles.forEach((name, role) ->
        services.add(
            new ComposeProject.Service(name, role, name, FIRST_MANAGEMENT_PORT + services.size())));
    return services;
  }
}
