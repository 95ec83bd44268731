package network.assay.oracle.verify.replica;

import java.math.BigInteger;

/**
 * Computes the share of a provider's jobs that must be tested so that cheating does not pay. It
 * solves the bond rule of docs/PROTOCOL.md §11 for the rate: bond ≥ 1.5 · price / (rate ·
 * detection).
 */
public final class AuditRate {
  public static final int PPM = 1_000_000;

  private static final BigInteger MARGIN_PPM = BigInteger.valueOf(1_500_000);

  private AuditRate() {}

  /**
   * Returns the required audit rate in parts per million, rounded up. If even auditing every job is
   * not enough (see {@link #isCovered}), returns {@link #PPM}.
   *
   * @param price a job's price in base units, an upper bound on what cheating can save
   * @param bond the stake that the provider loses on one detection
   * @param detectionPpm the probability that one test detects cheating, in parts per million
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

  /** Returns whether the bond is large enough for some audit rate to make cheating unprofitable. */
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
