package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.util.Optional;

/**
 * The fee split and the parameters of rewards, insurance, model listings and vault modules. Amounts
 * are in token base units.
 *
 * @param oracleBps the oracles' share of fees, in basis points; at least 2,000
 * @param insuranceBps the insurance pool's share of fees
 * @param treasuryBps the treasury's share of fees; at most 5,000
 * @param rewardEpochS the length of the period over which fees are totalled
 * @param emissionBps the limit on an epoch's rewards, as a share of its fees; at most 9,000
 * @param rootDelayS the time during which a Merkle root of rewards can be vetoed
 * @param coverTermS the term of an insurance policy
 * @param challengerRewardMax the most that a challenger can receive from slashed stake
 * @param modelBond the deposit that a third party pays to register a model
 * @param modelBondS the time for which that deposit is held
 * @param moduleDelayS the time that accounts have to withdraw before a new module can move funds
 */
public record FundParams(
    int oracleBps,
    int insuranceBps,
    int treasuryBps,
    long rewardEpochS,
    int emissionBps,
    long rootDelayS,
    long coverTermS,
    BigInteger challengerRewardMax,
    BigInteger modelBond,
    long modelBondS,
    long moduleDelayS) {
  private static final long DAY_S = 86_400;
  private static final BigInteger TEN_DOLLARS = BigInteger.valueOf(10_000_000);

  public static FundParams standard() {
    return new FundParams(
        6_000,
        1_000,
        3_000,
        7 * DAY_S,
        3_000,
        2 * DAY_S,
        90 * DAY_S,
        TEN_DOLLARS,
        TEN_DOLLARS,
        30 * DAY_S,
        14 * DAY_S);
  }

  /**
   * Returns a warning if the oracles' fee share and the rewards add up to 100 % of the fees.
   * Oracles could then order fake jobs from their own devices at no cost.
   */
  public static Optional<String> selfDealing(int oracleBps, int emissionBps) {
    int returnedBps = oracleBps + emissionBps;
    return returnedBps < 10_000
        ? Optional.empty()
        : Optional.of(
            "The oracles' share and the rewards return %d %% of fees, so a committee loses nothing by buying from itself."
                .formatted(returnedBps / 100));
  }

  public FundParams withRewardTimes(long weekS, long vetoS) {
    return new FundParams(
        oracleBps,
        insuranceBps,
        treasuryBps,
        weekS,
        emissionBps,
        vetoS,
        coverTermS,
        challengerRewardMax,
        modelBond,
        modelBondS,
        moduleDelayS);
  }
}
