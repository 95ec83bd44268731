package network.assay.contracts.support;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Parses amounts such as {@code 5}, {@code $5} and {@code 0.50} to base units. */
public final class DollarText {
  /** The unit of a number that consists only of digits. */
  public enum Bare {
    DOLLARS,
    BASE_UNITS
  }

  /** A notation that is refused unless the caller allows it. */
  public enum Notation {
    /** Such as {@code 0,50}. The ambiguous {@code 1,000} is still refused. */
    DECIMAL_COMMA,
    /** Such as {@code 1e3}, and whatever else {@link BigDecimal} reads. */
    SCIENTIFIC
  }

  private static final int DECIMALS = 6;
  private static final int CHARS_MAX = 100;
  private static final int SHOWN_CHARS_MAX = 40;

  /** Dollars with this many digits still fit into a uint256 of base units. */
  private static final int DIGITS_MAX = 71;

  private static final Pattern DIGITS = Pattern.compile("[0-9]+");
  private static final Pattern WITH_POINT = Pattern.compile("[0-9]*(\\.[0-9]*)?");
  private static final Pattern WITH_COMMA = Pattern.compile("[0-9]*,[0-9]*");
  private static final Pattern AMBIGUOUS_COMMA = Pattern.compile("[1-9][0-9]{0,2},[0-9]{3}");

  private DollarText() {}

  /** Parses any amount that a token can represent. */
  public static BigInteger parse(String text, Bare bare, Notation... allowed) {
    return parse(text, bare, DIGITS_MAX, allowed);
  }

  /**
   * Returns the exact amount in base units, which is never negative.
   *
   * @param digitsMax the most digits that the whole dollars may have
   * @throws IllegalArgumentException with a message for the person who wrote the text
   */
  public static BigInteger parse(String text, Bare bare, int digitsMax, Notation... allowed) {
    String typed = text.strip();
    BigDecimal number = number(typed, Set.of(allowed)).orElseThrow(() -> malformed(typed));
    boolean inBaseUnits = bare == Bare.BASE_UNITS && DIGITS.matcher(typed).matches();
    BigDecimal dollars = inBaseUnits ? number.movePointLeft(DECIMALS) : number;
    if (dollars.signum() < 0 || dollars.stripTrailingZeros().scale() > DECIMALS) {
      throw malformed(typed);
    }
    if (dollars.compareTo(BigDecimal.TEN.pow(digitsMax)) >= 0) {
      throw new IllegalArgumentException(
          "The amount must have at most %s digits before the point, but is \"%s\"."
              .formatted(digitsMax, shown(typed)));
    }
    return dollars.movePointRight(DECIMALS).toBigIntegerExact();
  }

  /** Bounds the length and the exponent, because arithmetic on 1e99999999 takes minutes. */
  private static Optional<BigDecimal> number(String typed, Set<Notation> allowed) {
    if (typed.length() > CHARS_MAX) {
      return Optional.empty();
    }
    String digits = typed.startsWith("$") ? typed.substring(1) : typed;
    refuseAmbiguous(digits);
    if (allowed.contains(Notation.DECIMAL_COMMA) && WITH_COMMA.matcher(digits).matches()) {
      digits = digits.replace(',', '.');
    }
    if (!allowed.contains(Notation.SCIENTIFIC) && !WITH_POINT.matcher(digits).matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(new BigDecimal(digits))
          .filter(number -> number.scale() >= -CHARS_MAX && number.scale() <= CHARS_MAX);
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  private static void refuseAmbiguous(String number) {
    if (AMBIGUOUS_COMMA.matcher(number).matches()) {
      // Many readers would take 1.000 for a thousand too.
      String withPoint = number.replace(',', '.').replaceFirst("0$", "");
      throw new IllegalArgumentException(
          "The amount %s is ambiguous. Write %s, or %s if the comma marks decimals."
              .formatted(number, number.replace(",", ""), withPoint));
    }
  }

  private static IllegalArgumentException malformed(String typed) {
    String hint =
        typed.contains(",") ? " Use a point for decimals, and no thousands separator." : "";
    return new IllegalArgumentException(
        "The amount must be in dollars with at most %s decimals, such as 0.50 or 5000, but is \"%s\"."
                .formatted(DECIMALS, shown(typed))
            + hint);
  }

  private static String shown(String typed) {
    return PrintableText.of(typed.substring(0, Math.min(typed.length(), SHOWN_CHARS_MAX)), "?");
  }
}
