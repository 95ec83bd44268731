package network.assay.oracle.tools.device.trace;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Series;
import network.assay.contracts.protocol.telemetry.score.Deduction;
import network.assay.contracts.protocol.telemetry.score.TraceScore;

/** The result of {@code assay device check}. Its components are the members of the JSON output. */
record CheckReport(
    String className,
    String classFileHash,
    boolean selfReported,
    long readings,
    long flagged,
    BigDecimal flaggedPercent,
    Map<String, String> columns,
    List<String> notes,
    List<DeviceResult> devices) {
  private static final int DEDUCTIONS_SHOWN_MAX = 10;

  record DeviceResult(
      String device,
      int readings,
      int flagged,
      int quality,
      int hours,
      int activeHours,
      List<Span> deductions) {}

  /** A deduction, with the lines of the file that hold its first and last reading. */
  record Span(
      String rule,
      String field,
      String time,
      String until,
      int firstLine,
      int lastLine,
      int readings,
      BigDecimal value,
      BigDecimal limit,
      String description) {}

  static CheckReport of(DeviceClass type, Trace trace) {
    List<DeviceResult> devices = new ArrayList<>();
    TraceScore.of(type, trace.devices())
        .forEach((name, score) -> devices.add(result(name, score, trace)));
    long readings = devices.stream().mapToLong(DeviceResult::readings).sum();
    long flagged = devices.stream().mapToLong(DeviceResult::flagged).sum();
    List<String> notes = new ArrayList<>(trace.notes());
    if (trace.devices().values().stream().anyMatch(series -> isSparse(series, type))) {
      notes.add(
          "The class requires a reading every "
              + type.periodS()
              + " s. Sparser readings lower the quality without being flagged.");
    }
    return new CheckReport(
        type.name(),
        type.fileHash().hex(),
        type.selfReported(),
        readings,
        flagged,
        BigDecimal.valueOf(100 * flagged).divide(BigDecimal.valueOf(readings), 2, RoundingMode.UP),
        trace.columns(),
        notes,
        devices);
  }

  private static boolean isSparse(Series series, DeviceClass type) {
    long spanMs = series.timeMs(series.size() - 1) - series.timeMs(0);
    return spanMs > series.size() * type.periodS() * 1100;
  }

  private static DeviceResult result(String name, TraceScore score, Trace trace) {
    Map<Long, Integer> lines = trace.lines().getOrDefault(name, Map.of());
    return new DeviceResult(
        name,
        score.readings(),
        score.flagged().cardinality(),
        score.quality(),
        score.hours(),
        score.activeHours(),
        score.deductions().stream().map(deduction -> span(deduction, lines)).toList());
  }

  private static Span span(Deduction deduction, Map<Long, Integer> lines) {
    return new Span(
        deduction.rule(),
        deduction.field(),
        Instant.ofEpochMilli(deduction.timeMs()).toString(),
        Instant.ofEpochMilli(deduction.untilMs()).toString(),
        lines.getOrDefault(deduction.timeMs(), 0),
        lines.getOrDefault(deduction.untilMs(), 0),
        deduction.readings(),
        deduction.value(),
        deduction.limit(),
        deduction.describe());
  }

  List<String> text() {
    List<String> text = new ArrayList<>();
    text.add(
        String.format(
            "Class %s%s: %s of %s readings flagged (%s %%).",
            className, selfReported ? " (self-reported)" : "", flagged, readings, flaggedPercent));
    columns.forEach((field, column) -> text.add("  " + field + " from " + column));
    notes.forEach(note -> text.add("Note: " + note));
    for (DeviceResult device : devices) {
      text.add(
          String.format(
              "%s: %s of %s readings flagged, quality %s of 1000, active in %s of %s hours",
              device.device,
              device.flagged,
              device.readings,
              device.quality,
              device.activeHours,
              device.hours));
      device.deductions.stream()
          .limit(DEDUCTIONS_SHOWN_MAX)
          .forEach(span -> text.add("  line " + span.firstLine + ", " + span.description));
      int more = device.deductions.size() - DEDUCTIONS_SHOWN_MAX;
      if (more > 0) {
        text.add("  and " + more + " more deductions; --json lists them all");
      }
    }
    return text;
  }
}
