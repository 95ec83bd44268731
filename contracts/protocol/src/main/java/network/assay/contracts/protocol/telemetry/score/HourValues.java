package network.assay.contracts.protocol.telemetry.score;

import java.math.BigInteger;
import java.util.Arrays;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Field;
import network.assay.contracts.protocol.telemetry.Rule;
import network.assay.contracts.protocol.telemetry.Series;

/** A series' figures for its hour, over the readings that its own rules did not flag. */
final class HourValues {
  private final long[] values;
  private final long[] medians;

  HourValues(Series series, CheckedSeries checked) {
    DeviceClass deviceClass = checked.deviceClass();
    values = new long[deviceClass.fields().size()];
    medians = new long[values.length];
    for (int field = 0; field < values.length; field++) {
      long[] good = unflagged(series, field, checked, checked.first());
      medians[field] = isCompared(deviceClass, field) ? median(good) : Series.ABSENT;
      values[field] =
          good.length > 0 && isCounter(deviceClass, field)
              ? increase(series, field, checked)
              : mean(good);
    }
  }

  /** A counter's increase, or else the mean; {@link Series#ABSENT} without readings. */
  long value(int field) {
    return values[field];
  }

  /** Known only for the fields of the class's anomaly score. */
  long median(int field) {
    return medians[field];
  }

  static boolean isCounter(DeviceClass deviceClass, int field) {
    return deviceClass.rules().stream()
        .anyMatch(rule -> rule.field() == field && rule.check() instanceof Rule.Counter);
  }

  private static boolean isCompared(DeviceClass deviceClass, int field) {
    return deviceClass
        .anomaly()
        .filter(a -> a.field() == field || a.bands().stream().anyMatch(b -> b.field() == field))
        .isPresent();
  }

  private static long[] unflagged(Series series, int field, CheckedSeries checked, int first) {
    long[] good = new long[series.has(field) ? series.size() - first : 0];
    int size = 0;
    for (int row = first; row < first + good.length; row++) {
      if (series.has(field, row) && !checked.findings().isFlagged(row)) {
        good[size++] = series.value(field, row);
      }
    }
    return Arrays.copyOf(good, size);
  }

  /** A flagged reading contributes no increase, so a forged jump never reaches a feed. */
  private static long increase(Series series, int field, CheckedSeries checked) {
    long total = 0;
    int previous = -1;
    for (int row = 0; row < series.size(); row++) {
      if (checked.findings().isFlagged(row)) {
        previous = -1;
      } else if (series.has(field, row)) {
        if (previous >= 0 && row >= checked.first()) {
          long more = Jumps.increase(series.value(field, previous), series.value(field, row));
          total = Math.min(Field.VALUE_MAX, total + more);
        }
        previous = row;
      }
    }
    return total;
  }

  /** Rounds down. */
  static long mean(long[] values) {
    long quotients = 0;
    long remainders = 0;
    for (long value : values) {
      quotients += value / values.length;
      remainders += value % values.length;
    }
    return values.length == 0
        ? Series.ABSENT
        : quotients + Math.floorDiv(remainders, values.length);
  }

  /** Saturates at the limits of a {@code long}. */
  static long sum(long[] values) {
    BigInteger sum = BigInteger.ZERO;
    for (long value : values) {
      sum = sum.add(BigInteger.valueOf(value));
    }
    return sum.bitLength() < Long.SIZE ? sum.longValue() : sum.signum() * Long.MAX_VALUE;
  }

  /** Of an even count, the mean of the middle two, rounded down. */
  static long median(long[] values) {
    long[] sorted = values.clone();
    Arrays.sort(sorted);
    int size = sorted.length;
    return size == 0 ? Series.ABSENT : Math.floorDiv(sorted[(size - 1) / 2] + sorted[size / 2], 2);
  }
}
