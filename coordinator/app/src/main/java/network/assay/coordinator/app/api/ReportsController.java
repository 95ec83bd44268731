package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.stats.TelemetryTotals;
import network.assay.contracts.service.stats.WorkCounts;
import network.assay.coordinator.app.api.FiguresController.Period;
import network.assay.coordinator.app.api.model.FiguresResponse.NodeFigures;
import network.assay.coordinator.app.api.model.FiguresResponse.TelemetryFigures;
import network.assay.coordinator.app.figures.DeviceHour;
import network.assay.coordinator.app.figures.FiguresService;
import network.assay.coordinator.app.figures.ReportLine;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** The oracles' hourly reports, and each device's scores in them, as JSON and CSV. */
@RestController
public class ReportsController {
  private static final int REPORTS_MAX = 1_000;

  private static final List<String> REPORT_COLUMNS =
      columns(
          "hour from_s to_s manifest_hash scores_root device_hours signed_hours confirmed_hours"
              + " attested_hours gpu_energy_j wh_per_gpu_hour");

  private static final List<String> HOUR_COLUMNS =
      columns(
          "hour from_s to_s class grade quality active energy_j anomaly_milli deductions"
              + " first_deduction");

  private final FiguresService figures;

  public ReportsController(FiguresService figures) {
    this.figures = figures;
  }

  record HourlyReport(
      long round,
      long hour,
      long fromS,
      long toS,
      Bytes32 manifestHash,
      Bytes32 scoresRoot,
      TelemetryFigures telemetry,
      @Schema(description = "Decimal values by feed name") Map<String, String> feeds) {
    static HourlyReport of(ReportLine line) {
      return new HourlyReport(
          line.round(),
          line.hour(),
          line.fromS(),
          line.toS(),
          line.manifestHash(),
          line.scoresRoot(),
          TelemetryFigures.of(line.totals(), line.scored() ? 0 : 1),
          line.feeds());
    }
  }

  record HourlyReports(List<HourlyReport> reports) {}

  record DeviceFigures(NodeFigures node, WorkCounts work, List<DeviceHour> hours) {}

  @Operation(summary = "The oracles' hourly reports, newest first, at most 1,000")
  @GetMapping("/v1/network/reports")
  HourlyReports reports(@ModelAttribute Period period) {
    return new HourlyReports(
        figures.reports(period.toAsked(), REPORTS_MAX).stream().map(HourlyReport::of).toList());
  }

  @Operation(summary = "The reports as CSV, with a column for each feed")
  @Csv.Response
  @GetMapping("/v1/network/reports.csv")
  ResponseEntity<byte[]> reportsCsv(@ModelAttribute Period period) {
    List<ReportLine> reports = figures.reports(period.toAsked(), REPORTS_MAX);
    List<String> feeds =
        reports.stream()
            .flatMap(each -> each.feeds().keySet().stream())
            .distinct()
            .sorted()
            .toList();
    Csv csv = new Csv(Stream.concat(REPORT_COLUMNS.stream(), feeds.stream()).toList());
    reports.forEach(report -> csv.add(cells(report, feeds).toArray()));
    return csv.answer("assay-reports.csv");
  }

  private static List<@Nullable Object> cells(ReportLine report, List<String> feeds) {
    TelemetryTotals sum = report.totals();
    List<@Nullable Object> cells = new ArrayList<>();
    cells.addAll(List.of(report.hour(), report.fromS(), report.toS()));
    cells.addAll(List.of(report.manifestHash(), report.scoresRoot()));
    Stream.of(
            sum.deviceHours(),
            sum.signedHours(),
            sum.confirmedHours(),
            sum.attestedHours(),
            sum.gpuEnergyJ())
        .forEach(value -> cells.add(report.scored() ? value : null));
    cells.add(sum.whPerGpuHour().orElse(null));
    for (String feed : feeds) {
      String value = report.feeds().get(feed);
      cells.add(value == null ? null : new BigDecimal(value)); // as text, -3 would be escaped
    }
    return cells;
  }

  @Operation(summary = "One device, with its scored hours of the past 35 days")
  @GetMapping("/v1/network/nodes/{device}")
  DeviceFigures device(
      @Parameter(description = "The device's address") @PathVariable("device") String device,
      @ModelAttribute Period period) {
    FiguresService.Device found = figures.device(period.toAsked(), Address.fromHex(device));
    return new DeviceFigures(NodeFigures.of(found.node()), found.work(), found.hours());
  }

  @Operation(summary = "A device's scored hours as CSV")
  @Csv.Response
  @GetMapping("/v1/network/nodes/{device}/hours.csv")
  ResponseEntity<byte[]> hoursCsv(
      @Parameter(description = "The device's address") @PathVariable("device") String device,
      @ModelAttribute Period period) {
    Csv csv = new Csv(HOUR_COLUMNS);
    for (DeviceHour hour : figures.device(period.toAsked(), Address.fromHex(device)).hours()) {
      csv.add(
          hour.hour(),
          hour.fromS(),
          hour.toS(),
          hour.className(),
          hour.grade(),
          hour.quality(),
          hour.active(),
          hour.energyJ(),
          hour.anomalyMilli(),
          hour.deductions(),
          hour.firstDeduction());
    }
    return csv.answer("assay-device-hours.csv");
  }

  private static List<String> columns(String names) {
    return List.of(names.split(" "));
  }
}
