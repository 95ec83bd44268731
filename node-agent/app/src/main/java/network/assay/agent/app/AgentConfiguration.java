package network.assay.agent.app;

import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import network.assay.agent.app.appeal.Appeals;
import network.assay.agent.app.cards.SharedGpus;
import network.assay.agent.app.chain.ChainTransactions;
import network.assay.agent.app.chain.ContractsChain;
import network.assay.agent.app.chain.Onboarding;
import network.assay.agent.app.challenge.ChallengeAnswer;
import network.assay.agent.app.challenge.ChallengeLoop;
import network.assay.agent.app.challenge.ChallengeTurn;
import network.assay.agent.app.fault.GpuFaults;
import network.assay.agent.app.inference.InferenceService;
import network.assay.agent.app.inference.ModelSelection;
import network.assay.agent.app.job.InputKeyRing;
import network.assay.agent.app.job.ResourceAllocator;
import network.assay.agent.app.journal.SqliteJournal;
import network.assay.agent.app.link.ApprovedTee;
import network.assay.agent.app.link.Channels;
import network.assay.agent.app.link.Endpoint;
import network.assay.agent.app.link.GrpcChallenges;
import network.assay.agent.app.link.GrpcCoordinator;
import network.assay.agent.app.link.GrpcOracles;
import network.assay.agent.app.link.PinnedChannels;
import network.assay.agent.app.program.BaseModels;
import network.assay.agent.app.program.SoldPrograms;
import network.assay.agent.app.readings.ReadingsPublisher;
import network.assay.agent.app.vouchers.SessionLoop;
import network.assay.agent.evidence.SystemClock;
import network.assay.agent.execute.AcceptancePolicy;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Tee;
import network.assay.agent.execute.WorkloadRuntime;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.SharedCards;
import network.assay.agent.gpu.matrix.EngineMultiplier;
import network.assay.agent.gpu.matrix.Engines;
import network.assay.agent.gpu.matrix.MatrixEngine;
import network.assay.agent.runtime.ExactRuntime;
import network.assay.agent.runtime.ModelsRuntime;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.internal.LastKnown;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.GasOutlook;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.DiskHealth;
import network.assay.contracts.service.FollowedSetting;
import network.assay.contracts.service.Health;
import network.assay.contracts.service.network.CommitteePins;
import network.assay.contracts.service.network.OracleProbe;
import network.assay.contracts.service.program.ProgramFiles;
import network.assay.contracts.service.spring.HealthIndicators;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.catalog.ProgramCatalog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.health.registry.HealthContributorRegistry;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.util.function.SingletonSupplier;

