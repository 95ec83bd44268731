package network.assay.agent.execute;

import network.assay.contracts.protocol.internal.RentalTerms;

/**
 * Divides a provider's free stake among metered jobs. All amounts are seconds of rent.
 *
 * <p>A consumer can top a job up to its offer's longest duration without paying anything, and the
 * market then locks stake for hours. Only that duration can therefore protect the reserve.
 *
 * @param coveredS what the free stake can secure
 * @param reserveS the part that only wallets which have paid can lock
 * @param slots the jobs that run at once
 */
public record StakeShares(long coveredS, long reserveS, int slots) {
  private static final long HOUR_S = RentalTerms.TRANCHE_S;

  /** The longest duration to offer. It has whole hours, so that the offer seldom changes. */
  public long offeredS() {
    long shareS = openS() >= HOUR_S ? openS() : coveredS / slots;
    return Math.max(HOUR_S, shareS / HOUR_S * HOUR_S);
  }

  /** Whether a wallet that has paid nothing may join an offer of this longest duration. */
  public boolean admitsUnknown(long durationMaxS) {
    return durationMaxS <= coveredS - reserveS;
  }

  private long openS() {
    return (coveredS - reserveS) / slots;
  }
}
