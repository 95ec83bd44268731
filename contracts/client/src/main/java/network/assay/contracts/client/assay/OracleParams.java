package network.assay.contracts.client.assay;

import java.math.BigInteger;

/**
 * The parameters of oracles' stake and pay, fixed at deployment (see IOracleStake.Params). Amounts
 * are in token base units.
 */
public record OracleParams(
    BigInteger bondMin,
    BigInteger rewardCap,
    long unbondingDelayS,
    long answersAfterS,
    long bondGraceS,
    long payPeriodS) {
  private static final BigInteger DOLLAR = BigInteger.valueOf(1_000_000);

  /**
   * Returns parameters for development chains, on which an oracle must stake $10 within an hour.
   *
   * @param overlapS how long a committee stays valid after it is replaced
   */
  public static OracleParams development(long overlapS) {
    long answersAfterS = 600;
    return new OracleParams(
        DOLLAR.multiply(BigInteger.TEN),
        DOLLAR,
        overlapS + answersAfterS + 1,
        answersAfterS,
        3_600,
        10);
  }
}
