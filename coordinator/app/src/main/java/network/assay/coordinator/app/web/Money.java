package network.assay.coordinator.app.web;

import java.math.BigDecimal;
import java.math.BigInteger;
import network.assay.contracts.client.governance.Units;
import network.assay.coordinator.app.problem.RefusedException;

/** Amounts as people write them; the tokens that jobs are paid in have six decimals. */
public final class Money {
  private static final int DECIMALS = 6;

  /** More than a uint96 has. */
  private static final int CHARS_MAX = 30;

  private Money() {}

  /** Base units as dollars, such as {@code $0.80}. */
  public static String text(BigInteger baseUnits) {
    return Units.dollars(baseUnits);
  }

  /**
   * Reads what a person typed; a comma is as good as a point.
   *
   * @throws RefusedException MALFORMED_NUMBER
   */
  static BigInteger read(String typed) {
    String text = typed.strip().replaceFirst("^\\$", "").replace(',', '.');
    if (text.length() > CHARS_MAX || !text.matches("[0-9]+(\\.[0-9]{0,6})?")) {
      throw RefusedException.malformed(
          "MALFORMED_NUMBER", "Enter a price such as 0.50, with at most six decimals.");
    }
    return new BigDecimal(text).movePointRight(DECIMALS).toBigIntegerExact();
  }
}
