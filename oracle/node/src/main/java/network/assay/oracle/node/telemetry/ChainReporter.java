package network.assay.oracle.node.telemetry;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import network.assay.contracts.client.reports.NetworkReport;
import network.assay.contracts.client.reports.PostedReport;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import network.assay.contracts.protocol.telemetry.agreement.Manifest;
import network.assay.contracts.service.dispute.Retries;
import network.assay.contracts.service.stats.HourReport;
import network.assay.contracts.service.stats.HourReports;
import network.assay.oracle.node.measure.Tallies;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.report.telemetry.Reporter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the agreement with the store, the scoring and the NetworkReports contract. */
final class ChainReporter implements Reporter {
  private static final Logger LOG = LoggerFactory.getLogger(ChainReporter.class);

  private final TelemetryParts parts;
  private final ReportCalls reports;
  private final Supplier<Optional<PostedReport>> posted;
  private final TelemetryStore store;
  private final Tallies tallies;
  private final HourReports scoring;
  private final Metrics metrics;

  ChainReporter(
      TelemetryParts parts,
      TelemetryStore store,
      Tallies tallies,
      HourReports scoring,
      Metrics metrics) {
    this.parts = parts;
    this.reports = parts.reports();
    this.posted = reports.watchLatest();
    this.store = store;
    this.tallies = tallies;
    this.scoring = scoring;
    this.metrics = metrics;
  }

  @Override
  public Latest latest() {
    return latest(posted.get());
  }

  private Latest latest(Optional<PostedReport> found) {
    return found
        .map(report -> new Latest(report.hour(), report.digest()))
        .orElseGet(() -> new Latest(firstHour() - 1, Bytes32.ZERO));
  }

  /** A peer may name an hour before the deployment, which has no committee and no last block. */
  private long firstHour() {
    long block = parts.contracts().deployment().deployBlock();
    return reports.schedule().hourAt(parts.contracts().rpc().header(block).timestampS());
  }

  @Override
  public Anchor anchor(long hour) {
    long last = parts.ledger().lastBlockBefore(reports.schedule().hourEndS(hour));
    Bytes32 hash = Bytes32.fromHex(parts.contracts().rpc().header(last).hash());
    return new Anchor(reports.committeeAt(hour), last, hash);
  }

  @Override
  public Collection<Long> hoursWithBatches(long first, long last) {
    Set<Long> hours = new TreeSet<>(store.hoursWithBatches(first, last));
    hours.addAll(tallies.hoursWithDevices(first, last));
    return hours;
  }

  @Override
  public List<Measurement> measured(long hour) {
    return tallies.measurements(hour);
  }

  @Override
  public List<BatchId> accepted(long hour) {
    return store.accepted(hour);
  }

  @Override
  public void keep(Bytes32 hash, byte[] input) {
    store.keep(Map.of(hash, input));
  }

  @Override
  public Optional<Draft> score(Manifest manifest, List<BatchId> counted, Latest previous) {
    return draft(manifest, previous, () -> scoring.compute(manifest.hash()));
  }

  @Override
  public Optional<Draft> scoreUnattested(
      Manifest manifest, List<BatchId> counted, Latest previous) {
    LOG.warn(
        "Hour {} has no quorum, so it is also scored without TEE quotes. Compare the oracles' attestation policies.",
        manifest.hour());
    return draft(
        manifest, previous, () -> scoring.computeUnattested(scoring.load(manifest.hash())));
  }

  private Optional<Draft> draft(Manifest manifest, Latest previous, Supplier<HourReport> scorer) {
    long startNanos = System.nanoTime();
    HourReport scored;
    try {
      scored = scorer.get();
    } catch (ProtocolException e) {
      LOG.warn("Hour {} cannot be scored yet: {}", manifest.hour(), e.getMessage());
      return Optional.empty();
    }
    keep(scored.scoresRoot(), scored.scoresBytes());
    metrics.took("telemetry_scoring_seconds", System.nanoTime() - startNanos);
    NetworkReport report = scored.report();
    if (!report.previousReport().equals(previous.hash())) {
      return Optional.empty(); // Another report has landed meanwhile.
    }
    metrics.count("telemetry_reports_signed");
    return Optional.of(
        new Draft(
            report.digest(reports.domain()), quorum -> post(report, manifest.epoch(), quorum)));
  }

  private void post(NetworkReport report, long epoch, QuorumSignatures quorum) {
    if (parts.gasAllowance().closed().isPresent()
        || latest(reports.latest()).hour() >= report.hour()) {
      return;
    }
    try {
      String purpose = "hour-report/" + report.digest(reports.domain());
      parts.sender().send(purpose, id -> reports.post(id, report, epoch, quorum));
      metrics.count("telemetry_reports_posted");
      LOG.info("Posted the telemetry report of hour {}.", report.hour());
    } catch (Retries.NotDone e) {
      if (latest(reports.latest()).hour() < report.hour()) {
        LOG.warn("The report of hour {} was not posted: {}", report.hour(), e.getMessage());
      }
    }
  }
}
