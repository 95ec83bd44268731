package network.assay.contracts.protocol.telemetry.score;

import java.math.BigDecimal;
import java.util.BitSet;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Field;
import network.assay.contracts.protocol.telemetry.Rule;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Series;

/** Applies the rules that need one series alone, which is all of them except {@code copy}. */
final class SeriesRules {
  /** How many earlier runs of equal values show how long a value usually lasts. */
  private static final int USUAL_RUNS = 12;

  private static final int USUAL_RUNS_MIN = 4;

  private final DeviceClass deviceClass;
  private final Schedule schedule;
  private final Series series;
  private final Findings findings;

  /** Rows with a value out of range. Nothing is measured from them. */
  private final BitSet impossible = new BitSet();

  private SeriesRules(DeviceClass deviceClass, Schedule schedule, Series series, Findings out) {
    this.deviceClass = deviceClass;
    this.schedule = schedule;
    this.series = series;
    this.findings = out;
  }

  static void apply(DeviceClass deviceClass, Schedule schedule, Series series, Findings out) {
    SeriesRules rules = new SeriesRules(deviceClass, schedule, series, out);
    for (Rule rule : deviceClass.rules()) {
      if (series.has(rule.field()) && rule.check() instanceof Rule.Range range) {
        rules.range(rule, range);
      }
    }
    deviceClass.rules().stream().filter(rule -> series.has(rule.field())).forEach(rules::others);
  }

  private void others(Rule rule) {
    switch (rule.check()) {
      case Rule.Linear linear -> linear(rule, linear);
      case Rule.Flat flat -> flat(rule, flat);
      case Rule.Step _, Rule.Counter _, Rule.Speed _ ->
          new Jumps(deviceClass, schedule, series, rule, impossible).flagInto(findings);
      case Rule.Range _, Rule.Copy _ -> {}
    }
  }

  private void range(Rule rule, Rule.Range range) {
    for (int row = 0; row < series.size(); row++) {
      long value = series.value(rule.field(), row);
      long limit = Math.clamp(value, range.min(), range.max());
      if (value != limit && rule.appliesTo(series, row)) {
        impossible.set(row);
        findings.flag(row, row, new Findings.Breach("range", field(rule), value, limit));
      }
    }
  }

  private void linear(Rule rule, Rule.Linear linear) {
    int by = rule.fields().get(1);
    int decimals = deviceClass.fields().get(by).decimals();
    for (int row = 0; row < series.size(); row++) {
      if (series.has(by, row) && rule.appliesTo(series, row)) {
        BigDecimal product =
            BigDecimal.valueOf(series.value(by, row), decimals).multiply(linear.factor());
        long limit = field(rule).scale(product) + linear.offset();
        long value = series.value(rule.field(), row);
        if (value > limit) {
          findings.flag(row, row, new Findings.Breach("linear", field(rule), value, limit));
        }
      }
    }
  }

  /** The first reading of a run was a real measurement, so only its repetitions are flagged. */
  private void flat(Rule rule, Rule.Flat flat) {
    Runs runs = new Runs(series, rule);
    for (int run = 0; run < runs.size(); run++) {
      int length = runs.length(run);
      if (length < flat.readings()) {
        continue;
      }
      long elapsedMs = series.timeMs(runs.last(run)) - series.timeMs(runs.first(run));
      long lastedMs = Math.max(1, schedule.unscaleMs(elapsedMs));
      long byTime = 1 + Math.ceilDiv(flat.seconds() * 1000 * (length - 1), lastedMs);
      long byHabit = flat.timesUsual() * usualLength(runs, run);
      long needed = Math.max(flat.readings(), Math.max(byTime, byHabit));
      if (length >= needed) {
        Findings.Breach breach =
            Findings.Breach.counted("flat", field(rule), length, needed - 1, "");
        findings.flag(runs.first(run) + 1, runs.last(run), breach);
      }
    }
  }

  /**
   * The second longest of the preceding runs. It adapts to a coarse or oversampled sensor, and one
   * earlier fault does not distort it.
   */
  private static long usualLength(Runs runs, int run) {
    if (run < USUAL_RUNS_MIN) {
      return Integer.MAX_VALUE;
    }
    int longest = 0;
    int second = 0;
    for (int earlier = Math.max(0, run - USUAL_RUNS); earlier < run; earlier++) {
      second = Math.max(second, Math.min(longest, runs.length(earlier)));
      longest = Math.max(longest, runs.length(earlier));
    }
    return second;
  }

  private Field field(Rule rule) {
    return deviceClass.fields().get(rule.field());
  }
}
