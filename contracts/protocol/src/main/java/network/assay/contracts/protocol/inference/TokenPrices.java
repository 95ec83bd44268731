package network.assay.contracts.protocol.inference;

import java.math.BigInteger;
import network.assay.contracts.protocol.ProtocolException;

/** Prices in token base units per million input tokens and per million output tokens. */
public record TokenPrices(long input, long output) {
  private static final BigInteger MILLION = BigInteger.valueOf(1_000_000);

  public TokenPrices {
    if (input < 0 || output < 0) {
      throw new ProtocolException("OUT_OF_RANGE", "prices below 2^63", input + " and " + output);
    }
  }

  /** The price of a response, rounded up to a whole base unit. */
  public BigInteger amount(long inputTokens, long outputTokens) {
    return amount(inputTokens, outputTokens, 0, input);
  }

  /** The same if some of the input tokens are cached. They never cost more than the others. */
  public BigInteger amount(
      long inputTokens, long outputTokens, long cachedTokens, long cachedPrice) {
    return BigInteger.valueOf(input)
        .multiply(BigInteger.valueOf(inputTokens - cachedTokens))
        .add(
            BigInteger.valueOf(Math.min(input, cachedPrice))
                .multiply(BigInteger.valueOf(cachedTokens)))
        .add(BigInteger.valueOf(output).multiply(BigInteger.valueOf(outputTokens)))
        .add(MILLION.subtract(BigInteger.ONE))
        .divide(MILLION);
  }

  /** Whether both prices are at least those of {@code asked}. */
  public boolean covers(TokenPrices asked) {
    return input >= asked.input && output >= asked.output;
  }
}
