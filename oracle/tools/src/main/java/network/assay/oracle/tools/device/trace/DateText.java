package network.assay.oracle.tools.device.trace;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A date, a time of day or both, in any common spelling.
 *
 * @param numbers the date's numbers in the order written, or none
 * @param month from its English name, or 0
 * @param clockMs since midnight, or -1
 */
record DateText(
    List<Integer> numbers, int month, long clockMs, Optional<ZoneOffset> offset, boolean dotted) {
  private static final Pattern CLOCK =
      Pattern.compile(
          "(?i)T?(?<!\\d)(\\d{1,2}):(\\d\\d?)(?::(\\d\\d?)(?:[.,:](\\d{1,9}))?)?(?!\\d) ?(?:([ap])(?:\\.?m\\.?|\\b))?"
              + " ?(Z|UTC|GMT)? ?([-+]\\d\\d(?::?\\d\\d)?)?(?:\\[.*])?");
  private static final Pattern COMPACT =
      Pattern.compile("((?:19|20)\\d\\d)(\\d\\d)(\\d\\d)(?:[T_ ]?(\\d\\d)(\\d\\d)?(\\d\\d)?(Z)?)?");
  private static final Pattern TOKEN = Pattern.compile("(\\d{1,9})(?:st|nd|rd|th)?|\\p{L}+");
  private static final List<String> MONTHS =
      List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
  private static final Pattern WEEKDAY = Pattern.compile("mon|tue|wed|thu|fri|sat|sun|at");
  private static final int LENGTH_MAX = 64;

  static Optional<DateText> of(String cell) {
    if (cell.length() > LENGTH_MAX) {
      return Optional.empty();
    }
    String text = expanded(cell);
    Matcher clock = CLOCK.matcher(text);
    try {
      if (!clock.find()) {
        return withDate(text, -1, Optional.empty()).filter(DateText::hasDate);
      }
      String zone = clock.group(7) != null ? clock.group(7) : clock.group(6) != null ? "Z" : "";
      Optional<ZoneOffset> offset = Optional.of(zone).filter(z -> !z.isEmpty()).map(ZoneOffset::of);
      String rest = text.substring(0, clock.start()) + " " + text.substring(clock.end());
      return withDate(rest, clockMs(clock), offset);
    } catch (DateTimeException invalid) {
      return Optional.empty();
    }
  }

  /** Spells out 20240131 and 202401311200. */
  private static String expanded(String cell) {
    int space = cell.contains(":") ? cell.indexOf(' ') : -1;
    Matcher compact = COMPACT.matcher(space < 0 ? cell : cell.substring(0, space));
    if (!compact.matches()) {
      return cell;
    }
    String date = compact.group(1) + "-" + compact.group(2) + "-" + compact.group(3);
    if (compact.group(4) == null) {
      return space < 0 ? date : date + cell.substring(space);
    }
    return String.format(
        "%s %s:%s:%s%s",
        date, compact.group(4), or(compact, 5, "00"), or(compact, 6, "00"), or(compact, 7, ""));
  }

  private static String or(Matcher matcher, int group, String absent) {
    return Objects.requireNonNullElse(matcher.group(group), absent);
  }

  private static long clockMs(Matcher clock) {
    int hour = Integer.parseInt(clock.group(1));
    if (clock.group(5) != null && hour <= 12) {
      hour = hour % 12 + (clock.group(5).equalsIgnoreCase("p") ? 12 : 0);
    }
    int minute = Integer.parseInt(clock.group(2));
    int second = Integer.parseInt(or(clock, 3, "0"));
    if (hour > 24 || minute > 59 || second > 60) {
      throw new DateTimeException("Not a time of day");
    }
    int milli = Integer.parseInt((or(clock, 4, "") + "000").substring(0, 3));
    return ((hour * 60L + minute) * 60 + second) * 1000 + milli;
  }

  private static Optional<DateText> withDate(
      String text, long clockMs, Optional<ZoneOffset> offset) {
    List<Integer> numbers = new ArrayList<>();
    int month = 0;
    for (Matcher token = TOKEN.matcher(text); token.find(); ) {
      String word = token.group().toLowerCase(Locale.ROOT);
      String start = word.substring(0, Math.min(3, word.length()));
      if (token.group(1) != null) {
        numbers.add(Integer.parseInt(token.group(1)));
      } else if (MONTHS.contains(start)) {
        month = MONTHS.indexOf(start) + 1;
      } else if (!WEEKDAY.matcher(start).matches() && !(clockMs >= 0 && word.matches(".{1,3}t"))) {
        return Optional.empty();
      }
    }
    boolean complete = numbers.size() == (month == 0 ? 3 : 2) || (numbers.isEmpty() && month == 0);
    return Optional.of(new DateText(numbers, month, clockMs, offset, text.contains(".")))
        .filter(_ -> complete);
  }

  boolean hasDate() {
    return !numbers.isEmpty();
  }

  boolean hasClock() {
    return clockMs >= 0;
  }

  /** Whether the text leaves open which number is the day. */
  boolean isAmbiguous() {
    return hasDate() && month == 0 && numbers.getFirst() <= 31;
  }

  /** Empty if there is no such date. A text without a date lies on 1 January 1970. */
  OptionalLong epochMs(boolean dayFirst, ZoneId zone) {
    try {
      LocalDateTime time =
          date(dayFirst).atStartOfDay().plusNanos(Math.max(0, clockMs) * 1_000_000);
      return OptionalLong.of(
          time.atZone(offset.isPresent() ? offset.get() : zone).toInstant().toEpochMilli());
    } catch (DateTimeException invalid) {
      return OptionalLong.empty();
    }
  }

  private LocalDate date(boolean dayFirst) {
    if (!hasDate()) {
      return LocalDate.EPOCH;
    }
    int first = numbers.getFirst();
    int last = numbers.getLast();
    if (first > 31) {
      return LocalDate.of(year(first), month == 0 ? numbers.get(1) : month, last);
    }
    if (month != 0) {
      return LocalDate.of(year(last), month, first);
    }
    int second = numbers.get(1);
    return LocalDate.of(year(last), dayFirst ? second : first, dayFirst ? first : second);
  }

  private static int year(int written) {
    int year = written < 100 ? 2000 + written : written;
    if (year < 1900 || year > 2200) {
      throw new DateTimeException("Not a plausible year");
    }
    return year;
  }
}
