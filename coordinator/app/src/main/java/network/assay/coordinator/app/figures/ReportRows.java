package network.assay.coordinator.app.figures;

import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.reports.PostedReport;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.score.DeviceScore;
import network.assay.contracts.protocol.telemetry.score.HourScores;
import network.assay.contracts.service.stats.TelemetryTotals;
import network.assay.coordinator.app.store.MeasuredDay;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/** Writes reports and scores. Every statement may be repeated, also by a second coordinator. */
final class ReportRows {
  record Stored(long round, Bytes32 digest, Bytes32 scoresRoot) {}

  private ReportRows() {}

  static Optional<Stored> newest(Transaction tx) {
    return tx.sql("SELECT * FROM network_reports ORDER BY round DESC LIMIT 1")
        .query((row, _) -> stored(row))
        .optional();
  }

  /** The reports without scores, least recently requested first. */
  static List<Stored> unscored(Transaction tx, long oldestHour, int max) {
    return tx.sql(
            "SELECT * FROM network_reports WHERE NOT scored AND hour>=?"
                + " ORDER BY asked_ms, round DESC LIMIT ?",
            oldestHour,
            max)
        .query((row, _) -> stored(row))
        .list();
  }

  private static Stored stored(ResultSet row) throws SQLException {
    return new Stored(
        row.getLong("round"),
        Bytes32.of(row.getBytes("digest")),
        Bytes32.of(row.getBytes("scores_root")));
  }

  static void insert(
      Transaction tx,
      PostedReport posted,
      Schedule schedule,
      Map<String, Long> feeds,
      Map<String, BigDecimal> decimals) {
    TelemetryTotals totals = TelemetryTotals.ofFeeds(feeds);
    tx.sql(
            "INSERT INTO network_reports VALUES (?,?,?,?,?,?,?,?,?) ON CONFLICT DO NOTHING",
            posted.round(),
            posted.hour(),
            schedule.hourStartS(posted.hour()),
            schedule.hourEndS(posted.hour()) - 1,
            posted.digest(),
            posted.report().manifestHash(),
            posted.report().scoresRoot(),
            totals.gpuHours(),
            totals.gpuHoursSoldMicros())
        .update();
    tx.batch(
        "INSERT INTO network_feed_values VALUES (?,?,?) ON CONFLICT DO NOTHING",
        decimals.entrySet(),
        feed -> new Object[] {posted.round(), feed.getKey(), feed.getValue()});
  }

  static void asked(Transaction tx, long round, long nowMs) {
    tx.sql("UPDATE network_reports SET asked_ms=? WHERE round=?", nowMs, round).update();
  }

  static void score(Transaction tx, Stored report, HourScores scores, TelemetryTotals totals) {
    int changed =
        tx.sql(
                "UPDATE network_reports SET scored=true, device_hours=?, signed_hours=?,"
                    + " confirmed_hours=?, attested_hours=?, gpu_energy_j=?, gpu_energy_s=?"
                    + " WHERE round=? AND digest=? AND NOT scored",
                totals.deviceHours(),
                totals.signedHours(),
                totals.confirmedHours(),
                totals.attestedHours(),
                totals.gpuEnergyJ(),
                totals.gpuEnergyS(),
                report.round(),
                report.digest())
            .update();
    if (changed == 1) {
      tx.batch(
          "INSERT INTO network_device_hours VALUES (?,?,?,?,?,?,?,?,?,?)",
          scores.devices(),
          score -> values(report.round(), score));
      MeasuredDay.add(tx, report.round(), scores.measured());
    }
  }

  private static @Nullable Object[] values(long round, DeviceScore score) {
    return new @Nullable Object[] {
      round,
      score.device(),
      score.className(),
      score.grade().name(),
      score.quality(),
      score.active(),
      score.energyJ(),
      score.anomalyMilli() < 0 ? null : score.anomalyMilli(),
      score.deductions().size(),
      score.deductions().isEmpty() ? "" : score.deductions().getFirst().describe()
    };
  }

  static void drop(Transaction tx, long round) {
    tx.sql("DELETE FROM network_reports WHERE round>=?", round).update();
  }

  static void dropDeviceHoursBefore(Transaction tx, long hour) {
    tx.sql(
            "DELETE FROM network_device_hours"
                + " WHERE round<=(SELECT max(round) FROM network_reports WHERE hour<?)",
            hour)
        .update();
  }
}
