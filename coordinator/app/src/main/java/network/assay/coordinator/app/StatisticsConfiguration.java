package network.assay.coordinator.app;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.telemetry.RemoteInputs;
import network.assay.contracts.service.telemetry.TelemetryClient;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import network.assay.coordinator.app.agents.OracleClients;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.figures.GradeReader;
import network.assay.coordinator.app.figures.InferenceRows;
import network.assay.coordinator.app.figures.ReportReader;
import network.assay.coordinator.app.scheduling.PeriodicTask;
import network.assay.coordinator.app.scheduling.PeriodicTasks;
import network.assay.coordinator.app.store.Database;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Reads what the statistics need beyond events: the grades of orders, reports and scores. */
@Configuration(proxyBeanMethods = false)
class StatisticsConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(StatisticsConfiguration.class);

  @Bean
  PeriodicTask gradesTask(PeriodicTasks tasks, Database database, Chain chain) {
    return tasks.background(
        "grades", Duration.ofSeconds(2), new GradeReader(database, chain)::step);
  }

  @Bean
  @Nullable PeriodicTask inferenceBackfillTask(
      PeriodicTasks tasks, Database database, RpcEndpoints rpc, Deployment at) {
    return at.find(InferenceCalls.CONTRACT).isEmpty()
        ? null
        : tasks.background(
            "inference history",
            Duration.ofMinutes(1),
            () -> InferenceRows.backfill(database, new AssayContracts(rpc, at)));
  }

  @Bean
  TelemetryHttp telemetryHttp() {
    return new TelemetryHttp();
  }

  @Bean
  @Nullable PeriodicTask reportsTask(
      PeriodicTasks tasks,
      Database database,
      RpcEndpoints rpc,
      Deployment at,
      TelemetryHttp http,
      OracleClients clients,
      LongSupplier clockMs) {
    ReportCalls reports = ReportCalls.of(new AssayContracts(rpc, at)).orElse(null);
    if (reports == null) {
      LOG.info("Telemetry statistics are off: the address book has no NetworkReports.");
      return null;
    }
    var oracles = new RemoteInputs(http, () -> telemetryUrls(clients));
    Duration interval = Duration.ofSeconds(Math.clamp(reports.schedule().slotS() / 5, 1, 60));
    return tasks.background(
        "reports", interval, new ReportReader(database, reports, oracles, clockMs)::step);
  }

  private static List<URI> telemetryUrls(OracleClients clients) {
    return clients.targets().stream()
        .map(oracle -> HostPort.parse(oracle.target(), NetworkDescription.Oracle.DEFAULT_PORT))
        .map(ingress -> TelemetryClient.urlOf(ingress.host(), ingress.port()))
        .toList();
  }
}
