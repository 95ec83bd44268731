package network.assay.oracle.inference.chat.grammar;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import network.assay.oracle.inference.chat.grammar.Terms.Term;
import network.assay.oracle.inference.workload.Fields;

/**
 * The constraints on a number. Both bounds are inclusive. A constrained number has up to 15 digits
 * on each side of the point, and no exponent.
 */
record NumberRules(double min, double max, List<BigDecimal> divisors) {
  private static final int DECIMALS = 15;
  private static final double LIMIT = (double) IntegerRange.MAGNITUDE_MAX;
  private static final BigDecimal STEP = BigDecimal.ONE.movePointLeft(DECIMALS);
  private static final int DIVISOR_DIGITS_MAX = 4;

  static NumberRules of(Constraints schema) {
    boolean isInt32 = schema.all("format").stream().anyMatch(format -> format.is("int32"));
    double min = isInt32 ? Integer.MIN_VALUE : Double.NEGATIVE_INFINITY;
    double max = isInt32 ? Integer.MAX_VALUE : Double.POSITIVE_INFINITY;
    for (Fields part : schema.parts()) {
      min = Math.max(min, -bound(part.get("minimum"), part.get("exclusiveMinimum"), -1));
      max = Math.min(max, bound(part.get("maximum"), part.get("exclusiveMaximum"), 1));
    }
    return new NumberRules(
        min, max, schema.all("multipleOf").stream().map(NumberRules::divisor).toList());
  }

  /** In draft 4, the exclusive keyword is a flag for the inclusive one. */
  private static double bound(Fields inclusive, Fields exclusive, int sign) {
    double infinity = Double.POSITIVE_INFINITY;
    double closed = sign * inclusive.number(-infinity, infinity, sign * infinity);
    if (exclusive.node().isBoolean()) {
      return exclusive.flag(false) ? Math.nextDown(closed) : closed;
    }
    return Math.min(
        closed, Math.nextDown(sign * exclusive.number(-infinity, infinity, sign * infinity)));
  }

  private static BigDecimal divisor(Fields field) {
    BigDecimal divisor = BigDecimal.valueOf(field.number(1e-11, 1e11, 1)).stripTrailingZeros();
    if (divisor.precision() > DIVISOR_DIGITS_MAX) {
      throw field.refuse(
          "cannot be enforced, because it has more than "
              + DIVISOR_DIGITS_MAX
              + " significant digits");
    }
    return divisor;
  }

  boolean allows(double value) {
    return Double.isFinite(value)
        && value >= min
        && value <= max
        && divisors.stream()
            .allMatch(divisor -> BigDecimal.valueOf(value).remainder(divisor).signum() == 0);
  }

  /** Whether every value of the grammar's own rule is allowed. */
  boolean isFree(boolean integer) {
    double largest = integer ? LIMIT : LIMIT * 1e100;
    return divisors.isEmpty() && min <= -largest && max >= largest;
  }

  Term term(Terms terms, boolean integer) {
    List<Term> shape = new ArrayList<>();
    shape.add(
        PatternParser.whole(terms, "(0|[1-9]\\d{0,14})" + (integer ? "" : "(\\.\\d{1,15})?")));
    divisors.forEach(divisor -> shape.add(multiples(terms, divisor)));
    Term positive = between(terms, terms.and(shape), Math.max(min, 0), max);
    Term negative = between(terms, terms.and(shape), Math.max(-max, Double.MIN_NORMAL), -min);
    return terms.or(List.of(positive, terms.concat(terms.range('-', '-'), negative)));
  }

  private static Term between(Terms terms, Term shape, double least, double most) {
    if (least > Math.min(most, LIMIT)) {
      return terms.none;
    }
    return terms.and(
        List.of(
            shape,
            most >= LIMIT + 1
                ? terms.anything
                : atMost(terms, BigDecimal.valueOf(most).setScale(DECIMALS, RoundingMode.FLOOR)),
            least <= 0
                ? terms.anything
                : terms.not(
                    atMost(
                        terms,
                        BigDecimal.valueOf(least)
                            .setScale(DECIMALS, RoundingMode.CEILING)
                            .subtract(STEP)))));
  }

  /** A smaller number has fewer digits before the point, or as many and sorts before the bound. */
  private static Term atMost(Terms terms, BigDecimal bound) {
    String digits = bound.toPlainString();
    Term sortsBefore = terms.empty;
    for (int at = digits.length() - 1; at >= 0; at--) {
      char digit = digits.charAt(at);
      sortsBefore =
          terms.or(
              List.of(
                  terms.empty,
                  terms.concat(terms.range(0, digit - 1), terms.anything),
                  terms.concat(terms.range(digit, digit), sortsBefore)));
    }
    int whole = digits.indexOf('.');
    return terms.or(
        List.of(
            PatternParser.whole(terms, "\\d{1," + (whole - 1) + "}(\\.\\d+)?"),
            terms.and(
                List.of(PatternParser.whole(terms, "\\d{" + whole + "}(\\.\\d+)?"), sortsBefore))));
  }

  private static Term multiples(Terms terms, BigDecimal divisor) {
    BigInteger digits = divisor.unscaledValue();
    List<Term> options = new ArrayList<>(List.of(terms.range('0', '0')));
    for (int decimals = Math.min(0, divisor.scale()); decimals <= divisor.scale(); decimals++) {
      Term multiple =
          terms.multipleOf(
              digits
                  .divide(digits.gcd(BigInteger.TEN.pow(divisor.scale() - decimals)))
                  .intValueExact());
      Term written =
          PatternParser.whole(terms, decimals > 0 ? "\\d+\\.\\d{" + decimals + "}" : "\\d+");
      options.add(
          terms.concat(
              terms.and(List.of(written, multiple)),
              PatternParser.whole(terms, "0".repeat(Math.max(0, -decimals)))));
    }
    return terms.or(options);
  }
}
