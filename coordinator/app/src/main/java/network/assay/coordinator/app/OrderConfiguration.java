package network.assay.coordinator.app;

import java.util.Set;
import java.util.function.LongSupplier;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.coordinator.app.agents.AssignmentHub;
import network.assay.coordinator.app.agents.ReplicaAgents;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.JournalledSender;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.outbox.OutboxWorker;
import network.assay.coordinator.app.placement.AcceptRequests;
import network.assay.coordinator.app.placement.EarlyAccepts;
import network.assay.coordinator.app.placement.Placer;
import network.assay.coordinator.app.prepaid.BatchingSender;
import network.assay.coordinator.app.scheduling.PeriodicTask;
import network.assay.coordinator.app.scheduling.PeriodicTasks;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.LeaseManager;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** From an offer and an order to the transaction that opens the job. */
@Configuration(proxyBeanMethods = false)
@Import({AssignmentHub.class, EarlyAccepts.class})
class OrderConfiguration {
  private final CoordinatorConfig config;
  private final Database database;
  private final Chain chain;
  private final LongSupplier clockMs;

  OrderConfiguration(
      CoordinatorConfig config, Database database, Chain chain, LongSupplier clockMs) {
    this.config = config;
    this.database = database;
    this.chain = chain;
    this.clockMs = clockMs;
  }

  @Bean(initMethod = "load")
  OfferService offers(ChangeNotifier notifier) {
    var offers = new OfferService(database, chain, clockMs);
    offers.onQuotes(
        quotes -> notifier.publish("quote", quotes.stream().map(Bytes32::hex).toList()));
    offers.onTaken(device -> notifier.publish("device", Set.of(device.hex())));
    return offers;
  }

  @Bean
  QuoteService quotes(OfferService offers, Secp256k1.PrivateKey key) {
    var windows =
        new QuoteService.Windows(
            config.orderWindowS(),
            config.acceptWindowS(),
            config.runWindowS(),
            config.reportWindowS());
    return new QuoteService(chain, offers, windows, key::sign);
  }

  @Bean
  Placer placer(OfferService offers, AssignmentHub hub, ChangeNotifier notifier) {
    return new Placer(database, chain, offers, clockMs, new ReplicaAgents(hub, notifier));
  }

  @Bean
  AcceptRequests acceptRequests(AssignmentHub hub, ChangeNotifier notifier, Placer placer) {
    return new AcceptRequests(
        new ReplicaAgents(hub, notifier), database, placer, AcceptRequests.SILENCE);
  }

  @Bean
  OrderIntake intake(
      OfferService offers,
      Runnable wakeOutbox,
      AcceptRequests accepts,
      OrderIntake.Storage storage) {
    return new OrderIntake(database, chain, offers, clockMs, wakeOutbox, accepts, storage);
  }

  @Bean
  OutboxWorker outbox(
      TransactionSender sender,
      AssayContracts contracts,
      OfferService offers,
      Placer placer,
      LeaseManager leases) {
    var batching = new BatchingSender(new JournalledSender(sender), chain, contracts.market());
    return new OutboxWorker(database, chain, batching, offers, placer, clockMs, leases.holder());
  }

  @Bean
  PeriodicTask outboxTask(PeriodicTasks tasks, OutboxWorker outbox) {
    return tasks.monitored("outbox", config.pollInterval(), outbox::step);
  }

  /** Called after a transaction is queued, so that it does not wait for the next poll. */
  @Bean
  Runnable wakeOutbox(@Qualifier("outboxTask") PeriodicTask task) {
    return task::trigger;
  }
}
