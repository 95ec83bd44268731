package network.assay.contracts.protocol.telemetry.score;

import java.math.BigDecimal;
import java.util.BitSet;
import java.util.List;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Field;
import network.assay.contracts.protocol.telemetry.Rule;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Series;

/** Applies the rules that need one series alone, which is all of them except {@code copy}. */
final class SeriesRules {
  private final DeviceClass deviceClass;
  private final Schedule schedule;
  private final Series series;
  private final Findings findings;

  /** Rows that are out of range or frozen. No change is measured from them. */
  private final BitSet unreliable = new BitSet();

  private SeriesRules(DeviceClass deviceClass, Schedule schedule, Series series, Findings out) {
    this.deviceClass = deviceClass;
    this.schedule = schedule;
    this.series = series;
    this.findings = out;
  }

  static void apply(DeviceClass deviceClass, Schedule schedule, Series series, Findings out) {
    SeriesRules rules = new SeriesRules(deviceClass, schedule, series, out);
    List<Rule> present =
        deviceClass.rules().stream().filter(rule -> series.has(rule.field())).toList();
    present.forEach(rules::checkValues);
    present.forEach(rules::checkChanges);
  }

  private void checkValues(Rule rule) {
    switch (rule.check()) {
      case Rule.Range range -> range(rule, range);
      case Rule.Linear linear -> linear(rule, linear);
      case Rule.Sun sun -> sun(rule, sun);
      case Rule.Flat flat ->
          new Plateaus(schedule, series, rule, flat).flagInto(findings, field(rule), unreliable);
      default -> {}
    }
  }

  private void checkChanges(Rule rule) {
    switch (rule.check()) {
      case Rule.Step _, Rule.Counter _, Rule.Speed _ ->
          new Jumps(deviceClass, schedule, series, rule, unreliable).flagInto(findings);
      default -> {}
    }
  }

  private void range(Rule rule, Rule.Range range) {
    for (int row = 0; row < series.size(); row++) {
      long value = series.value(rule.field(), row);
      long limit = Math.clamp(value, range.min(), range.max());
      if (value != limit && rule.appliesTo(series, row)) {
        unreliable.set(row);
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

  private void sun(Rule rule, Rule.Sun sun) {
    double[] latitudes = stated(rule.fields().get(1));
    double[] longitudes = stated(rule.fields().get(2));
    for (int row = 0; row < series.size(); row++) {
      long value = series.value(rule.field(), row);
      if (rule.appliesTo(series, row)
          && value > sun.max()
          && Sunlight.isDark(series.timeMs(row), latitudes[row], longitudes[row])) {
        findings.flag(row, row, new Findings.Breach("sun", field(rule), value, sun.max()));
      }
    }
  }

  /** A device that does not move may state its position rarely. NaN until it first does. */
  private double[] stated(int field) {
    double[] values = new double[series.size()];
    double last = Double.NaN;
    for (int row = 0; row < values.length; row++) {
      if (series.has(field, row)) {
        last = deviceClass.fields().get(field).decimal(series.value(field, row)).doubleValue();
      }
      values[row] = last;
    }
    return values;
  }

  private Field field(Rule rule) {
    return deviceClass.fields().get(rule.field());
  }
}
