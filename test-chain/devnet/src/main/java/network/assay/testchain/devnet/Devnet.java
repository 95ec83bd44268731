package network.assay.testchain.devnet;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import network.assay.agent.app.AgentStatus;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.deploy.Deployer;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.NodeCertificate;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelRegistration;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.RequestRefused;

/** A complete network on this machine. Closing it stops its parts in reverse order of starting. */
public final class Devnet implements AutoCloseable {

  static final BigInteger CONSUMER_DOLLARS = BigInteger.valueOf(1_000_000_000);
  static final BigInteger PROVIDER_DOLLARS = BigInteger.valueOf(200_000_000);

  /**
   * The key name of a second consumer wallet, which buys inference. It is separate so that its
   * sessions do not change the balances that are checked for the first wallet.
   */
  static final String TOKEN_BUYER = "token-buyer";

  private final DevnetLayout layout;
  private final Progress progress;
  private final DevnetFiles files;
  private final List<ProviderSetup> providers;
  private final MarketParams market;
  private final CourtParams court;
  private final DevnetSetup setup;
  private final RunningParts parts;
  private final DevnetRoles roles;
  private final ModelLoads loads = new ModelLoads(InstantSource.system());

  @SuppressWarnings("NullAway.Init") // set during preparation, before the object is returned
  private TestChain chain;

  @SuppressWarnings("NullAway.Init")
  private RpcEndpoints rpc;

  @SuppressWarnings("NullAway.Init")
  private AssayContracts contracts;

  /** Sends transactions from the funder's account. */
  @SuppressWarnings("NullAway.Init")
  private TransactionSender sender;

  private Devnet(
      Path folder,
      List<ProviderSetup> providers,
      Progress progress,
      MarketParams market,
      CourtParams court,
      int oracleCount) {
    this.market = market;
    this.court = court;
    this.layout = new DevnetLayout(folder);
    this.progress = progress;
    this.providers = List.copyOf(providers);
    this.files = new DevnetFiles(layout, oracleCount);
    this.setup = new DevnetSetup(layout, files, this.providers);
    this.parts = new RunningParts(progress);
    this.roles = new DevnetRoles(layout, parts, loads);
  }

  /**
   * Starts the chain, deploys the contracts, funds the accounts and writes every role's
   * configuration. Starts no role.
   *
   * @param folder an empty or new folder
   */
  public static Devnet prepare(
      TestChain.Kind kind, Path folder, List<ProviderSetup> providers, Progress progress) {
    return prepare(kind, folder, providers, progress, DevnetFiles.ORACLES);
  }

  /** Prepares a network with a committee of {@code oracleCount} oracles, which must be 3f+1. */
  public static Devnet prepare(
      TestChain.Kind kind,
      Path folder,
      List<ProviderSetup> providers,
      Progress progress,
      int oracleCount) {
    return prepare(
        (data, funder) -> TestChain.start(kind, data, funder),
        folder,
        providers,
        progress,
        MarketParams.development(),
        CourtParams.development(),
        oracleCount);
  }

  public static Devnet prepare(
      Path folder, List<ProviderSetup> providers, Progress progress, MarketParams market) {
    return prepare(folder, providers, progress, market, CourtParams.development());
  }

  public static Devnet prepare(
      Path folder,
      List<ProviderSetup> providers,
      Progress progress,
      MarketParams market,
      CourtParams court) {
    return prepare(TestChain.Kind.ANVIL, folder, providers, progress, market, court);
  }

  /** Prepares a network. {@code start} starts the chain, given its folder and the funder. */
  public static Devnet prepare(
      BiFunction<Path, Address, TestChain> start,
      Path folder,
      List<ProviderSetup> providers,
      Progress progress) {
    return prepare(
        start,
        folder,
        providers,
        progress,
        MarketParams.development(),
        CourtParams.development(),
        DevnetFiles.ORACLES);
  }

  public static Devnet prepare(
      TestChain.Kind kind,
      Path folder,
      List<ProviderSetup> providers,
      Progress progress,
      MarketParams market,
      CourtParams court) {
    return prepare(
        (data, funder) -> TestChain.start(kind, data, funder),
        folder,
        providers,
        progress,
        market,
        court,
        DevnetFiles.ORACLES);
  }

