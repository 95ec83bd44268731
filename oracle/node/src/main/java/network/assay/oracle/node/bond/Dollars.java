package network.assay.oracle.node.bond;

import java.math.BigInteger;
import network.assay.contracts.support.DollarText;
import network.assay.oracle.node.error.OracleProblem;

/** Amounts of the token as people write them. */
public final class Dollars {
  private Dollars() {}

  /** Whole tokens to base units; refuses what is negative or does not come out even. */
  public static BigInteger parse(String text) {
    try {
      return DollarText.parse(text, DollarText.Bare.DOLLARS, DollarText.Notation.SCIENTIFIC);
    } catch (IllegalArgumentException e) {
      throw new OracleProblem(String.valueOf(e.getMessage()), e);
    }
  }
}
