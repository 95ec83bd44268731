package network.assay.oracle.node.store;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.math.BigInteger;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;

/**
 * Tracks the node's gas spending as the decreases of its balance. Increases are top-ups and are
 * ignored. Days are UTC days by this machine's clock.
 */
public final class GasStore {
  public static final String COMPONENT = "oracle-gas";

  public static final List<String> STEPS =
      List.of(
          "CREATE TABLE gas_balance(one INTEGER PRIMARY KEY CHECK(one = 1), wei TEXT NOT NULL, since_s INTEGER NOT NULL) STRICT",
          "CREATE TABLE gas_day(day INTEGER PRIMARY KEY, spent_wei TEXT NOT NULL) STRICT");

  private static final long DAY_S = 86_400;
  private static final long DAYS = 7;

  private GasStore() {}

  /**
   * The recent spending on gas.
   *
   * @param todayWei the amount spent since midnight UTC
   * @param weekWei the amount spent in the last seven days, including today
   * @param measuredS the part of those seven days that was measured
   */
  public record Spent(BigInteger todayWei, BigInteger weekWei, long measuredS) {}

  /** Records the balance, and adds any decrease from the previous balance to today's spending. */
  public static void note(Connection tx, BigInteger balanceWei, long nowS) {
    Optional<BigInteger> before =
        sql(tx, "SELECT wei FROM gas_balance")
            .query((row, _) -> new BigInteger(row.getString(1)))
            .optional();
    BigInteger spent = before.map(was -> was.subtract(balanceWei)).orElse(BigInteger.ZERO);
    // A balance of zero means that the funds were withdrawn, so do not count that as gas.
    if (spent.signum() > 0 && balanceWei.signum() > 0) {
      long day = nowS / DAY_S;
      BigInteger all = ofDay(tx, day).add(spent);
      sql(
              tx,
              "INSERT INTO gas_day VALUES(?,?) ON CONFLICT(day) DO UPDATE SET spent_wei=excluded.spent_wei",
              day,
              all.toString())
          .update();
    }
    setBalance(tx, balanceWei, nowS);
  }

  /** Records the balance without counting a decrease, for example after a withdrawal. */
  public static void setBalance(Connection tx, BigInteger balanceWei, long nowS) {
    sql(
            tx,
            "INSERT INTO gas_balance VALUES(1,?,?) ON CONFLICT(one) DO UPDATE SET wei=excluded.wei",
            balanceWei.toString(),
            nowS)
        .update();
  }

  private static BigInteger ofDay(Connection tx, long day) {
    return sql(tx, "SELECT spent_wei FROM gas_day WHERE day=?", day)
        .query((row, _) -> new BigInteger(row.getString(1)))
        .optional()
        .orElse(BigInteger.ZERO);
  }

  public static Spent spent(Connection tx, long nowS) {
    long today = nowS / DAY_S;
    BigInteger week = BigInteger.ZERO;
    for (long day = today - DAYS + 1; day <= today; day++) {
      week = week.add(ofDay(tx, day));
    }
    long sinceS =
        sql(tx, "SELECT since_s FROM gas_balance")
            .query((row, _) -> row.getLong(1))
            .optional()
            .orElse(nowS);
    long windowS = (DAYS - 1) * DAY_S + nowS % DAY_S;
    return new Spent(ofDay(tx, today), week, Math.clamp(nowS - sinceS, 0, windowS));
  }
}
