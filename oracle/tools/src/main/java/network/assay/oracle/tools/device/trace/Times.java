package network.assay.oracle.tools.device.trace;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Each row's time, and the columns that it came from.
 *
 * @param ms one for each row of the sheet; empty where the row's time cannot be read
 */
record Times(List<Heading> columns, List<OptionalLong> ms) {
  private static final Pattern NAME =
      Pattern.compile(
          ".*(time|date|datum|tijd|zeit|fecha|epoch|elapsed|measured on).*|ts|dt|utc|sec(ond)?s");
  private static final Pattern NOT_A_MOMENT =
      Pattern.compile(".*(zone|uptime|lifetime|runtime|update|slic|duration|offset).*");
  private static final List<String> PIECES = List.of("year", "month", "day", "hour", "minute");
  private static final long DAY_MS = 86_400_000;
  private static final long TIME_MAX_MS = 7_258_118_400_000L;

  /** Days from the start of a spreadsheet's calendar to 1970. */
  private static final int SERIAL_EPOCH = 25_569;

  static boolean isNamed(Heading heading) {
    return NAME.matcher(heading.name()).matches()
        && !NOT_A_MOMENT.matcher(heading.name()).matches();
  }

  /** Empty if the sheet has no column of times. */
  static Optional<Times> of(Sheet sheet, ZoneId zone, Notes notes) {
    Optional<Heading> full = column(sheet, text -> text.hasDate() && text.hasClock());
    Optional<Heading> date = column(sheet, text -> text.hasDate() && !text.hasClock());
    Optional<Heading> clock = column(sheet, text -> !text.hasDate());
    if (full.filter(Times::isNamed).isEmpty()
        && sheet.headings().stream()
            .filter(Times::isNamed)
            .limit(1)
            .anyMatch(h -> isUnixTime(sheet, h))) {
      return counted(sheet, zone, notes);
    }
    if (full.isPresent()) {
      return Optional.of(written(sheet, List.of(full.get()), zone, notes));
    }
    if (date.isPresent() && clock.isPresent()) {
      return Optional.of(written(sheet, List.of(date.get(), clock.get()), zone, notes));
    }
    List<Heading> pieces =
        PIECES.stream()
            .flatMap(name -> sheet.headings().stream().filter(h -> h.name().equals(name)).limit(1))
            .toList();
    if (pieces.size() >= 4 && pieces.get(3).name().equals("hour")) {
      return Optional.of(written(sheet, pieces, zone, notes));
    }
    return byDayOfYear(sheet, zone)
        .or(() -> counted(sheet, zone, notes))
        .or(() -> clock.or(() -> date).map(only -> written(sheet, List.of(only), zone, notes)));
  }

  /** A year, a day of the year and a time as HHMM, as data loggers write them. */
  private static Optional<Times> byDayOfYear(Sheet sheet, ZoneId zone) {
    List<Heading> columns =
        Stream.of("year", "day of year|doy|julian day|jday", "hour minute|hh ?mm|hr ?min|time")
            .flatMap(name -> sheet.headings().stream().filter(h -> h.name().matches(name)).limit(1))
            .toList();
    return columns.size() < 3
        ? Optional.empty()
        : Optional.of(
            new Times(
                columns,
                sheet.rows().stream().map(row -> byDayOfYear(row, columns, zone)).toList()));
  }

  private static OptionalLong byDayOfYear(Table.Row row, List<Heading> columns, ZoneId zone) {
    try {
      int[] parts =
          columns.stream()
              .mapToInt(h ->
                  Integer.parseInt(row.cell(h.column()).replaceFirst(":(\\d\\d)(:00)?$", "$1")))
              .toArray();
      return DateText.of(
              LocalDate.ofYearDay(parts[0], parts[1])
                  + String.format(Locale.ROOT, " %d:%02d", parts[2] / 100, parts[2] % 100))
          .map(text -> text.epochMs(false, zone))
          .orElse(OptionalLong.empty());
    } catch (NumberFormatException | DateTimeException _) {
      return OptionalLong.empty();
    }
  }

  /** Prefers a column that is named as a time. Plain numbers count only in such a column. */
  private static Optional<Heading> column(Sheet sheet, Predicate<DateText> kind) {
    return sheet.headings().stream()
        .sorted(Comparator.comparing(heading -> !isNamed(heading)))
        .filter(h ->
            sheet.mostly(
                h,
                cell ->
                    (isNamed(h) || !cell.matches("[\\d.]{1,7}|\\d+|\\d+:\\d")) && is(cell, kind)))
        .findFirst();
  }

  private static boolean is(String cell, Predicate<DateText> kind) {
    return DateText.of(cell)
        .filter(kind)
        .filter(t ->
            t.epochMs(true, ZoneOffset.UTC).isPresent()
                || t.epochMs(false, ZoneOffset.UTC).isPresent())
        .isPresent();
  }

