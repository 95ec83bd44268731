package network.assay.contracts.protocol.telemetry.score;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Field;
import network.assay.contracts.protocol.telemetry.Rule;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Series;

/** What remains of a series after its own rules: enough to find copies and compute its quality. */
final class CheckedSeries {
  private final DeviceClass deviceClass;
  private final Schedule schedule;
  private final Copies.Owner owner;
  private final long[] timesMs;
  private final int first;
  private final BitSet complete = new BitSet();
  private final List<Stretches> stretches;
  private final Findings findings;
  private final Findings warnings;

  /** Applies every rule except {@code copy} to the rows from {@code first} on. */
  CheckedSeries(
      DeviceClass deviceClass,
      Schedule schedule,
      Copies.Owner owner,
      Series series,
      int first,
      int deductionsMax) {
    this.deviceClass = deviceClass;
    this.schedule = schedule;
    this.owner = owner;
    this.timesMs = series.timesMs();
    this.first = first;
    this.stretches = Stretches.of(deviceClass, series);
    this.findings = new Findings(owner.part(), timesMs, first, deductionsMax);
    this.warnings = new Findings(owner.part(), timesMs, first, deductionsMax);
    SeriesRules.apply(deviceClass, schedule, series, findings);
    complete.set(first, series.size());
    for (int field = 0; field < deviceClass.fields().size(); field++) {
      boolean required = deviceClass.fields().get(field).required();
      for (int row = first; required && row < series.size(); row++) {
        complete.set(row, complete.get(row) && series.has(field, row));
      }
    }
    if (deviceClass.fields().stream().noneMatch(Field::required)) {
      requireWatchedField(series);
    }
  }

  /** Otherwise a device could send only a constant, such as its position, and pass every rule. */
  private void requireWatchedField(Series series) {
    List<Integer> watched =
        deviceClass.rules().stream()
            .filter(rule -> rule.check() instanceof Rule.Flat)
            .flatMap(rule -> rule.fields().stream())
            .toList();
    if (!watched.isEmpty()) {
      IntStream.range(first, series.size())
          .filter(row -> watched.stream().noneMatch(field -> series.has(field, row)))
          .forEach(complete::clear);
    }
  }

  /**
   * How well a span of time is covered, each per thousand required readings.
   *
   * @param present the readings that arrived with all required fields
   * @param quality those of them that no rule flagged
   */
  record Coverage(int present, int quality, List<Deduction> missing) {}

  /**
   * Counts by window: a slot, or the sampling period if that is longer. Extra readings in one
   * window make up neither for another window nor for flagged readings.
   */
  Coverage coverage(long fromMs, long toMs) {
    long periodMs = schedule.periodMs(deviceClass);
    long slotMs = schedule.slotS() * 1000;
    long windowMs = Math.ceilDiv(periodMs, slotMs) * slotMs;
    List<Deduction> missing = new ArrayList<>();
    long required = 0;
    long present = 0;
    long goodMilli = 0;
    for (long startMs = fromMs; startMs < toMs; startMs += windowMs) {
      long endMs = Math.min(toMs, startMs + windowMs);
      long quota = Math.max(1, (endMs - startMs) / periodMs);
      int from = rowAt(startMs);
      int to = rowAt(endMs);
      int arrived = count(from, to, complete::get);
      long good = count(from, to, row -> complete.get(row) && !findings.isFlagged(row));
      long counted = Math.min(quota, arrived);
      required += quota;
      present += counted;
      goodMilli += arrived == 0 ? 0 : counted * good * DeviceScore.QUALITY_MAX / arrived;
      if (counted < quota) {
        addMissing(missing, startMs, endMs - 1, counted, quota);
      }
    }
    int presentMilli = (int) (present * DeviceScore.QUALITY_MAX / required);
    return new Coverage(presentMilli, (int) (goodMilli / required), missing);
  }

  private void addMissing(List<Deduction> missing, long fromMs, long toMs, long got, long quota) {
    int lacking = (int) (quota - got);
    if (!missing.isEmpty() && missing.getLast().untilMs() + 1 == fromMs) {
      missing.add(missing.removeLast().extendedTo(toMs, lacking));
      return;
    }
    List<Field> fields = deviceClass.fields();
    String field =
        fields.stream().filter(Field::required).findFirst().orElse(fields.getFirst()).name();
    BigDecimal value = BigDecimal.valueOf(got);
    BigDecimal limit = BigDecimal.valueOf(quota);
    missing.add(new Deduction("missing", owner.part(), field, fromMs, toMs, lacking, value, limit));
  }

  private static int count(int from, int to, IntPredicate test) {
    return (int) IntStream.range(from, to).filter(test).count();
  }

  private int rowAt(long timeMs) {
    int found = Arrays.binarySearch(timesMs, timeMs);
    return found < 0 ? -found - 1 : found;
  }

  DeviceClass deviceClass() {
    return deviceClass;
  }

  Copies.Owner owner() {
    return owner;
  }

  long timeMs(int row) {
    return timesMs[row];
  }

  int first() {
    return first;
  }

  int readings() {
    return timesMs.length - first;
  }

  List<Stretches> stretches() {
    return stretches;
  }

  Findings findings() {
    return findings;
  }

  Findings warnings() {
    return warnings;
  }
}
