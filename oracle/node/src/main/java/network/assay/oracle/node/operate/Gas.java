package network.assay.oracle.node.operate;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.oracle.node.store.GasStore;

/**
 * The ETH balance for gas, and how long it lasts at the recent rate of spending.
 *
 * @param measuredS the period over which perDayWei was measured
 * @param runwayDays empty if nothing was spent, or if less than an hour was measured
 */
public record Gas(
    BigInteger balanceWei,
    BigInteger spentTodayWei,
    BigInteger perDayWei,
    long measuredS,
    Optional<Long> runwayDays) {
  private static final long MEASURED_S_MIN = 3_600;
  private static final BigInteger DAY_S = BigInteger.valueOf(86_400);

  static Gas of(BigInteger balanceWei, GasStore.Spent spent) {
    BigInteger measured = BigInteger.valueOf(Math.max(MEASURED_S_MIN, spent.measuredS()));
    BigInteger perDay = spent.weekWei().multiply(DAY_S).divide(measured);
    boolean known = spent.measuredS() >= MEASURED_S_MIN && perDay.signum() > 0;
    return new Gas(
        balanceWei,
        spent.todayWei(),
        perDay,
        spent.measuredS(),
        known
            ? Optional.of(
                balanceWei.divide(perDay).min(BigInteger.valueOf(1_000_000)).longValueExact())
            : Optional.empty());
  }
}
