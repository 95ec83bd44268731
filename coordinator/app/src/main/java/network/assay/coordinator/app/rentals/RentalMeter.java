package network.assay.coordinator.app.rentals;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.internal.RentalTerms;

/**
 * Decides whether a rental is billed, and whether it must end. A rental that is not billed because
 * of its consumer always ends. No I/O and no clock.
 *
 * @param releasedS the time that the released vouchers pay for
 * @param unanswered whether the device did not open its last tunnel
 */
public record RentalMeter(Stop stop, long billedMs, long releasedS, boolean unanswered) {
  /** How far the vouchers may be behind. The consumer's first ones must arrive in this time. */
  private static final long UNPAID_MAX_MS = 30_000;

  /** The fees on $0.10 are about the gas of one top-up. */
  private static final BigInteger COVERED_TOP_UP_MIN = BigInteger.valueOf(100_000);

  /** How a consumer has ended its rental. */
  public enum Stop {
    NONE,
    REQUESTED,
    ON_CHAIN,
    VOLUME_TAKEN
  }

  /**
   * Whether a rental's fees pay for the gas of this top-up. Only a rental that spends its escrow
   * gets more than a few of them.
   */
  static boolean paysForTopUp(
      BigInteger amount, BigInteger paidPerSecond, long fundedLeftS, boolean fundsAhead) {
    // A longer lead needs larger tranches, or more of them would be free before any is spent.
    long amountMinS = fundsAhead ? RentalTerms.TRANCHE_S : RentalTerms.TRANCHE_LEAD_S;
    BigInteger amountMin = paidPerSecond.multiply(BigInteger.valueOf(amountMinS));
    return amount.compareTo(amountMin.max(COVERED_TOP_UP_MIN)) >= 0
        && fundedLeftS <= RentalTerms.leadS(fundsAhead) + RentalTerms.TRANCHE_LEAD_S;
  }

  /** Empty while the rental goes on. */
  public Optional<String> reasonToEnd() {
    return switch (stop) {
      case REQUESTED -> Optional.of("Its consumer stopped it.");
      case ON_CHAIN -> Optional.of("It was stopped on chain.");
      case VOLUME_TAKEN -> Optional.of("Another rental has taken its volume.");
      case NONE ->
          Optional.of("The time that its consumer signed for is used up.")
              .filter(_ -> (billedMs - UNPAID_MAX_MS) / 1_000 > releasedS);
    };
  }

  public boolean bills() {
    return !unanswered && reasonToEnd().isEmpty();
  }

  /** The voucher that is due, from 1. */
  public long minute() {
    return billedMs / 1_000 / RentalTerms.VOUCHER_S + 1;
  }
}
