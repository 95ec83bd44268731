package network.assay.coordinator.app.web;

import java.math.BigInteger;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.support.DollarText;
import network.assay.coordinator.app.problem.RefusedException;

/** Formats and parses dollar amounts. The payment token has six decimals. */
public final class Money {
  /** The most digits in a typed amount. The largest uint96 has 29. */
  private static final int DIGITS_MAX = 30;

  private Money() {}

  /** Formats an amount in base units as dollars, such as {@code $0.80}. */
  public static String text(BigInteger baseUnits) {
    return Units.dollars(baseUnits);
  }

  /**
   * Parses a dollar amount that a user typed, and returns it in base units.
   *
   * @throws RefusedException MALFORMED_NUMBER if the text is not a valid amount
   */
  static BigInteger read(String typed) {
    try {
      return DollarText.parse(
          typed, DollarText.Bare.DOLLARS, DIGITS_MAX, DollarText.Notation.DECIMAL_COMMA);
    } catch (IllegalArgumentException e) {
      throw RefusedException.malformed("MALFORMED_NUMBER", String.valueOf(e.getMessage()));
    }
  }
}
