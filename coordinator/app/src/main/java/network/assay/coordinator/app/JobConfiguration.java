package network.assay.coordinator.app;

import java.math.BigInteger;
import java.time.Duration;
import java.util.function.LongSupplier;
import network.assay.contracts.client.HealthReading;
import network.assay.coordinator.app.agents.OracleClients;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.CommitteeViews;
import network.assay.coordinator.app.chain.Court;
import network.assay.coordinator.app.complaint.ComplaintFiler;
import network.assay.coordinator.app.jobs.JobKeeper;
import network.assay.coordinator.app.jobs.StallDetector;
import network.assay.coordinator.app.monitoring.CoordinatorHealth;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.placement.Placer;
import network.assay.coordinator.app.receipts.ReceiptCollector;
import network.assay.coordinator.app.scheduling.PeriodicTask;
import network.assay.coordinator.app.scheduling.PeriodicTasks;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Lease;
import network.assay.coordinator.app.store.LeaseManager;
import network.assay.coordinator.app.webhooks.WebhookTarget;
import network.assay.coordinator.app.webhooks.WebhookWorker;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The tasks that take open jobs to their end and report it to consumers. */
@Configuration(proxyBeanMethods = false)
class JobConfiguration {
  private final CoordinatorConfig config;
  private final PeriodicTasks tasks;
  private final Database database;
  private final Chain chain;
  private final Lease leader;
  private final LongSupplier clockMs;

  JobConfiguration(
      CoordinatorConfig config,
      PeriodicTasks tasks,
      Database database,
      Chain chain,
      Lease leader,
      LongSupplier clockMs) {
    this.config = config;
    this.tasks = tasks;
    this.database = database;
    this.chain = chain;
    this.leader = leader;
    this.clockMs = clockMs;
  }

  private Duration twoPolls() {
    return config.pollInterval().multipliedBy(2);
  }

  @Bean
  PeriodicTask keeperTask(OfferService offers, Placer placer, Runnable wakeOutbox) {
    var keeper =
        new JobKeeper(
            database, chain, offers, placer, clockMs, wakeOutbox, config.callbackGasMax());
    return tasks.monitored("keeper", twoPolls(), leader.whileHeld(keeper::step));
  }

  @Bean
  PeriodicTask receiptTask(LeaseManager leases, OracleClients oracles) {
    var receipts = new ReceiptCollector(database, chain, oracles::questions);
    return tasks.monitored(
        "receipts", twoPolls(), leases.lease("receipts").whileHeld(receipts::step));
  }

  @Bean
  PeriodicTask stallTask(CommitteeViews committee) {
    var stalls = new StallDetector(database, chain, committee::awaitProvider, clockMs);
    return tasks.background("stalls", Duration.ofSeconds(5), leader.whileHeld(stalls::step));
  }

  @Bean
  PeriodicTask resultTask(PaymentModule payments) {
    return tasks.monitored("results", twoPolls(), leader.whileHeld(payments.results()::step));
  }

  /** Only a deployment with a dispute court accepts complaints. */
  @Bean
  @Nullable PeriodicTask complaintTask(CoordinatorHealth health, Runnable wakeOutbox) {
    Court court = chain.court().orElse(null);
    if (court == null) {
      return null;
    }
    BigInteger bondsMax = BigInteger.valueOf(config.complaintBondsMax());
    var filer = new ComplaintFiler(database, chain, court, bondsMax, clockMs, wakeOutbox);
    HealthReading standby = HealthReading.up("Another coordinator files complaints.");
    health.add("complaint bonds", () -> leader.held() ? filer.health() : standby);
    long intervalMs =
        Math.max(4 * config.pollIntervalMs(), Math.min(5_000, chain.pace().intervalMs() / 2));
    return tasks.monitored(
        "complaints", Duration.ofMillis(intervalMs), leader.whileHeld(filer::step));
  }

  @Bean
  WebhookWorker webhooks() {
    return new WebhookWorker(
        database, config.webhooksToPrivateHosts(), WebhookTarget.SYSTEM, clockMs);
  }

  @Bean
  PeriodicTask webhookTask(WebhookWorker webhooks) {
    return tasks.monitored("webhooks", Duration.ofSeconds(1), webhooks::step);
  }
}
