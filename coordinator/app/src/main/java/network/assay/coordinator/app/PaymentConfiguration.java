package network.assay.coordinator.app;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.coordinator.app.agents.SessionService;
import network.assay.coordinator.app.chain.CommitteeViews;
import network.assay.coordinator.app.chain.ContractsChain;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.pay.PaidRequests;
import network.assay.coordinator.app.scheduling.PeriodicTask;
import network.assay.coordinator.app.scheduling.PeriodicTasks;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Lease;
import network.assay.coordinator.app.vouchers.PaidSessions;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Payments over HTTP 402. */
@Configuration(proxyBeanMethods = false)
class PaymentConfiguration {
  @Bean
  PaymentModule.Parts paymentParts(
      CoordinatorConfig config,
      Database database,
      ContractsChain chain,
      QuoteService quotes,
      OrderIntake intake,
      SessionService sessions,
      CommitteeViews committee) {
    BigInteger depositMin = BigInteger.valueOf(config.sessionDepositMin());
    return new PaymentModule.Parts(
        database, chain, chain, quotes, intake, sessions, committee, depositMin);
  }

  @Bean
  PaymentModule payments(
      PaymentModule.Parts parts,
      TransactionSender sender,
      Secp256k1.PrivateKey key,
      LongSupplier clockMs,
      Runnable wakeOutbox) {
    Function<String, List<String>> hashes =
        name -> sender.status(name).map(TransactionSender.Status::hashes).orElse(List.of());
    return new PaymentModule(parts, key, hashes, clockMs, wakeOutbox);
  }

  /** Only a deployment with deposit addresses sells over HTTP 402. */
  @Bean
  @Nullable PaidRequests paidRequests(PaymentModule payments) {
    return payments.requests().orElse(null);
  }

  @Bean
  @Nullable PaidSessions paidSessions(PaymentModule payments) {
    return payments.vouchers().orElse(null);
  }

  @Bean
  PeriodicTask paymentTask(PeriodicTasks tasks, Lease leader, PaymentModule payments) {
    return tasks.monitored("payments", Duration.ofSeconds(2), leader.whileHeld(payments::step));
  }
}
