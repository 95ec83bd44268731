package network.assay.oracle.node.bond;

import java.math.BigInteger;
import network.assay.contracts.support.DollarText;
import network.assay.oracle.node.error.OracleProblem;

/** Parses dollar amounts given on the command line. */
public final class Dollars {
  private Dollars() {}

  /** Converts dollars to base units. Refuses negative amounts and fractions of a base unit. */
  public static BigInteger parse(String text) {
    try {
      return DollarText.parse(text, DollarText.Bare.DOLLARS, DollarText.Notation.SCIENTIFIC);
    } catch (IllegalArgumentException e) {
      throw new OracleProblem(String.valueOf(e.getMessage()), e);
    }
  }
}
