package network.assay.oracle.tools.device.trace;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Field;
import network.assay.contracts.protocol.telemetry.Rule;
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
    List<String> doubts,
    List<DeviceResult> devices) {
  private static final int DEDUCTIONS_SHOWN_MAX = 10;

  record DeviceResult(
      String device,
      int readings,
      int flagged,
      int quality,
      int hours,
      int activeHours,
      Map<String, Quantity> firstReading,
      List<Span> deductions) {}

  record Quantity(BigDecimal value, String unit) {}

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
    TraceScore.of(type, trace.scored())
        .forEach((name, score) -> devices.add(result(name, score, trace, type)));
    long readings = devices.stream().mapToLong(DeviceResult::readings).sum();
    long flagged = devices.stream().mapToLong(DeviceResult::flagged).sum();
    List<String> notes = new ArrayList<>(trace.notes());
    if (trace.devices().values().stream().anyMatch(series -> isSparse(series, type))) {
      notes.add(
          "The class requires a reading every "
              + type.periodS()
              + " s. Sparser readings lower the quality without being flagged.");
    }
    if (trace.scored().values().stream().anyMatch(series -> lacksPosition(series, type))) {
      notes.add(
          "Without a latitude and a longitude, output in the dark is not detected. Add both columns to check the rule \"sun\".");
    }
    if (devices.stream()
        .flatMap(each -> each.deductions().stream())
        .anyMatch(span -> span.rule().equals("sun"))) {
      notes.add(
          "If the readings in the dark are real, check the position's signs, and name the zone of local times with --zone.");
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
        trace.allDoubts(),
        devices);
  }

  private static boolean lacksPosition(Series series, DeviceClass type) {
    return type.rules().stream()
        .filter(rule -> rule.check() instanceof Rule.Sun && series.has(rule.field()))
        .anyMatch(rule -> !rule.fields().stream().allMatch(series::has));
  }

  private static boolean isSparse(Series series, DeviceClass type) {
    long spanMs = series.timeMs(series.size() - 1) - series.timeMs(0);
    return spanMs > series.size() * type.periodS() * 1100;
  }

  private static DeviceResult result(String name, TraceScore score, Trace trace, DeviceClass type) {
    Series series = Objects.requireNonNull(trace.scored().get(name));
    Map<String, Quantity> first = new LinkedHashMap<>();
    for (int index = 0; index < type.fields().size(); index++) {
      Field field = type.fields().get(index);
      if (series.has(index, 0)) {
        first.put(field.name(), new Quantity(field.decimal(series.value(index, 0)), field.unit()));
      }
    }
    Map<Long, Integer> lines = trace.lines().getOrDefault(name, Map.of());
    return new DeviceResult(
        name,
        score.readings(),
        score.flagged().cardinality(),
        score.quality(),
        score.hours(),
        score.activeHours(),
        first,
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
    if (devices.stream().allMatch(device -> device.quality == 0)) {
      text.add("No reading counts: each is flagged, or lacks a field that the class requires.");
    }
    text.add(
        String.format(
            "Class %s%s: %s of %s readings flagged (%s %%).",
            className, selfReported ? " (self-reported)" : "", flagged, readings, flaggedPercent));
    columns.forEach((field, column) -> text.add("  " + field + " from " + column));
    notes.forEach(note -> text.add("Note: " + note));
    doubts.forEach(doubt -> text.add("In doubt: " + doubt));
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
      text.add(
          device.firstReading.entrySet().stream()
              .map(each ->
                  (each.getKey()
                          + " "
                          + each.getValue().value.toPlainString()
                          + " "
                          + each.getValue().unit)
                      .strip())
              .collect(Collectors.joining(", ", "  first reading: ", "")));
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
