package network.assay.oracle.verify.replica;

import java.math.BigInteger;

/**
 * How many of an operator's jobs must be tested so that cheating does not pay, from what he has at
 * stake and what he could gain: the standing bond's rule (docs/PROTOCOL.md §11), solved for the
 * rate: bond ≥ 1.5 · price / (rate · detection).
 */
public final class AuditRate {
  /** One. */
  public static final int PPM = 1_000_000;

  private static final BigInteger MARGIN_PPM = BigInteger.valueOf(1_500_000);

  private AuditRate() {}

  /**
   * The rate, rounded up.
   *
   * @param price of a job, which is more than anybody saves by not doing it; token base units
   * @param bond all of which one detection costs
   * @param detectionPpm share of tests that a cheat fails, in parts per million
   * @return parts per million; {@link #PPM} where even testing everything is not enough, too: see
   *     {@link #isCovered}
   */
  public static int ppm(BigInteger price, BigInteger bond, int detectionPpm) {
    if (price.signum() <= 0 || detectionPpm <= 0 || detectionPpm > PPM) {
      throw new IllegalArgumentException(
          "expected a price above 0 and a detection of 1 to 1,000,000 ppm, got "
              + price
              + " and "
              + detectionPpm);
    }
    return isCovered(price, bond, detectionPpm)
        ? rate(price, bond, detectionPpm).intValueExact()
        : PPM;
  }

  /** Whether there is a rate at which cheating does not pay: else he gets no such job. */
  public static boolean isCovered(BigInteger price, BigInteger bond, int detectionPpm) {
    return bond.signum() > 0
        && rate(price, bond, detectionPpm).compareTo(BigInteger.valueOf(PPM)) <= 0;
  }

  private static BigInteger rate(BigInteger price, BigInteger bond, int detectionPpm) {
    BigInteger gain = price.multiply(MARGIN_PPM).multiply(BigInteger.valueOf(PPM));
    BigInteger loss = bond.multiply(BigInteger.valueOf(detectionPpm));
    return gain.add(loss).subtract(BigInteger.ONE).divide(loss);
  }
}
