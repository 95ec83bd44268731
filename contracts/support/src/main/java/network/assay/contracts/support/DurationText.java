package network.assay.contracts.support;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations such as {@code 90s}, {@code 1.5h}, {@code 1d12h} and {@code 1h 5min}. The result
 * is empty if the text is malformed or the value does not fit into a long.
 */
public final class DurationText {
  /** What a whole number without a unit means. */
  public enum Bare {
    SECONDS,
    REFUSED
  }

  private static final int CHARS_MAX = 100;
  private static final Pattern DIGITS = Pattern.compile("[0-9]+");
  private static final Pattern PART = Pattern.compile("([0-9]+(?:\\.[0-9]+)?) ?([a-z]+) ?");
  private static final Map<String, Integer> UNITS_MS =
      Map.of("d", 86_400_000, "h", 3_600_000, "min", 60_000, "m", 60_000, "s", 1_000, "ms", 1);

  private DurationText() {}

  /** Rounds up to whole seconds, and refuses the unit {@code ms}. */
  public static OptionalLong seconds(String text, Bare bare) {
    return parse(text, bare, 1_000, RoundingMode.CEILING);
  }

  /** Rounds to the nearest millisecond. */
  public static OptionalLong millis(String text, Bare bare) {
    return parse(text, bare, 1, RoundingMode.HALF_UP);
  }

  private static OptionalLong parse(String text, Bare bare, int stepMs, RoundingMode rounding) {
    if (text.isEmpty() || text.length() > CHARS_MAX) {
      return OptionalLong.empty();
    }
    String parts = bare == Bare.SECONDS && DIGITS.matcher(text).matches() ? text + "s" : text;
    Matcher part = PART.matcher(parts);
    BigDecimal totalMs = BigDecimal.ZERO;
    for (int at = 0; at < parts.length(); at = part.end()) {
      boolean found = part.region(at, parts.length()).lookingAt();
      Integer unitMs = found ? UNITS_MS.get(part.group(2)) : null;
      if (unitMs == null || unitMs < stepMs) {
        return OptionalLong.empty();
      }
      totalMs = totalMs.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitMs)));
    }
    BigInteger steps = totalMs.divide(BigDecimal.valueOf(stepMs), 0, rounding).toBigInteger();
    return steps.bitLength() < Long.SIZE
        ? OptionalLong.of(steps.longValue())
        : OptionalLong.empty();
  }
}
