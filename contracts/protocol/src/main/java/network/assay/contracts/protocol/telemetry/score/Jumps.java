package network.assay.contracts.protocol.telemetry.score;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.BitSet;
import java.util.List;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Field;
import network.assay.contracts.protocol.telemetry.Rule;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Series;

/**
 * The rules that bound the change between readings: {@code step}, {@code counter} and {@code
 * speed}. When a second jump soon leads back, the readings between the two are flagged, and the one
 * that returns is not.
 */
final class Jumps {
  private static final int EXCURSION_ROWS_MAX = 64;
  private static final int PEAK_ROWS_MAX = 2000;
  private static final long MINUTE_MS = 60_000;
  private static final long DAY_MS = 86_400_000;
  private static final long METRES_PER_DEGREE = 111_195;
  private static final long MICRO = 1_000_000;
  private static final Field MICRODEGREES = new Field("angle", "", 6, false, List.of());

  private final DeviceClass deviceClass;
  private final Schedule schedule;
  private final Series series;
  private final Rule rule;
  private final BitSet unreliable;
  private final BitSet jumped = new BitSet();

  Jumps(DeviceClass deviceClass, Schedule schedule, Series series, Rule rule, BitSet unreliable) {
    this.deviceClass = deviceClass;
    this.schedule = schedule;
    this.series = series;
    this.rule = rule;
    this.unreliable = unreliable;
  }

  void flagInto(Findings findings) {
    int previous = -1;
    int beforeJump = -1;
    int jump = -1;
    for (int row = 0; row < series.size(); row++) {
      if (!usable(row)) {
        continue;
      }
      if (previous >= 0 && rule.appliesTo(series, row) && tooFar(previous, row)) {
        if (jump >= 0 && row - jump <= EXCURSION_ROWS_MAX && returns(beforeJump, previous, row)) {
          findings.flag(jump, previous, breach(beforeJump, jump));
          jumped.set(jump, previous + 1);
          jump = -1;
        } else {
          findings.flag(row, row, breach(previous, row));
          jumped.set(row);
          beforeJump = previous;
          jump = row;
        }
      }
      previous = row;
    }
  }

  private boolean usable(int row) {
    return !unreliable.get(row)
        && series.has(rule.field(), row)
        && series.has(rule.fields().getLast(), row);
  }

  private boolean returns(int beforeJump, int previous, int row) {
    return !tooFar(beforeJump, row) && distance(beforeJump, row) < distance(previous, row);
  }

  private boolean tooFar(int from, int to) {
    long distance = distance(from, to);
    return distance > fixedLimit(from, to) && distance > peakLimit(from, distance);
  }

  private Findings.Breach breach(int from, int to) {
    Field field = deviceClass.fields().get(rule.field());
    long distance = distance(from, to);
    long limit = Math.max(fixedLimit(from, to), peakLimit(from, distance));
    return switch (rule.check()) {
      case Rule.Speed _ -> Findings.Breach.counted("speed", field, distance, limit, "");
      case Rule.Counter _ -> new Findings.Breach("counter", field, distance, limit);
      default -> new Findings.Breach("step", field, distance, limit);
    };
  }

  private long distance(int from, int to) {
    long before = series.value(rule.field(), from);
    long after = series.value(rule.field(), to);
    return switch (rule.check()) {
      case Rule.Speed _ -> metres(from, to);
      case Rule.Counter _ -> increase(before, after);
      default -> Math.abs(after - before);
    };
  }

  /** A counter that decreased has restarted from zero. */
  static long increase(long before, long after) {
    return after >= before ? after - before : Math.abs(after);
  }

  private long fixedLimit(int from, int to) {
    long elapsedMs = elapsedMs(from, to);
    return switch (rule.check()) {
      case Rule.Speed speed -> speed.metres() + over(elapsedMs, speed.metresPerSecond() * 60);
      case Rule.Counter counter -> over(elapsedMs, counter.perMinute());
      case Rule.Step step -> step.max() + over(elapsedMs, step.perMinute());
      default -> throw new IllegalStateException("Not a rule on changes: " + rule);
    };
  }

  /**
   * The limit that follows from the past day's peak, which stands in for a size that the class
   * cannot know. The search ends at a peak that allows the change.
   */
  private long peakLimit(int from, long distance) {
    if (!(rule.check() instanceof Rule.Step step) || step.timesPeak() == 0) {
      return 0;
    }
    long limit = 0;
    for (int row = from; row >= Math.max(0, from - PEAK_ROWS_MAX) && limit < distance; row--) {
      if (usable(row) && (row == from || !jumped.get(row)) && elapsedMs(row, from) <= DAY_MS) {
        limit = Math.max(limit, Math.abs(series.value(rule.field(), row)) * step.timesPeak());
      }
    }
    return limit;
  }

  private long elapsedMs(int from, int to) {
    return schedule.unscaleMs(series.timeMs(to) - series.timeMs(from));
  }

  private static long over(long elapsedMs, long perMinute) {
    boolean overflows = perMinute != 0 && elapsedMs > Long.MAX_VALUE / perMinute;
    return overflows ? 2 * Field.VALUE_MAX : Math.ceilDiv(elapsedMs * perMinute, MINUTE_MS);
  }

  /** The distance on a flat map, with Bhaskara's rational cosine: within 1 % over 100 km. */
  private long metres(int from, int to) {
    long latitude = microdegrees(0, from);
    long north = microdegrees(0, to) - latitude;
    long east = Math.abs(microdegrees(1, to) - microdegrees(1, from)) % (360 * MICRO);
    long millidegrees = Math.min(Math.abs(latitude + north / 2) / 1000, 90_000);
    long square = millidegrees * millidegrees;
    long cosine = (32_400 * MICRO - 4 * square) * MICRO / (32_400 * MICRO + square);
    long x = Math.min(east, 360 * MICRO - east) * cosine / MICRO;
    long angle = BigInteger.valueOf(x * x + north * north).sqrt().longValue();
    return angle * METRES_PER_DEGREE / MICRO;
  }

  private long microdegrees(int axis, int row) {
    int field = rule.fields().get(axis);
    int decimals = deviceClass.fields().get(field).decimals();
    long scaled = MICRODEGREES.scale(BigDecimal.valueOf(series.value(field, row), decimals));
    return Math.clamp(scaled, -360 * MICRO, 360 * MICRO);
  }
}
