package network.assay.coordinator.app.figures;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.client.reports.NetworkFeeds;
import network.assay.contracts.client.reports.NetworkReport;
import network.assay.contracts.client.reports.PostedReport;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.telemetry.HourGrade;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.score.Deduction;
import network.assay.contracts.protocol.telemetry.score.DeviceScore;
import network.assay.contracts.protocol.telemetry.score.HourScores;
import network.assay.contracts.protocol.telemetry.score.MeasuredScore;
import network.assay.contracts.service.stats.TelemetryTotals;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Transaction;

/** Stores reports as {@link ReportReader} does. */
public final class Reports {
  private static final Bytes32 ANY = Keccak.hashUtf8("any");

  private Reports() {}

  /** Hour 1 has a half-sold GPU at 300 W. Hour 2 has an idle one, and no scores. */
  public static void add(Database database, Address gpu) {
    var deduction = new Deduction("range", "", "<b>", 0, 0, 1, BigDecimal.TEN, BigDecimal.ONE);
    var score =
        new DeviceScore(
            gpu,
            gpu,
            "gpu",
            ANY,
            HourGrade.CONFIRMED,
            900,
            true,
            12,
            1_080_000,
            1_500,
            new TreeMap<>(),
            List.of(deduction),
            List.of());
    var scores = new HourScores(1, List.of(score), List.of());
    var totals = new TelemetryTotals(0, 0, 0, 1, 0, 1, 0, 1_080_000, 3_600);
    database.run(tx -> {
      for (int repeat = 0; repeat < 2; repeat++) {
        insert(tx, 1, 500_000, Map.of("weather/temperature", new BigDecimal("-3.5")));
        ReportRows.score(tx, new ReportRows.Stored(1, ANY, ANY), scores, totals);
      }
      insert(tx, 2, 0, Map.of());
    });
  }

  /** An hour in which the oracles measured only this. */
  public static void addMeasured(Database database, long hour, Measurement median) {
    var scores =
        new HourScores(
            hour, List.of(), List.of(), List.of(new MeasuredScore(median, "", 0, List.of())));
    database.run(tx -> {
      insert(tx, hour, 0, Map.of());
      ReportRows.score(tx, new ReportRows.Stored(hour, ANY, ANY), scores, TelemetryTotals.NONE);
    });
  }

  private static void insert(Transaction tx, long hour, long sold, Map<String, BigDecimal> shown) {
    var posted = new PostedReport(hour, ANY, new NetworkReport(hour, ANY, ANY, ANY, List.of()));
    var feeds = Map.of(NetworkFeeds.GPU_HOURS_SOLD, sold, NetworkFeeds.ACTIVE_DEVICE_HOURS, 1L);
    ReportRows.insert(tx, posted, Schedule.DEFAULT, feeds, shown);
  }
}
