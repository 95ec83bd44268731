package network.assay.coordinator.app;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.coordinator.app.monitoring.CoordinatorHealth;
import network.assay.coordinator.app.rentals.RentalServices;
import network.assay.coordinator.app.scheduling.PeriodicTask;
import network.assay.coordinator.app.scheduling.PeriodicTasks;
import network.assay.coordinator.app.services.CaddyProcess;
import network.assay.coordinator.app.services.CertificateWatch;
import network.assay.coordinator.app.services.Forwarders;
import network.assay.coordinator.app.services.Gate;
import network.assay.coordinator.app.services.RelayPeers;
import network.assay.coordinator.app.services.RelayServer;
import network.assay.coordinator.app.services.ServiceDirectory;
import network.assay.coordinator.app.services.ServiceFiles;
import network.assay.coordinator.app.services.ServiceHandOver;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;

/** Services at HTTPS addresses. Spring closes Caddy first, and the relay last. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty(HostingConfiguration.ENABLED)
class HostingConfiguration {
  static final String ENABLED = "assay.coordinator.serves";

  @Bean
  ServiceFiles serviceFiles(CoordinatorConfig config) throws IOException {
    publishedHost(config).ifPresent(config.services().orElseThrow()::requireApartFrom);
    return new ServiceFiles(config.dataFolder());
  }

  private static Optional<String> publishedHost(CoordinatorConfig config) {
    return Optional.of(config.dataFolder().resolve(NetworkDescription.FILE_NAME))
        .filter(Files::exists)
        .flatMap(file -> new NetworkAddress(file.toString(), Optional.empty()).load().coordinator())
        .map(URI::getHost);
  }

  @Bean
  RelayServer serviceRelay(CoordinatorConfig config, NodeCertificate certificate) {
    int port = config.services().orElseThrow().relayPort();
    return new RelayServer(certificate, config.grpcHost(), port);
  }

  @Bean
  RelayPeers relayPeers(CoordinatorConfig config, Database database, RelayServer relay) {
    Optional<String> bound =
        Optional.of(config.grpcHost()).filter(host -> !Set.of("0.0.0.0", "::").contains(host));
    return new RelayPeers(database, config.replicaHost().or(() -> bound), relay.port());
  }

  @Bean
  ServiceDirectory serviceDirectory(
      CoordinatorConfig config,
      RelayServer relay,
      RelayPeers peers,
      NodeCertificate certificate,
      ServiceFiles files,
      CoordinatorHealth health) {
    var forwarders = new Forwarders(peers, certificate.pin());
    health.add("relays", forwarders::health);
    var directory = new ServiceDirectory(config.services().orElseThrow(), relay, forwarders, files);
    health.add("blockList", directory::blockListHealth);
    return directory;
  }

  @Bean
  Gate serviceGate(ServiceDirectory directory) throws IOException {
    return new Gate(directory);
  }

  @Bean
  PeriodicTask sharedServicesTask(
      PeriodicTasks tasks, RentalServices rentals, RelayPeers peers, ChangeNotifier notifier) {
    Runnable step =
        () -> {
          rentals.follow();
          peers.renew();
        };
    // A load balancer sends visitors as soon as Caddy listens.
    step.run();
    PeriodicTask task = tasks.monitored("shared services", Duration.ofSeconds(1), step);
    notifier.on(RentalServices.TOPIC, _ -> task.trigger());
    return task;
  }

  @Bean
  @DependsOn("sharedServicesTask")
  CaddyProcess caddy(
      CoordinatorConfig config, ServiceFiles files, Gate gate, CoordinatorHealth health)
      throws IOException {
    var caddy = new CaddyProcess(config.services().orElseThrow(), files, gate);
    health.add("caddy", caddy::health);
    return caddy;
  }

  @Bean
  ServiceHandOver serviceHandOver(
      CaddyProcess caddy, ServiceDirectory directory, RelayServer relay) {
    return new ServiceHandOver(caddy, directory, relay);
  }

  @Bean
  PeriodicTask serviceTask(PeriodicTasks tasks, ServiceDirectory directory) {
    return tasks.monitored("services", Duration.ofSeconds(1), directory::sweep);
  }

  @Bean
  @DependsOn("caddy")
  PeriodicTask certificateTask(
      PeriodicTasks tasks, ServiceDirectory directory, CoordinatorHealth health) {
    var watch = new CertificateWatch(directory, InstantSource.system());
    health.add("certificates", watch::health);
    return tasks.background("certificates", Duration.ofMinutes(5), watch::refresh);
  }

  @Bean
  PeriodicTask caddyTask(PeriodicTasks tasks, CaddyProcess caddy) {
    return tasks.background("caddy", Duration.ofSeconds(5), caddy::restartIfEnded);
  }
}
