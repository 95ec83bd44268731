package network.assay.agent.app;

import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.agent.app.cards.SharedGpus;
import network.assay.agent.app.chain.Onboarding;
import network.assay.agent.app.confidential.OwnServers;
import network.assay.agent.app.fault.GpuFaults;
import network.assay.agent.app.inference.CatalogSource;
import network.assay.agent.app.inference.ContractMarket;
import network.assay.agent.app.inference.EngineOpener;
import network.assay.agent.app.inference.InferenceService;
import network.assay.agent.app.job.ResourceAllocator;
import network.assay.agent.app.journal.SqliteJournal;
import network.assay.agent.app.link.Channels;
import network.assay.agent.app.link.GrpcOracles;
import network.assay.agent.app.trial.CommitteeTrials;
import network.assay.agent.evidence.SystemClock;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.Tee;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.service.ConfigProblem;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.models.store.ModelStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Wires the inference market. Nothing is opened or read where it is not configured. */
@Configuration(proxyBeanMethods = false)
class InferenceConfiguration {
  /** A file of its own, so that a request never waits for a job's write. */
  @Bean
  @Nullable SqliteStore inferenceStore(LoadedAgent config) {
    boolean deployed = config.deployment().find(InferenceCalls.CONTRACT).isPresent();
    if (config.inference().isPresent() && !deployed) {
      String problem =
          "\"inference\" is set, but the address book has no " + InferenceCalls.CONTRACT + ".";
      if (config.models().isEmpty()) {
        throw new ConfigProblem(problem + " The agent has nothing else to sell.");
      }
      LoggerFactory.getLogger(InferenceConfiguration.class)
          .warn("{} No inference is sold.", problem);
    }
    return config.inference().isPresent() && deployed
        ? SqliteStore.open(config.settings().dataFolder().resolve("inference.db"))
        : null;
  }

  /** Containers depend on it, so no job gets a GPU on which a killed agent left a server. */
  @Bean
  @Nullable SharedGpus sharedGpus(
      AgentSettings settings, SqliteJournal journal, Gpu gpu, GpuFaults faults)
      throws InterruptedException {
    ResourceAllocator jobs = new ResourceAllocator(journal);
    // Models leave a failed GPU as they leave a rented one.
    Supplier<Set<String>> taken =
        () ->
            Stream.concat(jobs.lentCards().stream(), faults.failed().stream())
                .collect(Collectors.toSet());
    Optional<SharedGpus> shared = SharedGpusSetup.of(settings, gpu, taken);
    if (shared.isPresent()) {
      shared.get().missingGpu().ifPresent(LoggerFactory.getLogger(SharedGpus.class)::warn);
      SharedGpusSetup.stopServers(settings, shared.get());
    }
    return shared.orElse(null);
  }

  /** Depends on the job service, which registers the device and stakes. */
  @Bean
  @Nullable InferenceService inference(
      LoadedAgent config,
      @Qualifier("inferenceStore") Optional<SqliteStore> store,
      AgentService registered,
      DeviceSigner signer,
      SalesGate gate,
      NetworkAddresses addresses,
      Channels channels,
      Tee tee,
      RpcEndpoints rpc,
      AssayContracts contracts,
      TransactionSender sender,
      GrpcOracles oracles,
      Optional<SharedGpus> gpus,
      EngineOpener engines) {
    if (store.isEmpty()) {
      gpus.ifPresent(SharedGpus::endPreparation);
      return null;
    }
    if (config.providerKey().isEmpty() && !contracts.inference().params().clears()) {
      throw new ConfigProblem(
          "The inference market of release 0.2.0 needs the provider's key. Set 'providerKeyFile'.");
    }
    EngineOpener onOwnGpus =
        new PlacedEngines(
            engines, config.settings(), registered.ports().gpu(), registered.gpuHealth(), gpus);
    Optional<OwnServers> ownServers =
        config
            .settings()
            .tee()
            .flatMap(AgentTee.Choice::checkpoints)
            .map(hosting ->
                new OwnServers(
                    hosting,
                    ModelStore.defaults(),
                    registered.gpuHealth().uuids(),
                    onOwnGpus::open));
    InferenceService service =
        InferenceService.start(
            config.inference().orElseThrow(),
            new InferenceService.Host(
                config.deviceKey(),
                signer,
                () -> addresses.openCoordinator(channels),
                store.get(),
                tee,
                new SystemClock(),
                registered::isWithdrawn,
                gate::obstacle,
                gpus),
            new ContractMarket(
                rpc,
                contracts,
                sender,
                new Onboarding(contracts, sender, config.deviceKey(), config.provider())),
            oracles,
            new CatalogSource(
                ModelCatalog.watched(contracts), ModelStore.defaults(), onOwnGpus, ownServers),
            new CommitteeTrials(
                contracts,
                oracles,
                config.deviceKey(),
                config.providerKey().orElse(config.deviceKey()),
                sender));
    gate.reserve(service::gasOwed);
    return service;
  }
}