/** Wires the agent. A bean is null if its feature is off. Spring closes beans in reverse order. */
@Configuration(proxyBeanMethods = false)
class AgentConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(AgentConfiguration.class);

  /** Lets the code that starts the agent wrap or replace its external dependencies. */
  @FunctionalInterface
  interface PortsWrapper {
    Ports wrap(Ports ports);
  }

  interface GpuSource {
    Gpu open();

    /** Returns why one of this machine's GPUs is unusable, or empty if no problem is known. */
    default Optional<String> problem() {
      return Optional.empty();
    }
  }

  /** Reads the oracles' current addresses. */
  @FunctionalInterface
  interface OracleBook {
    Map<Address, Endpoint> read();
  }

  @Bean
  @Primary
  SqliteStore store(AgentSettings settings) {
    return SqliteStore.open(settings.dataFolder().resolve("agent.db"));
  }

  @Bean
  SqliteJournal journal(SqliteStore store, MeterRegistry registry) {
    return new SqliteJournal(store, AgentMetrics.closedJobs(registry));
  }

  @Bean
  RpcEndpoints rpc(LoadedAgent config) {
    RpcEndpoints rpc =
        RpcEndpoints.open(RpcConfig.of(config.settings().rpc(), config.deployment().chainId()));
    rpc.heads().allowIdle();
    return rpc;
  }

  @Bean
  AssayContracts contracts(RpcEndpoints rpc, LoadedAgent config) {
    return new AssayContracts(rpc, config.deployment());
  }

  @Bean
  TransactionSender sender(RpcEndpoints rpc, LoadedAgent config, SqliteStore store) {
    TransactionSender sender =
        new TransactionSender(
            rpc,
            KeySigner.of(config.providerKey().orElse(config.deviceKey())),
            store,
            SenderConfig.standard(),
            AssayErrors.reasons());
    sender.start();
    return sender;
  }

  @Bean
  DeviceSigner signer(LoadedAgent config, SqliteJournal journal) {
    return new DeviceSigner(config.deviceKey(), config.deployment().markets(), journal);
  }

  @Bean
  ModelsRuntime runtime(LoadedAgent config, AssayContracts contracts) {
    ListedModels.require(config.models(), contracts);
    return ModelsRuntime.load(config.models());
  }

  @Bean
  @Nullable ContainerHost containerHost(
      AgentSettings settings,
      SqliteJournal journal,
      Gpu gpu,
      AssayContracts contracts,
      Optional<SharedGpus> shared) {
    if (settings.containers().isEmpty()) {
      return null;
    }
    AgentContainers.Choice choice = settings.containers().get();
    Path state = choice.state(settings.dataFolder());
    SingletonSupplier<ModelCatalog> catalog =
        SingletonSupplier.of(() -> ModelCatalog.watched(contracts));
    ContainerHost host =
        ContainerHost.of(
            settings,
            AgentContainers.open(
                choice, state, AgentContainers.wanted(journal), gpu, settings.pullRules()),
            state,
            gpu,
            () ->
                settings
                    .inference()
                    .map(section ->
                        ModelSelection.of(
                            section.resolve(), name -> catalog.obtain().select(List.of(name)))),
            new ResourceAllocator(journal)::lentCards,
            () -> shared.map(SharedGpus::heldByModels).orElse(Set.of()));
    host.tests().start();
    return host;
  }

  @Bean
  @Nullable Containers containers(
      LoadedAgent config,
      Optional<ContainerHost> host,
      Optional<SharedGpus> shared,
      InputKeyRing keys,
      AssayContracts contracts,
      TransactionSender sender,
      GrpcOracles oracles) {
    AgentSettings settings = config.settings();
    long outageS =
        settings
            .containers()
            .flatMap(AgentContainers.Choice::rent)
            .map(AgentContainers.Rent::outageS)
            .orElse(0L);
    return settings
        .containers()
        .map(choice ->
            host.orElseThrow()
                .containers()
                .with(keys)
                .with(shared.map(SharedCards.class::cast).orElse(SharedCards.NONE))
                .with(soldPrograms(config, choice, contracts, sender, oracles)))
        .map(containers -> containers.with(settings.offer().paymentTerms(outageS)))
        .orElse(null);
  }

  private static SoldPrograms soldPrograms(
      LoadedAgent config,
      AgentContainers.Choice choice,
      AssayContracts contracts,
      TransactionSender sender,
      GrpcOracles oracles) {
    if (choice.unitsPerJob() < 1) {
      throw new ConfigProblem("containers.unitsPerJob must be at least 1.");
    }
    Path data = config.settings().dataFolder();
    Map<Bytes32, ProgramManifest> programs = ProgramFiles.byId(choice.programs());
    return new SoldPrograms(
        programs,
        data.resolve("programs"),
        contracts,
        new ChainTransactions(sender, Duration.ofMinutes(5)),
        oracles,
        KeySigner.of(config.deviceKey()),
        new LastKnown<>(ProgramCatalog.watchRevoked(contracts)),
        BaseModels.in(choice.state(data)).preparing(programs.values()),
        choice.unitsPerJob());
  }

  @Bean
  InputKeyRing inputKeys(DeviceSigner signer, Tee tee) {
    return new InputKeyRing(signer, tee, new SystemClock());
  }

  @Bean
  Gpu gpu(GpuSource source) {
    return source.open();
  }

  @Bean
  Tee tee(LoadedAgent config, Gpu gpu, GrpcOracles oracles, AssayContracts contracts) {
    return config
        .settings()
        .tee()
        .map(choice -> AgentTee.open(choice, config.deployment().chainId(), new SystemClock(), gpu))
        .<Tee>map(tee ->
            new ApprovedTee(
                    tee,
                    currentCommittee(contracts),
                    oracles::channel,
                    () -> System.nanoTime() / 1_000_000)
                .withContainers(AttestedSandbox.quoting(config.settings(), tee))
                .start())
        .orElseGet(Tee::none);
  }

  private static Supplier<Committee> currentCommittee(AssayContracts contracts) {
    return contracts
        .rpc()
        .watch(
            List.of(contracts.deployment().committee()),
            () -> contracts.committee().committee(contracts.committee().currentEpoch()));
  }

  @Bean
  Channels channels() {
    return new PinnedChannels();
  }

  @Bean
  GrpcOracles oracles(LoadedAgent config, Channels channels, NetworkAddresses addresses) {
    return new GrpcOracles(
        addresses.oraclesWith(config.settings().oracleEndpoints()),
        channels,
        config.deviceKey().address());
  }

  @Bean
  @Nullable ChallengeLoop challenges(
      AgentSettings settings,
      GrpcOracles oracles,
      GrpcCoordinator coordinator,
      DeviceSigner signer,
      AssayContracts contracts,
      ChallengeTurn turn) {
    if (settings.challenges().isEmpty()) {
      return null;
    }
    Eip712Domain committee = contracts.deployment().committeeDomain();
    GrpcChallenges link = new GrpcChallenges(oracles, committee);
    return new ChallengeLoop(
        link,
        new ChallengeAnswer(matrixEngine(settings), link, signer, committee),
        signer,
        currentCommittee(contracts),
        oracles.endpoints().keySet(),
        said -> coordinator.confirmed(said.profile(), said.results()),
        turn);
  }

  private static MatrixEngine matrixEngine(AgentSettings settings) {
    var choice = settings.matrixEngine();
    return Engines.open(choice.engine(), choice.card());
  }

  @Bean
  NetworkAddresses addresses(AgentSettings settings, AssayContracts contracts) {
    var pins =
        contracts
            .rpc()
            .watch(List.of(contracts.deployment().committee()), new CommitteePins(contracts));
    return new NetworkAddresses(settings, pins, OracleProbe::dial);
  }

  @Bean
  SalesGate salesGate(AgentSettings settings, TransactionSender sender) {
    return new SalesGate(sender::gas, settings.dataFolder(), settings.offer().concurrentMax());
  }

  /** Keeps the oracles' endpoints current, because the committee can change at any time. */
  @Bean
  FollowedSetting<Map<Address, Endpoint>> followedOracles(
      OracleBook book,
      NetworkAddresses addresses,
      GrpcOracles oracles,
      Optional<ChallengeLoop> challenges) {
    return new FollowedSetting<>(
        "oracles",
        oracles.endpoints(),
        () -> addresses.oraclesWith(book.read()),
        now -> {
          oracles.listenAt(now);
          challenges.ifPresent(loop -> loop.listenTo(now.keySet()));
        });
  }

  /**
   * Creates the matrix multiplier for jobs. It gets its own engine, so that jobs and GPU challenges
   * do not compete for one engine's memory.
   */
  @Bean
  @Nullable EngineMultiplier multiplier(AgentSettings settings) {
    if (!settings.offer().exactWork()) {
      return null;
    }
    var multiplier = new EngineMultiplier(matrixEngine(settings), System::nanoTime, LOG::warn);
    LOG.info("matrices are multiplied by {}", multiplier.describe());
    return multiplier;
  }

  @Bean
  GrpcCoordinator coordinator(
      LoadedAgent config, NetworkAddresses addresses, Channels channels, DeviceSigner signer) {
    return new GrpcCoordinator(
        () -> addresses.openCoordinator(channels),
        addresses::openServiceRelay,
        signer,
        new SystemClock(),
        config.settings().name());
  }

  @Bean
  Ports ports(
      LoadedAgent config,
      ModelsRuntime runtime,
      Gpu gpu,
      Tee tee,
      SqliteJournal journal,
      RpcEndpoints rpc,
      AssayContracts contracts,
      TransactionSender sender,
      GrpcOracles oracles,
      GrpcCoordinator coordinator,
      Optional<Containers> containers,
      Optional<EngineMultiplier> multiplier) {
    return new Ports(
        multiplier
            .<WorkloadRuntime>map(engine -> new ExactRuntime(runtime, engine))
            .orElse(runtime),
        AcceptancePolicy.takeAll(),
        gpu,
        tee,
        new SystemClock(),
        journal,
        new ContractsChain(rpc, contracts, sender, config.provider()),
        oracles,
        coordinator,
        containers);
  }

  @Bean
  AgentService service(
      LoadedAgent config,
      Ports ports,
      PortsWrapper wrapper,
      DeviceSigner signer,
      InputKeyRing keys,
      AssayContracts contracts,
      TransactionSender sender,
      GpuFaults faults,
      GpuSource gpus,
      SalesGate gate,
      Optional<ChallengeLoop> challenges)
      throws PortException, InterruptedException {
    return AgentService.start(
        config,
        ports,
        wrapper::wrap,
        signer,
        keys,
        new Onboarding(contracts, sender, config.deviceKey(), config.provider()),
        contracts.market().params().bucketS(),
        faults,
        gpus::problem,
        gate,
        () -> challenges.map(ChallengeLoop::standing).orElse("challenges are not answered"));
  }

  /**
   * Starts serving sessions. The {@code AgentService} parameter makes Spring register the device
   * first.
   */
  @Bean
  @Nullable SessionLoop sessions(
      LoadedAgent config,
      NetworkAddresses addresses,
      Channels channels,
      DeviceSigner signer,
      Ports plain,
      PortsWrapper wrapper,
      AssayContracts contracts,
      TransactionSender sender,
      AgentService registered) {
    Ports ports = wrapper.wrap(plain);
    boolean served =
        config.offer().pricePerRequest().isPresent()
            && !config.models().isEmpty()
            && config.deployment().find("RateMarket").isPresent();
    if (!served) {
      return null;
    }
    return SessionLoop.start(
        addresses.openCoordinator(channels),
        config.offer(),
        signer,
        ports.chain(),
        new SystemClock(),
        ports.runtime(),
        contracts.metered(),
        sender,
        config.provider());
  }

  @Bean
  @Nullable Appeals appeals(
      LoadedAgent config,
      AssayContracts contracts,
      SqliteStore store,
      TransactionSender sender,
      AgentService service,
      GrpcOracles oracles) {
    if (config.deployment().find("DisputeCourt").isEmpty()) {
      return null;
    }
    var appeals =
        new Appeals(
            new Appeals.Parts(
                contracts.rpc(),
                contracts,
                store,
                sender,
                KeySigner.of(config.deviceKey()),
                service.book()::kept,
                oracles::endpoints,
                config.settings().appealBudget().orElse(config.settings().stake())));
    appeals.start();
    return appeals;
  }

  @Bean
  Health agentHealth(
      HealthContributorRegistry actuator,
      AgentSettings settings,
      SalesGate gate,
      NetworkAddresses addresses,
      AgentService service,
      RpcEndpoints rpc,
      TransactionSender sender,
      FollowedSetting<Map<Address, Endpoint>> oracles,
      Optional<InferenceService> inference,
      Optional<ReadingsPublisher> readings) {
    Map<String, Supplier<HealthReading>> parts = new LinkedHashMap<>();
    parts.put("agent", service::health);
    parts.put("rpc", rpc::health);
    parts.put("transactions", sender::health);
    parts.put("oracles", oracles::health);
    parts.put("addresses", addresses::health);
    parts.put("gas", () -> gate.gas().map(GasOutlook::health).orElseGet(sender::gasHealth));
    parts.put("disk", new DiskHealth(settings.dataFolder()));
    inference.ifPresent(selling -> parts.put("inference", selling::health));
    readings.ifPresent(publisher -> parts.put("readings", publisher::health));
    Health health = new Health();
    parts.forEach((name, reading) -> {
      health.add(name, reading);
      actuator.registerContributor(name, HealthIndicators.of(reading));
    });
    return health;
  }
}
