package network.assay.coordinator.app.figures;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * What a wallet paid for one attempt at an order, with the transactions that moved the money.
 *
 * @param unit what the price is for: 0 the job, 1 a second, 2 a request
 * @param spec the job's specification; empty if another coordinator took the order, or it was lost
 * @param refunded the amount returned to the wallet
 * @param carriedOver the amount that funded the order's next attempt instead of being refunded
 */
public record BookLine(
    Bytes32 orderHash,
    long jobId,
    long orderedS,
    String orderedTx,
    @Nullable Long acceptedS,
    @Nullable String acceptedTx,
    @Nullable Long endedS,
    @Nullable String endedTx,
    byte[] spec,
    @Nullable Address provider,
    int unit,
    BigInteger price,
    BigInteger paid,
    BigInteger refunded,
    BigInteger carriedOver,
    int verdict) {

  /**
   * Returns a wallet's attempts that were funded in the given period, oldest first.
   *
   * @param toS the end of the period, exclusive
   */
  public static List<BookLine> of(Transaction tx, Address consumer, long fromS, long toS, int max) {
    return tx.sql(
            "SELECT n.*, j.spec, EXISTS(SELECT FROM network_jobs r WHERE r.consumer=n.consumer"
                + " AND r.ordered_s=n.ended_s AND r.ordered_tx=n.ended_tx"
                + " AND r.order_hash=n.order_hash AND r.job_id<>n.job_id) AS retried"
                + " FROM network_jobs n LEFT JOIN jobs j USING (order_hash)"
                + " WHERE n.consumer=? AND n.ordered_s>=? AND n.ordered_s<?"
                + " ORDER BY n.ordered_s, n.job_id LIMIT ?",
            consumer,
            fromS,
            toS,
            max)
        .query((row, _) -> read(row))
        .list();
  }

  private static BookLine read(ResultSet row) throws SQLException {
    byte[] spec = row.getBytes("spec");
    byte[] provider = row.getBytes("provider");
    BigInteger back = row.getBigDecimal("refunded").toBigIntegerExact();
    boolean retried = row.getBoolean("retried");
    return new BookLine(
        Bytes32.of(row.getBytes("order_hash")),
        row.getLong("job_id"),
        row.getLong("ordered_s"),
        row.getString("ordered_tx"),
        row.getObject("begun_s", Long.class),
        row.getString("begun_tx"),
        row.getObject("ended_s", Long.class),
        row.getString("ended_tx"),
        spec == null ? new byte[0] : spec,
        provider == null ? null : Address.of(provider),
        row.getInt("unit"),
        row.getBigDecimal("price").toBigIntegerExact(),
        row.getBigDecimal("paid").toBigIntegerExact(),
        retried ? BigInteger.ZERO : back,
        retried ? back : BigInteger.ZERO,
        row.getInt("verdict"));
  }
}
