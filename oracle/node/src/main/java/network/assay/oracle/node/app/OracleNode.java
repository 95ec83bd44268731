package network.assay.oracle.node.app;

import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.preflight.DriverWatch;
import network.assay.contracts.service.spring.ServiceApplication;
import network.assay.contracts.wire.JobView;
import network.assay.contracts.wire.OracleStatus;
import network.assay.oracle.audit.AuditorFactory;
import network.assay.oracle.node.chain.KeyUseMark;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.engine.OracleEngine;
import network.assay.oracle.node.evidence.Judge;
import network.assay.oracle.node.inference.engines.ModelLoader;
import network.assay.oracle.node.operate.OperatorToken;
import network.assay.oracle.node.read.JsonResponses;
import network.assay.oracle.node.read.PublicApiFilter;
import network.assay.oracle.node.rewards.RewardsConfiguration;
import network.assay.oracle.node.telemetry.TelemetryConfiguration;
import network.assay.oracle.node.telemetry.TelemetryParts;
import org.springframework.context.ConfigurableApplicationContext;

/** A running oracle node. It has no static state, so one process can host several. */
public final class OracleNode implements AutoCloseable {
  private final ConfigurableApplicationContext context;
  private final OracleEngine engine;

  private OracleNode(ConfigurableApplicationContext context) {
    this.context = context;
    this.engine = context.getBean(OracleEngine.class);
  }

  public static OracleNode start(OracleConfig config) {
    return start(config, UnaryOperator.identity());
  }

  /** Starts a node with a wrapper around its verifier, to simulate a dishonest oracle. */
  public static OracleNode start(OracleConfig config, UnaryOperator<Judge> judge) {
    return start(config, judge, AuditorFactory::open);
  }

  /** Starts a node with a wrapper around its verifier and custom inference auditors. */
  public static OracleNode start(
      OracleConfig config, UnaryOperator<Judge> judge, ModelLoader.Opener auditors) {
    // Opened before Spring starts, because the standby node of a failover pair blocks here.
    NodeResources resources = NodeResources.open(config, judge, auditors);
    try {
      return new OracleNode(
          application(config, OracleApplication.class)
              .properties(
                  Map.of(
                      "management.endpoint.health.group.liveness.include",
                      "livenessState,eventLoop"))
              .initializer(context -> {
                context.registerBean(NodeResources.class, () -> resources);
                resources
                    .telemetry()
                    .ifPresent(telemetry -> {
                      context.registerBean(TelemetryParts.class, () -> telemetry);
                      context.registerBean(TelemetryConfiguration.class);
                      context.registerBean(RewardsConfiguration.class);
                    });
                config
                    .api()
                    .ifPresent(api ->
                        context.registerBean(
                            PublicApiFilter.class, () -> new PublicApiFilter(api)));
              })
              .run());
    } catch (RuntimeException e) {
      resources.abandon();
      throw e;
    }
  }

  /** Builds a Spring application that listens on the configured health and management ports. */
  static ServiceApplication application(OracleConfig config, Class<?> source) {
    OracleConfig.Listen at = config.healthListen();
    return new ServiceApplication("oracle", source, JsonResponses.class, OperatorToken.class)
        .listen(at.host(), at.port())
        .management(config.managementListen().map(OracleConfig.Listen::toString))
        .singleton(config);
  }

  /**
   * Records on chain that this oracle key has been used, so that a node that later starts with this
   * key and an empty database can detect the data loss. Does nothing if a separate account pays for
   * gas.
   */
  public void markKeyUsed() {
    NodeResources resources = bean(NodeResources.class);
    if (resources.sender().address().equals(address())) {
      new KeyUseMark(resources.contracts(), address())
          .missing()
          .ifPresent(resources.sender()::enqueue);
    }
  }

  OracleEngine engine() {
    return engine;
  }

  <T> T bean(Class<T> type) {
    return context.getBean(type);
  }

  public Address address() {
    return engine.address();
  }

  /** Returns the SHA-256 of the node's TLS public key (its SubjectPublicKeyInfo). */
  public Bytes32 pin() {
    return bean(NodeResources.class).pin();
  }

  /** Returns the port that providers' agents and other clients connect to. */
  public int ingressPort() {
    return engine.ingressPort();
  }

  /** Returns the port that other oracles connect to. */
  public int peerPort() {
    return engine.peerPort();
  }

  /** Returns the loopback port for health and metrics. */
  public int healthPort() {
    return ServiceApplication.port(context);
  }

  /** Returns the port for probes and Prometheus: {@code managementListen}, or the health port. */
  public int managementPort() {
    return ServiceApplication.managementPort(context);
  }

  /** Returns the port of the public read API, or empty if that API is disabled. */
  public Optional<Integer> apiPort() {
    return Optional.ofNullable(context.getBeanProvider(PublicApiFilter.class).getIfAvailable())
        .map(PublicApiFilter::port);
  }

  public OracleStatus status() {
    return engine.status();
  }

  public JobView job(long jobId) {
    return engine.job(jobId);
  }

  /** Why this process must exit and be restarted. Empty while it should keep running. */
  public Optional<String> exitReason() {
    NodeResources parts = bean(NodeResources.class);
    Optional<String> failure =
        bean(Watchdog.class)
            .failure()
            .or(() -> Optional.ofNullable(engine.haltedBy()).map(Throwable::toString))
            .or(() ->
                context.getBeanProvider(DriverWatch.class).stream()
                    .findFirst()
                    .flatMap(DriverWatch::arrival));
    if (parts.isOneOfTwo()) {
      return failure
          .or(() -> parts.isLeaseLost() ? Optional.of("Its lease has ended.") : Optional.empty())
          .map(cause -> cause + " The other node of this oracle takes over.");
    }
    // A node without a standby keeps running during a safety alarm. A restart would clear the
    // in-memory alarm, and the node would resume signing from a possibly corrupt database.
    return engine.inside().committees().alarm() == null ? failure : Optional.empty();
  }

  @Override
  public void close() {
    context.close();
  }
}
