package network.assay.coordinator.app.figures;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.contracts.client.reports.PostedReport;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.agreement.InputSource;
import network.assay.contracts.service.stats.FeedDecimals;
import network.assay.contracts.service.stats.PublishedScores;
import network.assay.contracts.service.stats.TelemetryTotals;
import network.assay.coordinator.app.store.Database;

/** Copies the hourly reports from the chain, and their scores from the oracles. */
public final class ReportReader {
  /** Oracles keep scores for 35 days. */
  private static final long KEPT_HOURS = 35 * 24;

  private static final int REPORTS_AT_ONCE = 100;
  private static final int SCORES_AT_ONCE = 24;

  private final Database database;
  private final ReportCalls reports;
  private final InputSource oracles;
  private final LongSupplier clockMs;

  public ReportReader(
      Database database, ReportCalls reports, InputSource oracles, LongSupplier clockMs) {
    this.database = database;
    this.reports = reports;
    this.oracles = oracles;
    this.clockMs = clockMs;
  }

  /** Costs two RPC calls while there is no new report. */
  public void step() {
    Optional<PostedReport> latest = reports.latest();
    long keptRound = dropReplaced(latest);
    if (latest.isEmpty()) {
      return;
    }
    long lastRound = Math.min(latest.get().round(), keptRound + REPORTS_AT_ONCE);
    for (long round = keptRound + 1; round <= lastRound; round++) {
      copy(reports.round(round));
    }
    long oldestHour = latest.get().hour() - KEPT_HOURS;
    fetchScores(oldestHour);
    if (lastRound > keptRound) {
      database.run(tx -> ReportRows.dropDeviceHoursBefore(tx, oldestHour));
    }
  }

  /** Each digest covers all earlier reports, so the newest row that matches ends the search. */
  private long dropReplaced(Optional<PostedReport> latest) {
    while (true) {
      ReportRows.Stored newest = database.transaction(ReportRows::newest).orElse(null);
      if (newest == null || latest.filter(top -> isOnChain(newest, top)).isPresent()) {
        return newest == null ? 0 : newest.round();
      }
      database.run(tx -> ReportRows.drop(tx, newest.round()));
    }
  }

  private boolean isOnChain(ReportRows.Stored stored, PostedReport latest) {
    if (stored.round() >= latest.round()) {
      return stored.digest().equals(latest.digest());
    }
    return stored.digest().equals(reports.round(stored.round()).digest());
  }

  private void copy(PostedReport posted) {
    Map<String, Long> values = reports.named(posted.report().feedValues());
    Map<String, BigDecimal> decimals = FeedDecimals.of(reports, values);
    Schedule schedule = reports.schedule();
    database.run(tx -> ReportRows.insert(tx, posted, schedule, values, decimals));
  }

  private void fetchScores(long oldestHour) {
    List<ReportRows.Stored> wanted =
        database.transaction(tx -> ReportRows.unscored(tx, oldestHour, SCORES_AT_ONCE));
    for (ReportRows.Stored report : wanted) {
      database.run(tx -> ReportRows.asked(tx, report.round(), clockMs.getAsLong()));
      var scores = PublishedScores.fetch(oracles, report.scoresRoot());
      if (scores.isEmpty()) {
        return; // The oracles may be down. The next step starts with another report.
      }
      TelemetryTotals totals = TelemetryTotals.ofScores(scores.get(), reports);
      database.run(tx -> ReportRows.score(tx, report, scores.get(), totals));
    }
  }
}
