package network.assay.coordinator.app;

import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import network.assay.coordinator.app.clusters.RelayHost;
import network.assay.coordinator.app.clusters.Relays;
import network.assay.coordinator.app.scheduling.PeriodicTask;
import network.assay.coordinator.app.scheduling.PeriodicTasks;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.LeaseManager;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The relays of clusters. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty(ClusterConfiguration.ENABLED)
class ClusterConfiguration {
  static final String ENABLED = "assay.coordinator.relays";

  @Bean
  Relays clusterRelays(
      CoordinatorConfig config, Database database, LeaseManager leases, LongSupplier clockMs)
      throws IOException {
    var host = new RelayHost(config.clusters().orElseThrow(), config.dataFolder());
    return new Relays(host, database, leases.lease("relays"), clockMs);
  }

  @Bean
  PeriodicTask relayTask(PeriodicTasks tasks, Relays relays) {
    return tasks.background("relays", Duration.ofSeconds(1), relays::step);
  }
}