  private static Devnet prepare(
      BiFunction<Path, Address, TestChain> start,
      Path folder,
      List<ProviderSetup> providers,
      Progress progress,
      MarketParams market,
      CourtParams court,
      int oracleCount) {
    Devnet devnet = new Devnet(folder, providers, progress, market, court, oracleCount);
    return devnet.prepared(start, () -> devnet.deploy(plan -> plan));
  }

  private Devnet prepared(BiFunction<Path, Address, TestChain> start, Runnable provideContracts) {
    try {
      startChain(start);
      startSender();
      provideContracts.run();
      setup.fund(rpc, contracts, sender);
      progress.say("Funded the accounts. The consumer has test dollars.");
      writeFiles();
      return this;
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /**
   * Prepares a network on contracts that are already deployed.
   *
   * @param start starts the chain with those contracts, given the chain's folder and the funder
   * @param folder contains the contracts' address book, the oracles' keys, and the key of the
   *     funder, which must also govern the contracts
   */
  public static Devnet adopt(
      BiFunction<Path, Address, TestChain> start,
      Path folder,
      List<ProviderSetup> providers,
      Progress progress) {
    Devnet devnet =
        new Devnet(
            folder,
            providers,
            progress,
            MarketParams.development(),
            CourtParams.development(),
            DevnetFiles.ORACLES);
    return devnet.prepared(start, devnet::readAddressBook);
  }

  /** Prepares a network and starts all its roles in this process. */
  public static Devnet start(
      TestChain.Kind kind, Path folder, List<ProviderSetup> providers, Progress progress) {
    return started(prepare(kind, folder, providers, progress));
  }

  /**
   * Starts a network with shortened telemetry hours and reward weeks.
   *
   * @param openingWindowS overrides the time that a provider has to reveal its sampled work
   */
  public static Devnet start(
      TestChain.Kind kind,
      Path folder,
      List<ProviderSetup> providers,
      Progress progress,
      ShortCalendar calendar,
      OptionalLong openingWindowS) {
    Devnet devnet = prepare(kind, folder, providers, progress, calendar::applyTo);
    openingWindowS.ifPresent(devnet.files::setOpeningWindow);
    return started(devnet);
  }

  /** Prepares a network. {@code adjust} modifies the deployment plan before it is deployed. */
  public static Devnet prepare(
      TestChain.Kind kind,
      Path folder,
      List<ProviderSetup> providers,
      Progress progress,
      UnaryOperator<DeploymentPlan> adjust) {
    return prepare(kind, folder, providers, progress, MarketParams.development(), adjust);
  }

  static Devnet prepare(
      TestChain.Kind kind,
      Path folder,
      List<ProviderSetup> providers,
      Progress progress,
      MarketParams market,
      UnaryOperator<DeploymentPlan> adjust) {
    Devnet devnet =
        new Devnet(
            folder, providers, progress, market, CourtParams.development(), DevnetFiles.ORACLES);
    // Allow more time to accept a job: loading the demo's model can delay an honest device.
    devnet.files.acceptWindowS = 20;
    return devnet.prepared(
        (data, funder) -> TestChain.start(kind, data, funder), () -> devnet.deploy(adjust));
  }

  /** Starts a network on an Anvil that mines instantly, so that benchmarks exclude block time. */
  public static Devnet startInstant(Path folder, List<ProviderSetup> providers, Progress progress) {
    return started(prepare(TestChain::startInstant, folder, providers, progress));
  }

  /** Starts a network with the given challenge window, so that verdicts can be disputed. */
  public static Devnet startDisputable(
      TestChain.Kind kind,
      Path folder,
      List<ProviderSetup> providers,
      Progress progress,
      long challengeWindowS) {
    return started(
        prepare(
            kind,
            folder,
            providers,
            progress,
            MarketParams.development().challengedFor(challengeWindowS),
            CourtParams.development()));
  }

  private static Devnet started(Devnet devnet) {
    try {
      devnet.startRoles(true);
      return devnet;
    } catch (RuntimeException e) {
      devnet.close();
      throw e;
    }
  }

  private void startChain(BiFunction<Path, Address, TestChain> start) {
    Secp256k1.PrivateKey funder = layout.key("funder");
    chain = parts.add(start.apply(layout.chain(), funder.address()));
    rpc = parts.add(RpcEndpoints.open(RpcConfig.of(List.of(chain.rpc()), TestChain.CHAIN_ID)));
    progress.say("Started a local chain (" + chain.version() + ") at " + chain.rpc() + ".");
  }

  private void startSender() {
    Secp256k1.PrivateKey funder = layout.key("funder");
    SqliteStore store = parts.add(SqliteStore.open(layout.folder().resolve("funder.db")));
    sender =
        parts.add(
            new TransactionSender(
                rpc,
                KeySigner.of(funder),
                store,
                DevnetSetup.quickSender(),
                AssayErrors.reasons()));
    sender.start();
  }

  private void deploy(UnaryOperator<DeploymentPlan> adjust) {
    DevnetPanel panel = new DevnetPanel(layout);
    Deployment deployment =
        new Deployer(rpc, sender)
            .deploy(adjust.apply(panel.namedIn(setup.plan(sender.address(), market), court)));
    contracts = new AssayContracts(rpc, deployment);
    try {
      Files.write(layout.deployment(), deployment.toJson());
    } catch (IOException e) {
      throw new DevnetException("cannot write " + layout.deployment(), e);
    }
    progress.say("Deployed the contracts, with a committee of " + oracleCount() + " oracles.");
  }

  /** Reloads the contracts' addresses from the address book, for example after an upgrade. */
  public void readAddressBook() {
    try {
      contracts =
          new AssayContracts(rpc, Deployment.parse(Files.readAllBytes(layout.deployment())));
    } catch (IOException e) {
      throw new DevnetException("Cannot read " + layout.deployment() + ".", e);
    }
  }

  private void writeFiles() {
    files.writeOracles(chain.rpc(), providers);
    new DevnetPanel(layout).writeConfig(chain.rpc(), files.oracles());
    files.writeCoordinator(chain.rpc(), providers);
    Bytes32 pin = coordinatorPin();
    files.writeDescription(contracts.deployment(), chain.rpc(), pin);
    providers.forEach(provider -> files.writeAgent(provider, chain.rpc(), pin));
  }

  private Bytes32 coordinatorPin() {
    Path file = DevnetFiles.made(layout.coordinator()).resolve("coordinator-tls.pem");
    return NodeCertificate.loadOrGenerate(file).pin();
  }

  /** Starts the roles of a prepared network, with or without its oracles. */
  public void startRoles(boolean withOracles) {
    startServices(withOracles);
    startAgents(providers);
  }

  /** Funds and starts more providers on a running network, and gives consumers test dollars. */
  public void addProviders(List<ProviderSetup> added, List<Address> consumers) {
    List<Address> owners = added.stream().map(each -> providerAddress(each.name())).toList();
    Funding funding = new Funding(sender);
    funding.gasMoney(owners);
    funding.dollars(contracts, owners, PROVIDER_DOLLARS);
    funding.dollars(contracts, consumers, CONSUMER_DOLLARS);
    funding.await();
    added.forEach(provider -> files.writeAgent(provider, chain.rpc(), coordinatorPin()));
    startAgents(added);
  }

  /** Starts the coordinator, with or without the oracles. */
  public void startServices(boolean withOracles) {
    List<Callable<Void>> tasks = new ArrayList<>();
    tasks.add(() -> {
      startCoordinator();
      return null;
    });
    if (withOracles) {
      files
          .oracles()
          .forEach(seat ->
              tasks.add(() -> {
                startOracle(seat.index());
                return null;
              }));
    }
    var _ = Parallel.all(tasks);
    progress.say("Started the oracles, and a coordinator at " + files.coordinatorUrl() + ".");
  }

  private void startAgents(List<ProviderSetup> providers) {
    List<Callable<Void>> agentTasks = new ArrayList<>();
    providers.forEach(provider ->
        agentTasks.add(() -> {
          roles.startAgent(provider);
          return null;
        }));
    var _ = Parallel.all(agentTasks);
    progress.say(
        "Providers have registered and staked: "
            + String.join(", ", providers.stream().map(ProviderSetup::name).toList())
            + ".");
  }

  public void startCoordinator() {
    roles.startCoordinator();
  }

  public void stopCoordinator() {
    roles.stopCoordinator();
  }

  void shareAuditors() {
    roles.shareAuditors();
  }

  public void startOracle(int index) throws IOException {
    roles.startOracle(index);
  }

  public void stopOracle(int index) {
    roles.stopOracle(index);
  }

  public void stopAgent(String name) {
    roles.stopAgent(name);
  }

  /** Stops every role and leaves the chain running. {@link #startRoles} starts them again. */
  public void stopRoles() {
    roles.stopAll();
  }

  /** Restarts a provider's stopped agent. */
  public void startAgent(String name) {
    providers.stream().filter(provider -> provider.name().equals(name)).forEach(roles::startAgent);
  }

  /** Sends an account 100 ETH from the funder, and waits for the transfer. */
  public void sendGasMoney(Address account) {
    Funding funding = new Funding(sender);
    BigInteger wei = BigInteger.TEN.pow(20);
    funding.submit(List.of(TxIntent.pay("gas money " + UUID.randomUUID(), account, wei)));
    funding.await();
  }

  /** Gives new accounts ETH for gas and test dollars, and waits for the transfers. */
  void fundWallets(List<Address> accounts) {
    Funding funding = new Funding(sender);
    funding.gasMoney(accounts);
    funding.dollars(contracts, accounts, PROVIDER_DOLLARS);
    funding.await();
  }

  public DevnetLayout layout() {
    return layout;
  }

  public TestChain chain() {
    return chain;
  }

  public RpcEndpoints rpc() {
    return rpc;
  }

  public AssayContracts contracts() {
    return contracts;
  }

  public List<ProviderSetup> providers() {
    return providers;
  }

  public int oracleCount() {
    return files.oracles().size();
  }

  public URI coordinatorUrl() {
    return files.coordinatorUrl();
  }

  public Secp256k1.PrivateKey consumer() {
    return layout.key("consumer");
  }

  public URI agentHealthUrl(String name) {
    return URI.create("http://127.0.0.1:" + roles.agent(name).healthPort() + "/health");
  }

  public AgentStatus agentStatus(String name) {
    return roles.agent(name).status();
  }

  public Address providerAddress(String name) {
    return setup.providerAddress(name);
  }

  /** Creates a client that uses this network's funded consumer wallet. */
  public ConsumerClient consumerClient() {
    return new ConsumerClient(
        files.coordinatorUrl(), contracts.deployment(), KeySigner.of(consumer()), layout.orders());
  }

  public Address deviceAddress(String provider) {
    return KeyFiles.load(layout.agent(provider).resolve("device.key"), Optional.empty()).address();
  }

  /**
   * Registers a model on chain, as {@code assay models add} does. Agents and oracles then load the
   * model without further calls.
   */
  public void list(Manifest model) {
    ListedModel listed = new ModelRegistration(contracts, sender).register(model, _ -> {});
    if (model.modelKind().hasUncheckedBand()) {
      new ModelListing(contracts, sender).adopt(listed.id());
    }
  }

  void list(ProgramManifest program) {
    new ModelRegistration(contracts, sender).register(program, _ -> {});
  }

  /**
   * Returns a builder for an inference client with a funded wallet. The client stores its receipts
   * in the subfolder {@code name}.
   */
  public InferenceClient.Builder inferenceClient(String name) {
    return InferenceClient.builder(
            coordinatorUrl(),
            contracts.deployment(),
            KeySigner.of(layout.key(TOKEN_BUYER)),
            layout.folder().resolve(name))
        .chain(contracts);
  }

  /** Waits until the provider offers the model. The provider and the oracles must load it first. */
  public void awaitTokenOffer(InferenceClient client, String provider, String model) {
    Address device = deviceAddress(provider);
    progress.say("Waiting for provider " + provider + " and the oracles to load " + model + ".");
    loads.await(
        "the provider \"" + provider + "\" to offer " + model,
        progress,
        () -> {
          try {
            return client.offers().stream()
                .anyMatch(offer -> offer.device().equals(device) && offer.name().equals(model));
          } catch (RequestRefused e) {
            // Keep waiting: the coordinator can be slow while this process loads the model.
            progress.say("Still waiting for the offer. " + e.getMessage());
            return false;
          }
        });
  }

  @Override
  public void close() {
    parts.stopUntil(_ -> false);
  }
}
