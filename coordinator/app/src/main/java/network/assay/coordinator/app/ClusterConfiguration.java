package network.assay.coordinator.app;

import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import network.assay.coordinator.app.clusters.RelayHost;
import network.assay.coordinator.app.clusters.Relays;
import network.assay.coordinator.app.scheduling.PeriodicTask;
import network.assay.coordinator.app.scheduling.PeriodicTasks;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The relays of clusters. Spring ends them before it removes their firewall. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty(ClusterConfiguration.ENABLED)
class ClusterConfiguration {
  static final String ENABLED = "assay.coordinator.relays";

  @Bean
  RelayHost relayHost(CoordinatorConfig config) throws IOException {
    return new RelayHost(config.clusters().orElseThrow(), config.dataFolder());
  }

  @Bean
  Relays clusterRelays(RelayHost host, LongSupplier clockMs) {
    return new Relays(host, clockMs);
  }

  @Bean
  PeriodicTask relayTask(PeriodicTasks tasks, Relays relays) {
    return tasks.background("relays", Duration.ofSeconds(5), relays::sweep);
  }
}
