package network.assay.contracts.service;

import java.math.BigDecimal;
import java.math.BigInteger;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.support.DollarText;

/** Converts between base units and the amounts that people type and read. */
public final class Amounts {
  private static final int DOLLAR_DIGITS_MAX = 15;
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
    try {
      return DollarText.parse(text, DollarText.Bare.DOLLARS, DOLLAR_DIGITS_MAX);
    } catch (IllegalArgumentException e) {
      throw new ConfigProblem(String.valueOf(e.getMessage()), e);
    }
  }

  /** Parses ETH into wei. */
  public static BigInteger parseEth(String text) {
    if (!text.matches("[0-9]{1,15}|[0-9]{0,15}\\.[0-9]{1," + ETH_DECIMALS + "}")) {
      throw new ConfigProblem(
          "Expected an amount in ETH with at most %d decimals, such as 12.5, but got \"%.40s\"."
              .formatted(ETH_DECIMALS, text));
    }
    return new BigDecimal(text).movePointRight(ETH_DECIMALS).toBigIntegerExact();
  }
}
