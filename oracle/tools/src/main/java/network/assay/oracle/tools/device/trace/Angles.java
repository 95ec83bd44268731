package network.assay.oracle.tools.device.trace;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.telemetry.Field;

/**
 * Reads a latitude or longitude that is no plain decimal: 50 10.1, 50°10'06"N, W4.34 or 5010.1N.
 */
final class Angles {
  private static final String NUMBER = "\\d{1,5}(?:[.,]\\d{1,12})?";
  private static final String MARK = "[ °º:'\u2019\u2032]{1,2}";
  private static final Pattern ANGLE =
      Pattern.compile(
          "(?<before>[-+\u2212NSEW])? ?(?<degrees>%1$s)(?:%2$s(?<minutes>%1$s)(?:%2$s(?<seconds>%1$s))?)?[°º'\"\u2019\u2032\u2033]{0,2} ?(?<after>[NSEW])?"
              .formatted(NUMBER, MARK));
  private static final Pattern NMEA = Pattern.compile("(\\d{2,3})([0-5]\\d[.,]\\d+)");
  private static final BigDecimal SIXTY = BigDecimal.valueOf(60);

  private Angles() {}

  static boolean isAngle(Field field) {
    return field.unit().equals("lat") || field.unit().equals("lon");
  }

  /** Whether a cell looks like NMEA's ddmm.mm, whose hemisphere is in another column. */
  static boolean lacksHemisphere(String cell) {
    return NMEA.matcher(cell).matches();
  }

  /** In degrees. Empty for a plain number, and for what is no angle. */
  static Optional<BigDecimal> read(String cell) {
    Matcher angle = ANGLE.matcher(cell);
    if (!angle.matches()) {
      return Optional.empty();
    }
    String signs =
        Objects.toString(angle.group("before"), "") + Objects.toString(angle.group("after"), "");
    boolean isNegative = signs.matches(".*[-\u2212SW].*");
    return magnitude(angle, signs.matches(".*[NSEW].*"))
        .map(degrees -> isNegative ? degrees.negate() : degrees);
  }

  private static Optional<BigDecimal> magnitude(Matcher angle, boolean hasHemisphere) {
    if (angle.group("minutes") != null) {
      return sum(
          angle.group("degrees"),
          angle.group("minutes"),
          Objects.toString(angle.group("seconds"), "0"));
    }
    if (!hasHemisphere) {
      return Optional.empty();
    }
    Matcher nmea = NMEA.matcher(angle.group("degrees"));
    return nmea.matches()
        ? sum(nmea.group(1), nmea.group(2), "0")
        : Optional.of(decimal(angle.group("degrees")));
  }

  private static Optional<BigDecimal> sum(String degrees, String minutes, String seconds) {
    BigDecimal allMinutes =
        decimal(minutes).add(decimal(seconds).divide(SIXTY, MathContext.DECIMAL64));
    return allMinutes.compareTo(SIXTY) < 0 && decimal(seconds).compareTo(SIXTY) < 0
        ? Optional.of(decimal(degrees).add(allMinutes.divide(SIXTY, MathContext.DECIMAL64)))
        : Optional.empty();
  }

  private static BigDecimal decimal(String digits) {
    return new BigDecimal(digits.replace(',', '.'));
  }
}
