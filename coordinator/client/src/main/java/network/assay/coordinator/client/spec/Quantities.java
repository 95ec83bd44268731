package network.assay.coordinator.client.spec;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.support.DollarText;
import network.assay.contracts.support.DurationText;

/** Parses sizes, durations and prices as people write them. */
final class Quantities {
  static final long BYTES_MAX = 1L << 60;

  private static final long SECONDS_MAX = 999_999L * 3_600;
  private static final int TEXT_MAX = 40;
  private static final String NUMBER = "([0-9]+(?:\\.[0-9]+)?) ?";
  private static final Pattern SIZE = Pattern.compile(NUMBER + "(?:([kmgt])(i?))?(b?)");

  private Quantities() {}

  /** {@code 4GiB}, {@code 4Gi} and Docker's {@code 4g} are binary, and {@code 4GB} is decimal. */
  static OptionalLong bytes(String text) {
    Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
    if (text.length() > TEXT_MAX || !size.matches()) {
      return OptionalLong.empty();
    }
    BigDecimal number = new BigDecimal(size.group(1));
    if (size.group(2) == null) {
      return number.scale() > 0 ? OptionalLong.empty() : within(number, BYTES_MAX);
    }
    boolean decimal = size.group(3).isEmpty() && !size.group(4).isEmpty();
    BigDecimal unit =
        BigDecimal.valueOf(decimal ? 1_000 : 1_024).pow("kmgt".indexOf(size.group(2)) + 1);
    return within(number.multiply(unit), BYTES_MAX);
  }

  /** Such as {@code 90s}, {@code 1h30m} or {@code 1.5h}, rounded up to whole seconds. */
  static OptionalLong seconds(String text) {
    return DurationText.seconds(text, DurationText.Bare.REFUSED).stream()
        .filter(seconds -> seconds > 0 && seconds <= SECONDS_MAX)
        .findFirst();
  }

  /** Base units of a validated price: dollars if it has a point or a sign, else base units. */
  static BigInteger price(String text) {
    return DollarText.parse(text, DollarText.Bare.BASE_UNITS);
  }

  private static OptionalLong within(BigDecimal value, long max) {
    return value.signum() > 0 && value.compareTo(BigDecimal.valueOf(max)) <= 0
        ? OptionalLong.of(value.setScale(0, RoundingMode.CEILING).longValueExact())
        : OptionalLong.empty();
  }
}
