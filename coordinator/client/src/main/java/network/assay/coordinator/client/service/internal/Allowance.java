package network.assay.coordinator.client.service.internal;

import java.math.BigInteger;
import network.assay.contracts.protocol.internal.RentalTerms;

/**
 * How much time the rest of a budget buys. It keeps a reserve, so that a successor can start beside
 * its predecessor. All times are whole minutes, as vouchers are.
 *
 * @param free what no rental can cost yet, in token base units
 */
record Allowance(BigInteger free) {
  /** A shorter rental would end before it is of use. */
  static final long ORDER_MIN_S = 120;

  private static final long RESERVE_S = 1_200;
  private static final long LAST_STEP_S = 300;

  static Allowance of(Definition wanted, Ledger ledger) {
    return new Allowance(wanted.budget().subtract(ledger.committed()).max(BigInteger.ZERO));
  }

  /** The time of a new rental; 0 if the budget is used up. */
  long orderS(BigInteger perSecond, int machines, long aheadS) {
    long shareS = shareS(perSecond, machines);
    long seconds = minutes(Math.min(aheadS, shareS >= RESERVE_S ? shareS / 2 : shareS));
    return seconds < ORDER_MIN_S ? 0 : seconds;
  }

  /**
   * The time to add to a rental; 0 for none.
   *
   * @param leadS how long before its end it would get a successor
   */
  long extensionS(Machines.Observation rental, int machines, long aheadS, long leadS) {
    if (rental.signedLeftS() >= aheadS / 2) {
      return 0;
    }
    long shareS = shareS(rental.perSecond(), machines);
    boolean isUrgent = rental.signedLeftS() < leadS + RentalTerms.VOUCHER_S;
    long affordableS = Math.max(shareS - RESERVE_S, isUrgent ? Math.min(shareS, LAST_STEP_S) : 0);
    long wantedS = Math.min(aheadS - rental.signedLeftS(), rental.extendableS());
    return minutes(Math.min(wantedS, affordableS));
  }

  private long shareS(BigInteger perSecond, int machines) {
    return free.divide(perSecond.max(BigInteger.ONE).multiply(BigInteger.valueOf(machines)))
        .min(BigInteger.valueOf(2L * RentalTerms.TIME_MAX_S))
        .longValue();
  }

  private static long minutes(long seconds) {
    return Math.max(0, seconds - seconds % RentalTerms.VOUCHER_S);
  }
}
