package network.assay.testchain.bench.telemetry.traces;

import java.math.BigDecimal;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Field;
import network.assay.contracts.protocol.telemetry.Rule;
import network.assay.contracts.protocol.telemetry.Series;

/**
 * Injects one fault at a time into a device's real readings, and sees whether a rule catches it.
 */
final class Injector {
  private static final int SPAN_ROWS_MIN = 12;
  private static final int SPAN_ROWS_MAX = 48;

  /** A log taken every few milliseconds needs more rows, as sensors refresh once a second. */
  private static final long SPAN_MS_MIN = 4000;

  private static final long DAY_MS = 86_400_000;
  private static final int ATTEMPTS_MAX = 200;

  private final DeviceClass type;
  private final Series series;
  private final BitSet unusable;
  private final Random random;

  private record Span(int from, int to) {
    int length() {
      return to - from;
    }
  }

  /** The value of a field in a row of the span. */
  private interface Change {
    long value(int field, int row);
  }

  /** Spans avoid the {@code unusable} rows, so that only the injected fault can be caught. */
  Injector(DeviceClass type, Series series, BitSet unusable, Random random) {
    this.type = type;
    this.series = series;
    this.unusable = unusable;
    this.random = random;
  }

  /** Whether a reading of the span was flagged; empty if the trace has no room for the fault. */
  Optional<Boolean> trial(Fault fault) {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      Span span =
          span(random.nextInt(series.size()), random.nextInt(SPAN_ROWS_MIN, SPAN_ROWS_MAX + 1));
      Optional<Change> change = isUsable(span) ? change(fault, span) : Optional.empty();
      if (change.isPresent()) {
        BitSet flagged = TracesBench.flagged(type, changed(span, change.get()));
        return Optional.of(!flagged.get(span.from, span.to).isEmpty());
      }
    }
    return Optional.empty();
  }

  private Span span(int from, int rows) {
    int to = from + rows;
    while (to < series.size() && series.timeMs(to) - series.timeMs(from) < SPAN_MS_MIN) {
      to++;
    }
    return new Span(from, to);
  }

  private boolean isUsable(Span span) {
    return span.from > 0
        && span.to < series.size()
        && unusable.get(span.from - 1, span.to).isEmpty();
  }

  private Optional<Change> change(Fault fault, Span span) {
    return switch (fault) {
      case FROZEN -> Optional.of((field, _) -> series.value(field, span.from - 1));
      case PARTLY_FROZEN ->
          Optional.of((field, row) ->
              series.value(field, field == mainField(series) ? span.from - 1 : row));
      case OUT_OF_RANGE -> Optional.of(outOfRange());
      case JUMPING -> Optional.of(jump(span));
      case COPIED -> copy(span);
    };
  }

  private Change outOfRange() {
    List<Rule> ranges =
        type.rules().stream()
            .filter(rule -> rule.check() instanceof Rule.Range && series.has(rule.field()))
            .toList();
    Rule rule = ranges.get(random.nextInt(ranges.size()));
    Rule.Range range = (Rule.Range) rule.check();
    long beyond = (range.max() - range.min()) * random.nextInt(1, 51) / 100;
    long value = random.nextBoolean() ? range.max() + beyond : range.min() - beyond;
    return (field, row) -> field == rule.field() ? value : series.value(field, row);
  }

  private Change jump(Span span) {
    int target = type.compute() ? type.indexOf("DCGM_FI_DEV_GPU_TEMP") : mainField(series);
    double size = 1 + random.nextDouble();
    double sign = random.nextBoolean() ? 1 : -1;
    Field jumping = type.fields().get(target);
    double now = jumping.decimal(series.value(target, span.from)).doubleValue();
    double shift =
        switch (type.name()) {
          case "gpu" -> (now > 55 ? -25 : 25) * size;
          case "weather" -> sign * 6 * size;
          case "vehicle" -> sign * 0.05 * size;
          default -> 1.5 * size * jumping.decimal(peak(series, target)).doubleValue();
        };
    long scaled = jumping.scale(BigDecimal.valueOf(shift));
    return (field, row) ->
        series.value(field, row) + (field == target && series.has(field, row) ? scaled : 0);
  }

  /** The class's first field or, in a normalised solar trace, its second. */
  static int mainField(Series series) {
    return series.has(0) ? 0 : 1;
  }

  static long peak(Series series, int field) {
    return IntStream.range(0, series.size())
        .mapToLong(row -> series.value(field, row))
        .max()
        .orElse(0);
  }

  private Optional<Change> copy(Span span) {
    int earliest = span.from;
    while (earliest > 0 && series.timeMs(span.from) - series.timeMs(earliest - 1) <= DAY_MS) {
      earliest--;
    }
    if (span.from - earliest <= span.length()) {
      return Optional.empty();
    }
    int from = random.nextInt(earliest, span.from - span.length());
    return isUsable(new Span(from, from + span.length()))
        ? Optional.of((field, row) -> series.value(field, from + row - span.from))
        : Optional.empty();
  }

  private Series changed(Span span, Change change) {
    Series.Builder middle = Series.builder(type);
    for (int row = span.from; row < span.to; row++) {
      for (int field = 0; field < type.fields().size(); field++) {
        var _ = middle.putScaled(series.timeMs(row), field, change.value(field, row));
      }
    }
    return Series.concat(
        List.of(series.rows(0, span.from), middle.build(), series.rows(span.to, series.size())));
  }
}
