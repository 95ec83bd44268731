package network.assay.contracts.service;

import java.math.BigDecimal;
import java.math.BigInteger;
import network.assay.contracts.client.governance.Units;

/** Converts between base units and the amounts that people type and read. */
public final class Amounts {
  private static final int DOLLAR_DECIMALS = 6;
  private static final int ETH_DECIMALS = 18;

  private Amounts() {}

  /** Formats token base units, with at least two decimals: {@code $1.50}. */
  public static String dollars(BigInteger units) {
    return Units.dollars(units);
  }

  /** Formats wei: {@code 0.01 ETH}. */
  public static String eth(BigInteger wei) {
    return Units.eth(wei);
  }

  /** Parses dollars, with or without the sign, into token base units. */
  public static BigInteger parseDollars(String text) {
    return parse(text.replaceFirst("^\\$", ""), DOLLAR_DECIMALS, "dollars");
  }

  /** Parses ETH into wei. */
  public static BigInteger parseEth(String text) {
    return parse(text, ETH_DECIMALS, "ETH");
  }

  private static BigInteger parse(String text, int decimals, String unit) {
    if (!text.matches("[0-9]{1,15}|[0-9]{0,15}\\.[0-9]{1," + decimals + "}")) {
      throw new ConfigProblem(
          "Expected an amount in %s with at most %d decimals, such as 12.5, but got \"%.40s\"."
              .formatted(unit, decimals, text));
    }
    return new BigDecimal(text).movePointRight(decimals).toBigIntegerExact();
  }
}
