package network.assay.coordinator.app.figures;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.service.stats.TelemetryTotals;
import network.assay.coordinator.app.store.Transaction;

/**
 * The hourly reports of a span. A report belongs to the span that contains its hour's last second.
 *
 * @param unscored the reports whose scores no oracle has served, so that only their feeds count
 * @param steps one for each step of the span, with or without reports
 */
public record Telemetry(TelemetryTotals totals, long unscored, List<Step> steps) {
  /** The reports from a moment on, for one step of the span. */
  public record Step(long fromS, TelemetryTotals totals) {}

  private static final String SUMS =
      Stream.of(
              "gpu_hours",
              "gpu_hours_sold_micros",
              "device_hours",
              "signed_hours",
              "confirmed_hours",
              "attested_hours",
              "gpu_energy_j",
              "gpu_energy_s")
          .map("sum(%1$s)::bigint AS %1$s"::formatted)
          .collect(Collectors.joining(", "));

  private record Row(Step step, long unscored) {}

  static Telemetry of(Transaction tx, Span span) {
    List<Row> rows =
        tx.sql(
                "SELECT last_s/?*? AS step_s, count(*) AS reports,"
                    + " count(*) FILTER (WHERE NOT scored) AS unscored, "
                    + SUMS
                    + " FROM network_reports WHERE last_s>=? AND last_s<? GROUP BY step_s",
                span.stepS(),
                span.stepS(),
                span.fromS(),
                span.toS())
            .query((row, _) ->
                new Row(
                    new Step(row.getLong("step_s"), totals(row, row.getLong("reports"))),
                    row.getLong("unscored")))
            .list();
    Map<Long, TelemetryTotals> known = new HashMap<>();
    rows.forEach(row -> known.put(row.step().fromS(), row.step().totals()));
    return new Telemetry(
        known.values().stream().reduce(TelemetryTotals.NONE, TelemetryTotals::plus),
        rows.stream().mapToLong(Row::unscored).sum(),
        span.steps().stream()
            .map(atS -> new Step(atS, known.getOrDefault(atS, TelemetryTotals.NONE)))
            .toList());
  }

  static TelemetryTotals totals(ResultSet row, long reports) throws SQLException {
    return new TelemetryTotals(
        reports,
        row.getLong("gpu_hours"),
        row.getLong("gpu_hours_sold_micros"),
        row.getLong("device_hours"),
        row.getLong("signed_hours"),
        row.getLong("confirmed_hours"),
        row.getLong("attested_hours"),
        row.getLong("gpu_energy_j"),
        row.getLong("gpu_energy_s"));
  }
}
