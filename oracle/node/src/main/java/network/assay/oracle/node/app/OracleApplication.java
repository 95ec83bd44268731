package network.assay.oracle.node.app;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.service.DiskHealth;
import network.assay.contracts.service.network.DescribedOracles;
import network.assay.contracts.service.preflight.DriverWatch;
import network.assay.contracts.service.spring.HealthIndicators;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.dispute.Disputes;
import network.assay.oracle.node.engine.OracleEngine;
import network.assay.oracle.node.evidence.Retention;
import network.assay.oracle.node.inference.engines.ModelLoader;
import network.assay.oracle.node.keeper.Keeper;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.node.operate.AccountMonitor;
import network.assay.oracle.node.operate.AppealMonitor;
import network.assay.oracle.node.operate.Gauges;
import network.assay.oracle.node.operate.OperatorController;
import network.assay.oracle.node.operate.OperatorService;
import network.assay.oracle.node.peer.PeerMonitor;
import network.assay.oracle.node.peer.PublishedAddress;
import network.assay.oracle.node.read.ProblemHandler;
import network.assay.oracle.node.read.ReadController;
import network.assay.oracle.node.read.ReadService;
import network.assay.oracle.node.read.StreamController;
import network.assay.oracle.node.store.SharedStore;
import network.assay.oracle.node.trace.OtlpSpans;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.SchedulingConfigurer;

/** The beans of an active node. A bean that takes the engine is closed before it. */
@Configuration(proxyBeanMethods = false)
@Import({
  HealthController.class,
  OperatorController.class,
  ProblemHandler.class,
  ReadController.class,
  StreamController.class
})
class OracleApplication {
  private final OracleConfig config;
  private final NodeResources resources;

  OracleApplication(OracleConfig config, NodeResources resources) {
    this.config = config;
    this.resources = resources;
  }

  @Bean
  OracleEngine engine(PrometheusMeterRegistry registry, Optional<ModelLoader> models)
      throws IOException {
    OracleEngine engine =
        OracleEngine.start(
            resources.parts(),
            resources.inference().map(InferenceResources::audits),
            resources.disputes().map(Disputes::service),
            new Metrics(registry));
    models.ifPresent(loader -> engine.watch("models", loader::health));
    engine.watch("account", resources.account()::health);
    engine.warn("rpc", resources.rpc()::health);
    engine.watch("appeals", resources.appeals()::health);
    if (resources.parts().store() instanceof SharedStore shared) {
      shared.holdWhile(engine::isDeciding);
    }
    Gauges.register(
        engine.inside(),
        engine::status,
        resources.account(),
        resources.appeals(),
        config.dataFolder());
    return engine;
  }

  @Bean
  Watchdog watchdog(OracleEngine engine) throws IOException {
    RetryingSigner signer = resources.signer();
    // A pair's store is elsewhere, so nothing may have created the folder yet.
    DiskHealth disk = new DiskHealth(Files.createDirectories(config.dataFolder()));
    Watchdog watchdog = new Watchdog(signer, disk, engine::isDeciding);
    engine.warn("disk", watchdog::diskHealth);
    engine.watch("signer", signer::health);
    signer.onError(() -> engine.metrics().count("signer_errors"));
    return watchdog;
  }

  /** Its engines choose their GPUs at their start. */
  @Bean
  @Nullable DriverWatch driverWatch(OracleEngine engine) throws InterruptedException {
    if (config.inference().isEmpty()) {
      return null;
    }
    DriverWatch watch = DriverWatch.start(Set::of);
    engine.warn(
        "gpu",
        () -> watch.problem().map(HealthReading::degraded).orElse(HealthReading.up("no fault")));
    return watch;
  }

  @Bean
  DescribedOracles describedOracles(OracleEngine engine) {
    engine.warn("description", resources.addresses().described()::health);
    return resources.addresses().described();
  }

  @Bean
  PeerMonitor peerMonitor(OracleEngine engine) {
    PeerMonitor peers =
        new PeerMonitor(resources.addresses(), engine.inside().links(), resources.parts().chain());
    engine.warn("peers", peers::health);
    engine.metrics().gauge("peers_missing", () -> peers.missing().size());
    return peers;
  }

  @Bean
  PublishedAddress publishedAddress(OracleEngine engine) {
    engine.warn("address", resources.published()::health);
    return resources.published();
  }

  /** Part of liveness too, because only a restart revives a halted event loop. */
  @Bean
  HealthIndicator eventLoop(OracleEngine engine) {
    return () -> (engine.isDeciding() ? Health.up() : Health.down()).build();
  }

  /** Readiness ignores the peers, which could never connect to a node that waits for them. */
  @Bean
  HealthIndicator chain() {
    return HealthIndicators.of(resources.parts().chain()::health);
  }

  @Bean
  @Nullable ModelLoader models() {
    return resources.inference().map(InferenceResources::models).orElse(null);
  }

  @Bean
  AccountMonitor accountMonitor() {
    return resources.account();
  }

  @Bean
  AppealMonitor appealMonitor() {
    return resources.appeals();
  }

  @Bean
  SchedulingConfigurer archiveUpkeep() {
    return tasks -> tasks.addFixedDelayTask(resources.archive()::keepUp, Duration.ofHours(1));
  }

  @Bean
  Retention retention() {
    return new Retention(
        resources.parts().store(), resources.parts().chain(), resources.parts().retentionS());
  }

  @Bean
  @Nullable Disputes disputes(OracleEngine engine) {
    resources
        .disputes()
        .ifPresent(disputes -> {
          engine.watch("disputes", disputes::health);
          disputes.start();
        });
    return resources.disputes().orElse(null);
  }

  @Bean
  @DependsOn("engine")
  @Nullable Keeper keeper() {
    resources.keeper().ifPresent(Keeper::start);
    return resources.keeper().orElse(null);
  }

  @Bean
  @Nullable OtlpSpans traces(OracleEngine engine) {
    Optional<OtlpSpans> spans =
        config
            .tracesUrl()
            .map(url ->
                new OtlpSpans(
                    url, engine.address(), () -> engine.metrics().count("spans_dropped")));
    spans.ifPresent(engine.inside().cases()::trace);
    return spans.orElse(null);
  }

  @Bean
  OperatorService operatorService(
      OracleEngine engine, PeerMonitor peers, Optional<ModelLoader> models) {
    return new OperatorService(engine, peers, resources.account(), resources.appeals(), models);
  }

  @Bean
  ReadService readService(OracleEngine engine) {
    return new ReadService(resources.parts().store(), resources.parts().chain(), engine.address());
  }
}
