package network.assay.coordinator.app;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.coordinator.app.monitoring.CoordinatorHealth;
import network.assay.coordinator.app.scheduling.PeriodicTask;
import network.assay.coordinator.app.scheduling.PeriodicTasks;
import network.assay.coordinator.app.services.CaddyProcess;
import network.assay.coordinator.app.services.CertificateWatch;
import network.assay.coordinator.app.services.Gate;
import network.assay.coordinator.app.services.RelayServer;
import network.assay.coordinator.app.services.ServiceDirectory;
import network.assay.coordinator.app.services.ServiceFiles;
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
  ServiceDirectory serviceDirectory(
      CoordinatorConfig config, RelayServer relay, ServiceFiles files, CoordinatorHealth health) {
    var directory = new ServiceDirectory(config.services().orElseThrow(), relay, files);
    health.add("blockList", directory::blockListHealth);
    return directory;
  }

  @Bean
  Gate serviceGate(ServiceDirectory directory) throws IOException {
    return new Gate(directory);
  }

  @Bean
  CaddyProcess caddy(
      CoordinatorConfig config, ServiceFiles files, Gate gate, CoordinatorHealth health)
      throws IOException {
    var caddy = new CaddyProcess(config.services().orElseThrow(), files, gate);
    health.add("caddy", caddy::health);
    return caddy;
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
