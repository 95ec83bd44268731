package network.assay.oracle.node.telemetry;

import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.internal.LogArchive;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.service.dispute.Retries;
import network.assay.contracts.service.stats.JobLedger;
import network.assay.oracle.node.chain.GasAllowance;
import network.assay.oracle.node.config.OracleConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The settings and the chain access that telemetry and rewards share. */
public record TelemetryParts(
    OracleConfig.Telemetry config,
    AssayContracts contracts,
    ReportCalls reports,
    JobLedger ledger,
    Retries sender,
    GasAllowance gasAllowance) {
  private static final Logger LOG = LoggerFactory.getLogger(TelemetryParts.class);

  /** Empty if telemetry is off, which is logged with its reason. */
  public static Optional<TelemetryParts> open(
      OracleConfig config,
      AssayContracts contracts,
      LogArchive archive,
      Retries sender,
      GasAllowance gasAllowance) {
    Optional<ReportCalls> reports = ReportCalls.of(contracts);
    if (reports.isEmpty()) {
      LOG.info("Telemetry is off, because the address book has no NetworkReports.");
      return Optional.empty();
    }
    if (config.telemetry().isEmpty()) {
      LOG.info("Telemetry is off. Set telemetry.listen to take part in the hourly reports.");
    }
    return config
        .telemetry()
        .map(settings ->
            new TelemetryParts(
                settings,
                contracts,
                reports.get(),
                new JobLedger(contracts, archive),
                sender,
                gasAllowance));
  }
}
