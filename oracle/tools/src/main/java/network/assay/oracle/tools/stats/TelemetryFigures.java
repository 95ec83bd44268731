package network.assay.oracle.tools.stats;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import network.assay.contracts.client.reports.NetworkReport;
import network.assay.contracts.client.reports.PostedReport;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.stats.FeedDecimals;
import network.assay.contracts.service.stats.HourReport;
import network.assay.contracts.service.stats.TelemetryTotals;
import org.jspecify.annotations.Nullable;

/**
 * The hourly reports of a period, with the field names of a coordinator's statistics.
 *
 * @param unscored the reports of which only the feed values on chain are counted
 * @param feeds the decimal values of the period's last report
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record TelemetryFigures(
    @JsonUnwrapped TelemetryTotals totals,
    long unscored,
    @Nullable Long utilisationPpm,
    @Nullable Long whPerGpuHour,
    Map<String, String> feeds) {
  static final TelemetryFigures NONE = of(TelemetryTotals.NONE, 0, Map.of());

  private static TelemetryFigures of(
      TelemetryTotals sum, long unscored, Map<String, String> feeds) {
    return new TelemetryFigures(
        sum, unscored, sum.utilisationPpm().orElse(null), sum.whPerGpuHour().orElse(null), feeds);
  }

  /**
   * Adds up the reports whose hour's last second lies in the period.
   *
   * @param results gives a posted report with its scores, fetched or recomputed
   */
  static TelemetryFigures read(
      ReportCalls reports,
      Period period,
      Function<NetworkReport, Optional<HourReport>> results,
      Progress progress) {
    Schedule schedule = reports.schedule();
    List<PostedReport> posted =
        reports.reports(schedule.hourAt(period.fromS()), schedule.hourAt(period.toS()));
    TelemetryTotals sum = TelemetryTotals.NONE;
    Map<String, Long> feeds = Map.of();
    long unscored = 0;
    for (PostedReport each : posted) {
      progress.report("Reading reports", sum.reports(), posted.size());
      Optional<HourReport> result = results.apply(each.report());
      feeds = reports.named(result.map(HourReport::report).orElse(each.report()).feedValues());
      sum = sum.plus(TelemetryTotals.ofFeeds(feeds));
      if (result.isPresent()) {
        sum = sum.plus(TelemetryTotals.ofScores(result.get().scores(), reports));
      } else {
        unscored++;
      }
    }
    Map<String, String> decimals = new LinkedHashMap<>();
    FeedDecimals.of(reports, feeds)
        .forEach((name, value) -> decimals.put(name, value.toPlainString()));
    return of(sum, unscored, decimals);
  }
}
