package network.assay.contracts.protocol.telemetry;

import java.math.BigDecimal;
import java.util.List;

/**
 * A plausibility rule of a class; see docs/reference/device-formats.md. Fields are positions in the
 * class's list, and limits are scaled like the field.
 *
 * @param fields the first is the one that deductions name
 */
public record Rule(List<Integer> fields, Check check, Condition condition) {
  public Rule {
    fields = List.copyOf(fields);
  }

  public int field() {
    return fields.getFirst();
  }

  /** Whether the row has the rule's field and meets its condition. */
  public boolean appliesTo(Series series, int row) {
    return series.has(field(), row) && condition.holds(series, row);
  }

  /** The kind of a rule, with its limits. */
  public sealed interface Check {}

  /** The value lies between two bounds, inclusive. */
  public record Range(long min, long max) implements Check {}

  /**
   * The value changes by at most {@code max} plus {@code perMinute} for the time that passed, or by
   * {@code timesPeak} times the past day's peak if that is more.
   */
  public record Step(long max, long perMinute, int timesPeak) implements Check {}

  /**
   * The fields do not stay constant for {@code readings} and {@code seconds}, and for {@code
   * timesUsual} times as long as they recently did.
   *
   * @param catchUp applies only to a run that ends in an unusually large change
   * @param belowPeak exempts a run at the highest value, where a device may be at its limit
   * @param coarseAt exempts a sensor whose values are all multiples of this; 0 exempts none
   * @param coarseStep exempts a sensor that never changes by less than this; 0 exempts none
   */
  public record Flat(
      int readings,
      long seconds,
      int timesUsual,
      boolean catchUp,
      boolean belowPeak,
      long coarseAt,
      long coarseStep)
      implements Check {
    public Flat(
        int readings,
        long seconds,
        int timesUsual,
        boolean catchUp,
        boolean belowPeak,
        long coarseAt) {
      this(readings, seconds, timesUsual, catchUp, belowPeak, coarseAt, 0);
    }
  }

  /** The value only grows, at a bounded rate, or restarts from zero. */
  public record Counter(long perMinute) implements Check {}

  /** The first field is at most {@code factor} times the second, plus {@code offset}. */
  public record Linear(BigDecimal factor, long offset) implements Check {}

  /** The position in two fields moves at most {@code metres} plus {@code metresPerSecond}. */
  public record Speed(long metres, long metresPerSecond) implements Check {}

  /**
   * The first field is at most {@code max} in the dark, at the position that the other two state.
   */
  public record Sun(long max) implements Check {}

  /** No stretch with {@code distinct} different values repeats an earlier one. */
  public record Copy(int distinct) implements Check {}

  /** Holds where a field lies strictly between two bounds or, if negated, everywhere else. */
  public record Condition(int field, long above, long below, boolean negated) {
    public static final Condition ALWAYS = new Condition(0, 0, 0, true);

    boolean holds(Series series, int row) {
      long value = series.value(field, row);
      return negated != (value != Series.ABSENT && value > above && value < below);
    }
  }
}
