package network.assay.contracts.client.assay;

import java.math.BigInteger;

/**
 * The RateMarket's parameters, fixed at deployment (see IRateBook.Params).
 *
 * @param closeValue the amount that scales a job's close window with its funds, in token base units
 */
public record RateParams(
    int feeBps,
    long noticeS,
    long closeWindowS,
    long closeWindowMaxS,
    BigInteger closeValue,
    long windowMinS,
    long windowMaxS,
    long orderWindowMaxS) {
  private static final BigInteger DOLLAR = BigInteger.valueOf(1_000_000);

  /** Returns parameters for development chains, with windows as short as a few seconds. */
  public static RateParams development() {
    return new RateParams(0, 5, 30, 60, DOLLAR.multiply(BigInteger.valueOf(100)), 1, 3_600, 3_600);
  }

  public RateParams withWindowMax(long seconds) {
    return new RateParams(
        feeBps,
        noticeS,
        closeWindowS,
        closeWindowMaxS,
        closeValue,
        windowMinS,
        seconds,
        orderWindowMaxS);
  }
}
