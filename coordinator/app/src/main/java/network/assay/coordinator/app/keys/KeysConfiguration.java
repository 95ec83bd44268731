package network.assay.coordinator.app.keys;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.JournalledSender;
import network.assay.coordinator.app.gas.Prepayments;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.inference.http.InferenceController;
import network.assay.coordinator.app.scheduling.PeriodicTask;
import network.assay.coordinator.app.scheduling.PeriodicTasks;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Lease;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;

/** Hosted keys. Those that exist work, and can be revoked, even without the section apiKeys. */
@Configuration(proxyBeanMethods = false)
@Import(KeysController.class)
public class KeysConfiguration {
  /** What coordinator.json says about keys. */
  public record Settings(Optional<ApiKeysConfig> config, Optional<Long> receiptRetentionS) {}

  @Bean
  HostedKeys hostedKeys(
      Settings settings,
      Database database,
      Chain chain,
      AssayContracts contracts,
      InferenceModule inference,
      Prepayments prepayments,
      Secp256k1.PrivateKey key,
      LongSupplier clockMs) {
    InstantSource clock = () -> Instant.ofEpochMilli(clockMs.getAsLong());
    var accounts = new KeyAccounts(key, contracts, new KeyRows(database.jdbc()), clock);
    var sessions = new KeySessions(database, inference, accounts);
    return new HostedKeys(
        settings.config(), database, chain, inference, prepayments, accounts, sessions, clock);
  }

  /** Releases the lease at shutdown. A bean of its type would compete with the leader's. */
  @Bean
  DisposableBean keyLeaseRelease(HostedKeys keys) {
    return keys.sessions().lease()::close;
  }

  @Bean
  KeyClients keyClients(HostedKeys keys, InferenceController routes) {
    return new KeyClients(keys, routes);
  }

  /** Before the routes of x402, which have some of the same paths. */
  @Bean
  @Order(Ordered.HIGHEST_PRECEDENCE)
  RouterFunction<ServerResponse> keyRoutes(HostedKeys keys, KeyClients clients) {
    return new KeyRoutes(keys, clients).router();
  }

  @Bean
  PeriodicTask keyClientTask(PeriodicTasks tasks, HostedKeys keys, KeyClients clients) {
    return tasks.background(
        "key clients",
        Duration.ofSeconds(5),
        () -> {
          keys.sessions().lease().renew();
          clients.dropIdle();
        });
  }

  @Bean
  PeriodicTask keyReturnTask(
      PeriodicTasks tasks, Lease leader, HostedKeys keys, TransactionSender sender) {
    var returns = new KeyReturns(keys, new JournalledSender(sender));
    return tasks.background("key returns", Duration.ofSeconds(1), leader.whileHeld(returns::sweep));
  }

  @Bean
  PeriodicTask keyChargeTask(PeriodicTasks tasks, Lease leader, HostedKeys keys) {
    Runnable step =
        () -> {
          keys.charges().sweep(keys.nowS());
          keys.sessions().endOrphans();
        };
    return tasks.background("key charges", Duration.ofSeconds(5), leader.whileHeld(step));
  }

  @Bean
  PeriodicTask keyRetentionTask(
      PeriodicTasks tasks, Lease leader, HostedKeys keys, Settings settings) {
    Runnable step =
        () -> {
          keys.charges().sweepReleased(keys.nowS());
          settings.receiptRetentionS().ifPresent(ageS -> keys.charges().prune(keys.nowS() - ageS));
        };
    return tasks.background("key retention", Duration.ofMinutes(10), leader.whileHeld(step));
  }
}
