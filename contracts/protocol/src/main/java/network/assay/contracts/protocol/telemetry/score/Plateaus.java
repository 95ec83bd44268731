package network.assay.contracts.protocol.telemetry.score;

import java.util.BitSet;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.telemetry.Field;
import network.assay.contracts.protocol.telemetry.Rule;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Series;

/** The {@code flat} rule: tells a frozen sensor from one that is steady, coarse or at its limit. */
final class Plateaus {
  /** How many runs before or after a run show how the sensor usually behaves. */
  private static final int NEARBY_RUNS = 12;

  private static final int NEARBY_RUNS_MIN = 4;
  private static final int CATCH_UP_FACTOR = 3;
  private static final int GAP_PERIODS = 4;

  private final Schedule schedule;
  private final Series series;
  private final Rule rule;
  private final Rule.Flat flat;
  private final Runs runs;

  Plateaus(Schedule schedule, Series series, Rule rule, Rule.Flat flat) {
    this.schedule = schedule;
    this.series = series;
    this.rule = rule;
    this.flat = flat;
    this.runs = new Runs(series, rule);
  }

  /** The first reading of a run was a real measurement, so only its repetitions are flagged. */
  void flagInto(Findings findings, Field field, BitSet unreliable) {
    long exemptFrom = flat.belowPeak() ? nearPeak(unreliable) : Long.MAX_VALUE;
    for (int run = 0; run < runs.size(); run++) {
      int length = runs.length(run);
      long needed = length < flat.readings() ? flat.readings() : lengthToFlag(run);
      if (length >= needed
          && value(run) < exemptFrom
          && !isCoarse(run)
          && !hasCoarseSteps(run)
          && (!flat.catchUp() || catchesUp(run))) {
        unreliable.set(runs.first(run) + 1, runs.last(run) + 1);
        Findings.Breach breach = Findings.Breach.counted("flat", field, length, needed - 1, "");
        findings.flag(runs.first(run) + 1, runs.last(run), breach);
      }
    }
  }

  private long lengthToFlag(int run) {
    long lastedMs = Math.max(1, schedule.unscaleMs(elapsedMs(run)));
    long byTime = 1 + Math.ceilDiv(flat.seconds() * 1000 * (runs.length(run) - 1), lastedMs);
    return Math.max(flat.readings(), Math.max(byTime, flat.timesUsual() * usualLength(run)));
  }

  /**
   * The second longest of the preceding runs. It adapts to an oversampled sensor, and one earlier
   * fault does not distort it.
   */
  private long usualLength(int run) {
    int longest = 0;
    int second = 0;
    for (int earlier = Math.max(0, run - NEARBY_RUNS); earlier < run; earlier++) {
      second = Math.max(second, Math.min(longest, runs.length(earlier)));
      longest = Math.max(longest, runs.length(earlier));
    }
    return run < NEARBY_RUNS_MIN ? Integer.MAX_VALUE : second;
  }

  /** One per cent below the highest value. */
  private long nearPeak(BitSet unreliable) {
    long peak =
        IntStream.range(0, runs.size())
            .filter(run -> !unreliable.get(runs.first(run)))
            .mapToLong(this::value)
            .max()
            .orElse(0);
    return peak - Math.abs(peak) / 100;
  }

  private boolean isCoarse(int run) {
    return flat.coarseAt() > 0
        && nearby(run, runs.size()).allMatch(other -> value(other) % flat.coarseAt() == 0);
  }

  /** The smallest change shows a sensor's resolution, in whatever unit it measures. */
  private boolean hasCoarseSteps(int run) {
    return flat.coarseStep() > 0
        && nearby(run, runs.size() - 1)
            .mapToLong(other -> Math.abs(value(other + 1) - value(other)))
            .allMatch(step -> step == 0 || step >= flat.coarseStep());
  }

  /**
   * A stuck sensor makes up for lost time when it resumes. A steady one moves on from its value.
   */
  private boolean catchesUp(int run) {
    long[] changes =
        nearby(run, runs.size() - 1)
            .filter(other -> other != run)
            .mapToLong(this::changeAfter)
            .toArray();
    if (changes.length < NEARBY_RUNS_MIN || run + 1 == runs.size()) {
      return false;
    }
    long pauseMs = series.timeMs(runs.first(run + 1)) - series.timeMs(runs.last(run));
    return pauseMs <= GAP_PERIODS * elapsedMs(run) / (runs.length(run) - 1)
        && changeAfter(run) > CATCH_UP_FACTOR * HourValues.mean(changes);
  }

  private long changeAfter(int run) {
    int before = runs.last(run);
    int after = runs.first(run + 1);
    return rule.fields().stream()
        .filter(field -> series.has(field, before) && series.has(field, after))
        .mapToLong(field -> Math.abs(series.value(field, after) - series.value(field, before)))
        .sum();
  }

  private static IntStream nearby(int run, int end) {
    return IntStream.range(Math.max(0, run - NEARBY_RUNS), Math.min(end, run + NEARBY_RUNS + 1));
  }

  private long value(int run) {
    return series.value(rule.field(), runs.first(run));
  }

  private long elapsedMs(int run) {
    return series.timeMs(runs.last(run)) - series.timeMs(runs.first(run));
  }
}
