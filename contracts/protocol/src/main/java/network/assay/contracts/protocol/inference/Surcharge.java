package network.assay.contracts.protocol.inference;

import java.math.BigInteger;
import network.assay.contracts.protocol.ProtocolException;

/**
 * What a model's manifest adds to the price of each unsealed response, to pay for its audits. It is
 * charged as part of {@link InferenceResponse#auditFee}, so all of it goes to the oracles.
 *
 * @param percent of the amount, after any discount
 */
public record Surcharge(int percent) {
  public static final int PERCENT_MAX = 100;

  /** A model with a surcharge refuses requests under older rules. */
  public static final int RULES_VERSION = 5;

  public static final Surcharge NONE = new Surcharge(0);

  private static final BigInteger HUNDRED = BigInteger.valueOf(100);

  public Surcharge {
    if (percent < 0 || percent > PERCENT_MAX) {
      throw new ProtocolException(
          "OUT_OF_RANGE", "a surcharge of 0 to " + PERCENT_MAX + " percent", percent);
    }
  }

  public boolean isNone() {
    return percent == 0;
  }

  /** The surcharge on an amount, rounded down. */
  public BigInteger on(BigInteger amount) {
    return amount.multiply(BigInteger.valueOf(percent)).divide(HUNDRED);
  }

  /** What a consumer pays in all for a price of the provider's, rounded up. */
  public long addedTo(long price) {
    return BigInteger.valueOf(price)
        .multiply(BigInteger.valueOf(100L + percent))
        .add(HUNDRED.subtract(BigInteger.ONE))
        .divide(HUNDRED)
        .min(BigInteger.valueOf(Long.MAX_VALUE))
        .longValueExact();
  }

  public TokenPrices addedTo(TokenPrices prices) {
    return new TokenPrices(addedTo(prices.input()), addedTo(prices.output()));
  }

  /** The rules under which a model with this surcharge is sold, in place of the usual ones. */
  public InferenceRules rulesFor(InferenceRules usual) {
    return isNone() ? usual : new InferenceRules(RULES_VERSION, usual.tier());
  }
}