  private static Times written(Sheet sheet, List<Heading> columns, ZoneId given, Notes notes) {
    ZoneId zone = HeadingZone.of(columns, given, notes);
    List<Optional<DateText>> texts =
        sheet.rows().stream().map(row -> DateText.of(joined(row, columns))).toList();
    List<DateText> known = texts.stream().flatMap(Optional::stream).toList();
    if (known.stream().noneMatch(DateText::hasDate)) {
      notes.add("The times have no date, so the trace starts on 1 January 1970.");
      return new Times(columns, overMidnight(resolve(texts, false, ZoneOffset.UTC)));
    }
    List<OptionalLong> monthFirst = resolve(texts, false, zone);
    if (known.stream().noneMatch(DateText::isAmbiguous)) {
      return new Times(columns, monthFirst);
    }
    List<OptionalLong> dayFirst = resolve(texts, true, zone);
    int order =
        Comparator.comparingLong(Times::unreadable)
            .thenComparingLong(Times::spanMs)
            .compare(dayFirst, monthFirst);
    boolean day = order < 0 || (order == 0 && known.getFirst().dotted());
    if (unreadable(dayFirst) == unreadable(monthFirst)) {
      notes.add("The dates are ambiguous and were read " + (day ? "day" : "month") + " first.");
    }
    if (order == 0 && !day && !dayFirst.equals(monthFirst)) {
      notes.lesserDoubt(
          "Nothing shows which number is the day. If it is the first, write dates like 2026-01-31.");
    }
    return new Times(columns, day ? dayFirst : monthFirst);
  }

  private static String joined(Table.Row row, List<Heading> columns) {
    List<String> cells = columns.stream().map(heading -> row.cell(heading.column())).toList();
    if (cells.size() <= 2) {
      return String.join(" ", cells);
    }
    String minute = cells.size() > 4 ? cells.get(4) : "0";
    String clock = cells.get(3) + (minute.length() == 1 ? ":0" : ":") + minute;
    return String.join("-", cells.subList(0, 3)) + " " + clock;
  }

  private static List<OptionalLong> resolve(
      List<Optional<DateText>> texts, boolean dayFirst, ZoneId zone) {
    return texts.stream()
        .map(text -> text.map(t -> t.epochMs(dayFirst, zone)).orElse(OptionalLong.empty()))
        .toList();
  }

  private static long unreadable(List<OptionalLong> times) {
    return times.stream().filter(OptionalLong::isEmpty).count();
  }

  private static long spanMs(List<OptionalLong> times) {
    var range = times.stream().flatMapToLong(OptionalLong::stream).summaryStatistics();
    return range.getMax() - range.getMin();
  }

  private static List<OptionalLong> overMidnight(List<OptionalLong> clocks) {
    List<OptionalLong> times = new ArrayList<>();
    long daysMs = 0;
    long previous = 0;
    for (OptionalLong clock : clocks) {
      daysMs += clock.orElse(previous) < previous - DAY_MS / 2 ? DAY_MS : 0;
      previous = clock.orElse(previous);
      times.add(clock.isPresent() ? OptionalLong.of(daysMs + previous) : clock);
    }
    return times;
  }

  /** Unix time in any unit, a spreadsheet's day numbers, or time since the start. */
  private static Optional<Times> counted(Sheet sheet, ZoneId zone, Notes notes) {
    for (Heading heading : sheet.headings()) {
      boolean candidate = isNamed(heading) || (heading.column() == 0 && isUnixTime(sheet, heading));
      if (candidate && sheet.mostly(heading, cell -> sheet.numbers().read(cell).isPresent())) {
        List<Optional<BigDecimal>> counts =
            sheet.rows().stream()
                .map(row -> sheet.numbers().read(row.cell(heading.column())))
                .map(quantity -> quantity.map(Numbers.Quantity::value))
                .toList();
        List<BigDecimal> sorted = counts.stream().flatMap(Optional::stream).sorted().toList();
        UnaryOperator<BigDecimal> toMs = scale(heading, sorted, zone, notes);
        return Optional.of(
            new Times(List.of(heading), counts.stream().map(c -> bounded(c.map(toMs))).toList()));
      }
    }
    return Optional.empty();
  }

  private static boolean isUnixTime(Sheet sheet, Heading heading) {
    return sheet.mostly(heading, cell -> cell.matches("[12]\\d{9}(\\d{3})*([.,]\\d+)?"));
  }

  private static UnaryOperator<BigDecimal> scale(
      Heading heading, List<BigDecimal> sorted, ZoneId zone, Notes notes) {
    BigDecimal median = sorted.get(sorted.size() / 2);
    int digits = median.precision() - median.scale();
    if (digits >= 9) {
      return count -> count.movePointRight(3 - (digits - 9) / 3 * 3);
    }
    double first = sorted.getFirst().doubleValue();
    if (first > 36_526
        && first < 73_050
        && sorted.getLast().doubleValue() - first < sorted.size() / 20.0) {
      notes.add(heading.label() + " was read as a spreadsheet's day numbers.");
      ZoneId named = HeadingZone.of(List.of(heading), zone, notes);
      return count -> serialMs(count, named);
    }
    String unit = heading.name() + " " + heading.unit();
    boolean inMs = unit.matches(".*\\b(ms|milli\\w*)\\b.*");
    long factor = inMs ? 1 : unit.matches(".*\\bmin(ute)?s?\\b.*") ? 60_000 : 1000;
    notes.add(
        heading.label() + " was read as time since the start, in units of " + factor + " ms.");
    return count -> count.multiply(BigDecimal.valueOf(factor));
  }

  private static BigDecimal serialMs(BigDecimal days, ZoneId zone) {
    long localMs = Math.round((days.doubleValue() - SERIAL_EPOCH) * DAY_MS);
    int offsetS = zone.getRules().getOffset(Instant.ofEpochMilli(localMs)).getTotalSeconds();
    return BigDecimal.valueOf(localMs - offsetS * 1000L);
  }

  private static OptionalLong bounded(Optional<BigDecimal> ms) {
    return ms.filter(time -> time.signum() >= 0 && time.doubleValue() < TIME_MAX_MS)
        .map(time -> OptionalLong.of(time.longValue()))
        .orElse(OptionalLong.empty());
  }
}
