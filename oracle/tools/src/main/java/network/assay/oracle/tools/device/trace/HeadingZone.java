package network.assay.oracle.tools.device.trace;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The time zone that a heading names, as in "Date (Europe/Lisbon)" or "Date Time, GMT-05:00". */
final class HeadingZone {
  private static final Pattern REGION =
      Pattern.compile("[A-Z][A-Za-z]+(/[A-Za-z_+-]+\\d{0,2}){1,2}");
  private static final Pattern OFFSET =
      Pattern.compile("(?i)(?:utc|gmt)(?: ?([-+\u2212]) ?(\\d{1,2})(?::?([0-5]\\d))?)?");

  /** Some of these mean several zones, and loggers also write them in the other season. */
  private static final Pattern ABBREVIATION =
      Pattern.compile(
          "(?<![A-Za-z])([CEW]ES?T|MES?Z|[AECMP][SD]T|[BIJK]ST|A[ECW][SD]T)(?![A-Za-z])");

  private HeadingZone() {}

  /** The zone of these columns' times, or else the given one. */
  static ZoneId of(List<Heading> columns, ZoneId given, Notes notes) {
    String text =
        columns.stream()
            .map(each -> each.text() + " " + each.unit())
            .collect(Collectors.joining(" "));
    Optional<ZoneId> named = region(text).or(() -> offset(text));
    named
        .filter(zone -> !zone.equals(ZoneOffset.UTC))
        .ifPresent(zone ->
            notes.add("The times were read in the zone " + zone + ", which their heading names."));
    Matcher abbreviation = ABBREVIATION.matcher(text);
    if (named.isEmpty() && abbreviation.find()) {
      notes.add(
          "The times were read in the zone %s, although their heading says %s. Name theirs with --zone."
              .formatted(given.equals(ZoneOffset.UTC) ? "UTC" : given, abbreviation.group()));
    }
    return named.orElse(given);
  }

  private static Optional<ZoneId> region(String text) {
    return REGION
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .filter(ZoneId.getAvailableZoneIds()::contains)
        .findFirst()
        .map(ZoneId::of);
  }

  private static Optional<ZoneId> offset(String text) {
    Matcher found = OFFSET.matcher(text);
    if (!found.find()) {
      return Optional.empty();
    }
    int sign = "+".equals(found.group(1)) ? 1 : -1;
    int hours = number(found.group(2));
    return hours > 14
        ? Optional.empty()
        : Optional.of(ZoneOffset.ofHoursMinutes(sign * hours, sign * number(found.group(3))));
  }

  private static int number(@Nullable String digits) {
    return digits == null ? 0 : Integer.parseInt(digits);
  }
}
