package network.assay.coordinator.app;

import io.grpc.BindableService;
import io.micrometer.core.instrument.MeterRegistry;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.answers.internal.OpenQuestions;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.coordinator.app.agents.AgentAuthenticator;
import network.assay.coordinator.app.agents.OracleClients;
import network.assay.coordinator.app.chain.ContractsChain;
import network.assay.coordinator.app.inference.ContractsInferenceChain;
import network.assay.coordinator.app.inference.InferenceChain;
import network.assay.coordinator.app.inference.InferenceMetrics;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.inference.LostSessions;
import network.assay.coordinator.app.inference.http.InferenceHttpConfiguration;
import network.assay.coordinator.app.keys.KeysConfiguration;
import network.assay.coordinator.app.monitoring.CoordinatorHealth;
import network.assay.coordinator.app.scheduling.PeriodicTask;
import network.assay.coordinator.app.scheduling.PeriodicTasks;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Lease;
import network.assay.coordinator.app.store.LeaseManager;
import network.assay.oracle.models.Workloads;
import network.assay.oracle.models.store.ModelStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** The inference market, if the deployment has its contract. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty(InferenceConfiguration.ENABLED)
@Import({InferenceHttpConfiguration.class, KeysConfiguration.class})
class InferenceConfiguration {
  static final String ENABLED = "assay.coordinator.inference";

  private static final Logger LOG = LoggerFactory.getLogger(InferenceConfiguration.class);

  private static final long AUDIT_INTERVAL_MAX_S = 60;

  @Bean
  InferenceChain inferenceChain(
      CoordinatorConfig config,
      ContractsChain chain,
      AssayContracts contracts,
      TransactionSender sender) {
    BigInteger depositMin = BigInteger.valueOf(config.sessionDepositMin());
    return new ContractsInferenceChain(chain, contracts, sender, depositMin);
  }

  @Bean
  InferenceModule inference(
      CoordinatorConfig config,
      InferenceChain chain,
      Database database,
      Deployment at,
      OracleClients oracles,
      Secp256k1.PrivateKey key,
      LongSupplier clockMs) {
    var agents = new AgentAuthenticator(database, at.marketDomain(), clockMs);
    return new InferenceModule(
        new InferenceModule.Dependencies(
            chain,
            database.jdbc(),
            Workloads.all(),
            manifest -> ModelStore.defaults().loadTokenizer(manifest, LOG::info),
            oracles::channels,
            oracles::members,
            oracles::seats,
            hello ->
                agents.greet(hello.getWords().toByteArray(), hello.getSignature().toByteArray()),
            key,
            clockMs,
            config.limits().waiting()));
  }

  @Bean
  KeysConfiguration.Settings keySettings(CoordinatorConfig config) {
    return new KeysConfiguration.Settings(config.apiKeys(), config.receiptRetentionS());
  }

  @Bean
  BindableService inferenceAgents(InferenceModule inference) {
    return inference.agents();
  }

  @Bean
  PeriodicTask replicaTask(PeriodicTasks tasks, LeaseManager leases, InferenceModule inference) {
    return tasks.background(
        "inference replicas",
        Duration.ofSeconds(2),
        () -> {
          // Agents would keep looking for a replica that has closed its port.
          if (!leases.hasSuccessor()) {
            inference.announceReplica();
          }
        });
  }

  @Bean
  PeriodicTask demandTask(PeriodicTasks tasks, InferenceModule inference) {
    return tasks.background("inference demand", Duration.ofSeconds(10), inference::flushDemand);
  }

  @Bean
  PeriodicTask receiptRetentionTask(
      PeriodicTasks tasks, CoordinatorConfig config, Lease leader, InferenceModule inference) {
    return tasks.background(
        "inference retention",
        Duration.ofMinutes(10),
        leader.whileHeld(() -> config.receiptRetentionS().ifPresent(inference.receipts()::prune)));
  }

  @Bean
  PeriodicTask inferenceOfferTask(
      PeriodicTasks tasks,
      InferenceModule inference,
      ChangeNotifier notifier,
      CoordinatorHealth health) {
    notifier.add(inference.offers().standings());
    health.add("probes", inference::probeHealth);
    health.add("audits", inference::auditHealth);
    return tasks.background("inference offers", Duration.ofSeconds(10), inference::refreshOffers);
  }

  @Bean
  PeriodicTask salesTask(PeriodicTasks tasks, InferenceModule inference, CoordinatorHealth health) {
    health.add("sales", inference.sales()::health);
    return tasks.background("inference sales", Duration.ofSeconds(5), inference.sales()::refresh);
  }

  @Bean
  @ConditionalOnBooleanProperty(MetricsConfiguration.ENABLED)
  InferenceMetrics inferenceMetrics(
      MeterRegistry meters, InferenceModule inference, Database database) {
    return new InferenceMetrics(meters, inference, database.jdbc());
  }

  @Bean
  PeriodicTask inferenceSessionTask(PeriodicTasks tasks, Lease leader, InferenceModule inference) {
    return tasks.background(
        "inference sessions", Duration.ofSeconds(1), leader.whileHeld(inference::sweepSessions));
  }

  @Bean
  PeriodicTask lostSessionTask(
      PeriodicTasks tasks, Lease leader, Database database, ContractsChain chain) {
    var lost = new LostSessions(database.jdbc(), chain::hasSent);
    return tasks.background("lost sessions", Duration.ofSeconds(1), leader.whileHeld(lost::sweep));
  }

  @Bean
  PeriodicTask inferenceAuditTask(PeriodicTasks tasks, Lease leader, InferenceModule inference) {
    long holdS = inference.chain().terms().params().holdS();
    Duration interval = Duration.ofSeconds(Math.clamp(holdS / 2, 1, AUDIT_INTERVAL_MAX_S));
    return tasks.background(
        "inference audits", interval, leader.whileHeld(inference::sweepReceipts));
  }

  @Bean
  PeriodicTask questionTask(
      PeriodicTasks tasks, Lease leader, AssayContracts contracts, InferenceModule inference) {
    Supplier<List<AnswerCalls.Asked>> open =
        OpenQuestions.of(contracts.rpc(), AnswerCalls.all(contracts));
    return tasks.background(
        "questions",
        Duration.ofSeconds(1),
        leader.whileHeld(() -> inference.answers().sweep(open.get())));
  }
}
