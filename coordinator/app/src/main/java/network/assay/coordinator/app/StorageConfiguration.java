package network.assay.coordinator.app;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.DiskHealth;
import network.assay.contracts.service.KeyFiles;
import network.assay.coordinator.app.monitoring.CoordinatorHealth;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.scheduling.PeriodicTask;
import network.assay.coordinator.app.scheduling.PeriodicTasks;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.DeploymentIdentity;
import network.assay.coordinator.app.store.Lease;
import network.assay.coordinator.app.store.LeaseManager;
import network.assay.coordinator.app.store.Recovery;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;

/** The database, the leases and notifications that coordinators share in it, and large files. */
@Configuration(proxyBeanMethods = false)
@Import({CoordinatorHealth.class, PeriodicTasks.class})
class StorageConfiguration {
  @Bean
  LongSupplier clockMs() {
    return System::currentTimeMillis;
  }

  /**
   * Waits for the RPC endpoints, so that a wrong chain is reported before a database is created.
   */
  @Bean
  @DependsOn("rpc")
  Database database(CoordinatorConfig config) {
    if (config.databaseUrl().isEmpty()) {
      return Database.embedded(config.dataFolder().resolve("postgres"));
    }
    String password =
        KeyFiles.password(config.databasePasswordFile(), Optional.empty(), System.getenv())
            .orElse("");
    return Database.external(config.databaseUrl().get(), config.databaseUser(), password);
  }

  /** Restarts the embedded server. It starts early, because the other beans need the database. */
  @Bean(initMethod = "start")
  PeriodicTask databaseServerTask(PeriodicTasks tasks, Database database) {
    return tasks.background("database server", Duration.ofMillis(200), database::revive);
  }

  /** Refuses a database that belongs to another chain, market or key. */
  @Bean
  @DependsOn("databaseServerTask")
  InitializingBean databaseClaim(
      Database database, RpcEndpoints rpc, Deployment at, Secp256k1.PrivateKey key) {
    return () -> {
      long head = rpc.read("the head", RpcNode::head).number();
      database.run(tx -> {
        DeploymentIdentity.claim(tx, at.chainId(), at.market(), key.address());
        Recovery.begin(tx, head);
      });
    };
  }

  @Bean
  PeriodicTask databaseTask(PeriodicTasks tasks, Database database) {
    return tasks.monitored(
        "database",
        Duration.ofSeconds(2),
        () -> {
          if (!database.answers()) {
            throw new IllegalStateException("the database is not responding");
          }
        });
  }

  /** Closing it releases all leases, so that another coordinator takes over at once. */
  @Bean
  @DependsOn("databaseClaim")
  LeaseManager leases(Database database) {
    return new LeaseManager(database);
  }

  /** The lease for the tasks that only one coordinator of a database runs. */
  @Bean
  Lease leader(LeaseManager leases) {
    return leases.lease("keeper");
  }

  @Bean
  ChangeNotifier notifier(Database database) {
    return new ChangeNotifier(database);
  }

  @Bean
  StoredObjects objects(CoordinatorConfig config, Database database) {
    return config.objects().open(database, config.dataFolder(), config.databaseUrl().isPresent());
  }

  @Bean
  PeriodicTask objectsHealthTask(PeriodicTasks tasks, StoredObjects objects) {
    return tasks.sampled("objects", Duration.ofSeconds(5), objects::health);
  }

  @Bean
  PeriodicTask diskHealthTask(PeriodicTasks tasks, CoordinatorConfig config) {
    return tasks.sampled("disk", Duration.ofSeconds(5), new DiskHealth(config.dataFolder()));
  }

  @Bean
  PeriodicTask incomingTask(PeriodicTasks tasks, StoredObjects objects) {
    return tasks.monitored("incoming", Duration.ofMinutes(1), objects::sweepIncoming);
  }
}
