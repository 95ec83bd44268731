package network.assay.coordinator.app.explorer;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.figures.Span;
import network.assay.coordinator.app.figures.Sums;
import network.assay.coordinator.app.store.Transaction;

/**
 * What a wallet bought in a span.
 *
 * @param charged by the windows of the sessions that it opened, with audit fees
 * @param refunded for failed responses. The chain's event names no consumer, so this counts only
 *     the receipts that this coordinator holds.
 * @param escrow what those sessions still hold
 * @param running the newest orders that have not ended
 */
public record Spending(
    long sessions,
    BigInteger charged,
    BigInteger refunded,
    BigInteger escrow,
    Sums jobs,
    List<Bytes32> running,
    List<SessionLine> newest) {
  private static final String TOTALS =
      "SELECT count(*) AS sessions, coalesce(sum(charged), 0) AS charged,"
          + " coalesce(sum(deposited-charged-returned), 0) AS escrow FROM ("
          + SessionLine.OF_CONSUMER
          + ") s";

  private static final String REFUNDED =
      """
      SELECT coalesce(sum(e.refund), 0) AS refunded FROM network_events e
      LEFT JOIN inference_receipts r ON r.id=e.request
      JOIN network_events o ON o.kind='SESSION_OPENED' AND o.session=coalesce(e.session, r.session)
      WHERE e.kind IN ('RESPONSE_FAILED', 'CHARGE_REFUNDED') AND o.account=? AND o.at_s>=?
      """;

  private static final String RUNNING =
      "SELECT order_hash FROM network_jobs WHERE consumer=? AND ended_s IS NULL"
          + " AND order_hash IS NOT NULL ORDER BY begun_s DESC LIMIT 50";

  public static Spending of(Transaction tx, Span span, Address consumer) {
    BigInteger refunded =
        tx.sql(REFUNDED, consumer, span.fromS())
            .query((row, _) -> Rows.amount(row, "refunded"))
            .single();
    Sums jobs = Sums.orderedBy(tx, span, consumer);
    List<Bytes32> running =
        tx.sql(RUNNING, consumer).query((row, _) -> Bytes32.of(row.getBytes("order_hash"))).list();
    List<SessionLine> newest = SessionLine.newest(tx, span, consumer);
    return tx.sql(TOTALS, consumer, span.fromS())
        .query((row, _) ->
            new Spending(
                row.getLong("sessions"),
                Rows.amount(row, "charged"),
                refunded,
                Rows.amount(row, "escrow"),
                jobs,
                running,
                newest))
        .single();
  }

  public boolean isEmpty() {
    return sessions == 0 && jobs.jobs() == 0 && running.isEmpty();
  }

  /** What inference cost after refunds. */
  public BigInteger spent() {
    return charged.subtract(refunded);
  }
}
