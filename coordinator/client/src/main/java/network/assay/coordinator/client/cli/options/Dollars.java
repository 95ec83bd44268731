package network.assay.coordinator.client.cli.options;

import java.math.BigInteger;
import network.assay.contracts.support.DollarText;
import network.assay.coordinator.client.ConsumerException;

/** Parses the amounts of money that options take. */
public final class Dollars {
  private Dollars() {}

  /** Refuses an amount that is not a whole number of base units. */
  public static BigInteger toBaseUnits(String text) {
    try {
      return DollarText.parse(text, DollarText.Bare.DOLLARS, DollarText.Notation.SCIENTIFIC);
    } catch (IllegalArgumentException e) {
      throw new ConsumerException("MALFORMED_AMOUNT", String.valueOf(e.getMessage()), e);
    }
  }
}
