package network.assay.coordinator.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.FollowedSetting;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.spring.ServiceApplication;
import network.assay.contracts.service.wallet.Invitations;
import network.assay.coordinator.app.agents.AgentServer;
import network.assay.coordinator.app.agents.OracleClients;
import network.assay.coordinator.app.agents.OracleEntry;
import network.assay.coordinator.app.faucet.Faucet;
import network.assay.coordinator.app.monitoring.CoordinatorHealth;
import network.assay.coordinator.app.orders.Deposits;
import network.assay.coordinator.app.store.LeaseManager;
import network.assay.coordinator.app.web.FirstVisit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.TaskScheduler;

/**
 * One running coordinator: a Spring context made of this package's configuration classes. Several
 * can run in one process, each with its own data folder. After a crash, the next start resumes from
 * the database and the chain.
 */
public final class CoordinatorNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorNode.class);

  /** Beans are created in this order and closed in reverse. */
  private static final Class<?>[] CONFIGURATIONS = {
    StorageConfiguration.class,
    ChainConfiguration.class,
    FollowerConfiguration.class,
    StatisticsConfiguration.class,
    OrderConfiguration.class,
    JobConfiguration.class,
    RetentionConfiguration.class,
    PaymentConfiguration.class,
    WithdrawalConfiguration.class,
    InferenceConfiguration.class,
    HostingConfiguration.class,
    ClusterConfiguration.class,
    AgentConfiguration.class,
    RentalConfiguration.class,
    HttpConfiguration.class,
    MetricsConfiguration.class
  };

  private static final Map<String, Object> PROPERTIES =
      Map.of(
          "spring.lifecycle.timeout-per-shutdown-phase", "20s",
          // Without the chain, gas or oracles, a coordinator still serves results and receipts.
          "management.endpoint.health.group.readiness.include", "readinessState,database",
          "management.metrics.distribution.slo.http.server.requests", "10ms,50ms,250ms,1s,5s,30s");

  private final ConfigurableApplicationContext context;
  private final Address address;
  private final Bytes32 tlsPin;
  private final int grpcPort;
  private final FirstVisit warmUp;

  private CoordinatorNode(ConfigurableApplicationContext context, String host) {
    this.context = context;
    this.address = context.getBean(Secp256k1.PrivateKey.class).address();
    this.tlsPin = context.getBean(NodeCertificate.class).pin();
    this.grpcPort = context.getBean(AgentServer.class).port();
    this.warmUp = FirstVisit.begin(host, httpPort());
    LOG.info("coordinator {} serves consumers on {}, agents on {}", address, httpPort(), grpcPort);
  }

  /**
   * Starts a coordinator with the address book and key that the configuration names.
   *
   * @throws ConfigProblem if a setting or file is unusable
   */
  public static CoordinatorNode start(CoordinatorConfig config) {
    if (Files.exists(config.dataFolder().resolve(CoordinatorFolder.RESTORING))) {
      throw new ConfigProblem("A restore has not finished. Repeat 'assay coordinator restore'.");
    }
    try {
      Deployment at = Deployment.parse(Files.readAllBytes(config.deploymentFile()));
      Path keyFile = config.keyFile().orElse(config.dataFolder().resolve("coordinator.key"));
      Optional<String> password =
          KeyFiles.password(config.keyPasswordFile(), Optional.empty(), System.getenv());
      return start(config, at, KeyFiles.loadOrGenerate(keyFile, password));
    } catch (IOException e) {
      throw new ConfigProblem("Cannot read the address book " + config.deploymentFile(), e);
    }
  }

  /** Starts a coordinator with this address book and key instead of the configured files. */
  public static CoordinatorNode start(
      CoordinatorConfig config, Deployment at, Secp256k1.PrivateKey key) {
    Path certificate = config.dataFolder().resolve("coordinator-tls.pem");
    ConfigurableApplicationContext context =
        new ServiceApplication("coordinator", CONFIGURATIONS)
            .listen(config.httpHost(), config.httpPort())
            .management(config.managementListen())
            .properties(PROPERTIES)
            .properties(HttpConfiguration.PROPERTIES)
            .properties(features(config, at))
            .singleton(config)
            .singleton(at)
            .singleton(key)
            .singleton(NodeCertificate.loadOrGenerate(certificate))
            .run();
    context.getBean(LeaseManager.class).volunteer();
    return new CoordinatorNode(context, config.httpHost());
  }

  private static Map<String, ?> features(CoordinatorConfig config, Deployment at) {
    // The HTTP port is public, so metrics are served only on the management port.
    boolean metrics = config.managementListen().isPresent();
    return Map.of(
        HttpConfiguration.FAUCET,
        Faucet.perHour(at, config.faucetPerHour()) > 0,
        HttpConfiguration.INVITATIONS,
        Invitations.exist(at),
        HttpConfiguration.X402,
        Deposits.of(at).isPresent(),
        InferenceConfiguration.ENABLED,
        at.find(InferenceCalls.CONTRACT).isPresent(),
        HostingConfiguration.ENABLED,
        config.services().isPresent(),
        ClusterConfiguration.ENABLED,
        config.clusters().isPresent(),
        "server.tomcat.max-connections",
        config.limits().connections(),
        MetricsConfiguration.ENABLED,
        metrics,
        "management.endpoints.web.exposure.include",
        metrics ? "health,prometheus" : "health");
  }

  /** Reloads the oracles from the source every second, so that a rotation needs no restart. */
  public void followOracles(Supplier<List<OracleEntry>> source) {
    OracleClients oracles = context.getBean(OracleClients.class);
    var setting = new FollowedSetting<>("oracles", oracles.configured(), source, oracles::ask);
    context.getBean(CoordinatorHealth.class).add("oracles", setting::health);
    var _ =
        context
            .getBean(TaskScheduler.class)
            .scheduleWithFixedDelay(setting::refresh, Duration.ofSeconds(1));
  }

  /** The port for consumers. */
  public int httpPort() {
    return ServiceApplication.port(context);
  }

  /** The port for agents. */
  public int grpcPort() {
    return grpcPort;
  }

  /** The port of the Actuator endpoints. */
  public int managementPort() {
    return ServiceApplication.managementPort(context);
  }

  /** The SHA-256 of the TLS key, which agents pin. */
  public Bytes32 tlsPin() {
    return tlsPin;
  }

  /** The matcher of orders, which pays gas. */
  public Address address() {
    return address;
  }

  /** Whether every health component is UP. */
  public boolean isUp() {
    return context.isActive()
        && context.getBean(CoordinatorHealth.class).get().level().equals("UP");
  }

  /** Hands over to another coordinator if there is one, and waits for the running answers. */
  public void drain(Duration timeout) throws InterruptedException {
    new CoordinatorDrain(context).run(timeout);
  }

  /** Finishes the requests in progress, stops the tasks and releases the leases. */
  @Override
  public void close() {
    warmUp.close();
    context.close();
  }
}
