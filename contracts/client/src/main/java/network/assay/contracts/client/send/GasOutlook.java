package network.assay.contracts.client.send;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Duration;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Address;

/**
 * What an account's ETH pays for at the current fees.
 *
 * @param pendingWei the most that its unmined and queued transactions can cost
 * @param maxFeeWei the most that a new transaction offers for each gas
 * @param callGas the gas of a typical contract call
 * @param perDayWei the cost of its last active day, and at least that of one call
 */
public record GasOutlook(
    Address account,
    BigInteger balanceWei,
    BigInteger pendingWei,
    BigInteger maxFeeWei,
    long callGas,
    BigInteger perDayWei) {
  public static final String INSUFFICIENT = "insufficient funds for gas: ";

  /** Longer than a weekend. */
  private static final Duration WARNING = Duration.ofDays(3);

  private static final BigInteger DAY_S = BigInteger.valueOf(86_400);
  private static final BigInteger TIME_LEFT_MAX_S = DAY_S.multiply(BigInteger.valueOf(3_650));
  private static final BigInteger TOP_UP_DAYS = BigInteger.valueOf(14);
  private static final int TOP_UP_CALLS_MIN = 100;

  /** Whether the balance pays for everything pending, and for this much more gas. */
  public boolean affords(long gas) {
    return balanceWei.compareTo(pendingWei.add(costWei(gas))) >= 0;
  }

  /** The outlook with this gas set aside, as if it were pending. */
  public GasOutlook reserving(long gas) {
    return new GasOutlook(
        account, balanceWei, pendingWei.add(costWei(gas)), maxFeeWei, callGas, perDayWei);
  }

  /** Whether it cannot pay for what is pending or, if nothing is, for one call. */
  public boolean isShort() {
    return balanceWei.compareTo(neededWei()) < 0;
  }

  /** Whether the balance lasts less than three days. */
  public boolean isLow() {
    return timeLeft().compareTo(WARNING) < 0;
  }

  /** The time until it cannot pay for another call, and at most ten years. */
  public Duration timeLeft() {
    if (!affords(callGas)) {
      return Duration.ZERO;
    }
    BigInteger spareWei = balanceWei.subtract(pendingWei).subtract(costWei(callGas));
    BigInteger seconds =
        perDayWei.signum() == 0 ? TIME_LEFT_MAX_S : spareWei.multiply(DAY_S).divide(perDayWei);
    return Duration.ofSeconds(seconds.min(TIME_LEFT_MAX_S).longValueExact());
  }

  /** What is missing for everything pending, and then for two weeks and at least 100 calls. */
  public BigInteger topUpWei() {
    BigInteger aheadWei = perDayWei.multiply(TOP_UP_DAYS).max(costWei(callGas * TOP_UP_CALLS_MIN));
    return pendingWei.add(aheadWei).subtract(balanceWei).max(BigInteger.ZERO);
  }

  /** One sentence that says how much to send, and where. */
  public String advice() {
    return "Send %s to %s.".formatted(eth(topUpWei()), account);
  }

  public HealthReading health() {
    if (isShort()) {
      return HealthReading.degraded(
          shortfall(pendingWei.signum() > 0 ? "its pending work" : "the next transaction"));
    }
    return isLow()
        ? HealthReading.degraded(
            "The gas balance lasts less than %d days. %s".formatted(WARNING.toDays(), advice()))
        : HealthReading.up("The gas balance lasts about %d days.".formatted(timeLeft().toDays()));
  }

  /** Describes a balance that {@link #isShort} for this purpose. */
  public String shortfall(String purpose) {
    return INSUFFICIENT
        + "%s has %s wei, but %s needs up to %s. Send at least %s to %s."
            .formatted(account, balanceWei, purpose, eth(neededWei()), eth(topUpWei()), account);
  }

  /** An amount of wei in ETH, rounded up to three digits. */
  public static String eth(BigInteger wei) {
    return new BigDecimal(wei, 18)
            .round(new MathContext(3, RoundingMode.UP))
            .stripTrailingZeros()
            .toPlainString()
        + " ETH";
  }

  private BigInteger neededWei() {
    return pendingWei.signum() > 0 ? pendingWei : costWei(callGas);
  }

  private BigInteger costWei(long gas) {
    return maxFeeWei.multiply(BigInteger.valueOf(gas));
  }
}
