package network.assay.oracle.node.bond;

import java.math.BigDecimal;
import java.math.BigInteger;
import network.assay.oracle.node.error.OracleProblem;

/** Amounts of the token as people write them. */
public final class Dollars {
  private static final int DECIMALS = 6;
  private static final int TEXT_MAX = 40;

  private Dollars() {}

  /** Whole tokens to base units; refuses what is negative or does not come out even. */
  public static BigInteger parse(String text) {
    try {
      BigDecimal amount = new BigDecimal(text.substring(0, Math.min(text.length(), TEXT_MAX)));
      if (text.length() > TEXT_MAX || amount.signum() < 0 || Math.abs(amount.scale()) > TEXT_MAX) {
        throw new NumberFormatException();
      }
      return amount.movePointRight(DECIMALS).toBigIntegerExact();
    } catch (NumberFormatException | ArithmeticException e) {
      throw new OracleProblem(
          "The amount must be in dollars with at most %s decimals, such as 5000, but is %s."
              .formatted(DECIMALS, text.substring(0, Math.min(text.length(), TEXT_MAX))),
          e);
    }
  }
}
