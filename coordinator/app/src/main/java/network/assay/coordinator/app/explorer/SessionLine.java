package network.assay.coordinator.app.explorer;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.figures.Span;
import network.assay.coordinator.app.store.Transaction;

/**
 * A consumer's inference session, from the chain's events.
 *
 * @param deposited the budget, with a spare that no failover took
 * @param returned the unspent part that went back to the wallet
 */
public record SessionLine(
    Bytes32 id,
    long openedS,
    String tx,
    Address device,
    Bytes32 model,
    BigInteger deposited,
    BigInteger charged,
    BigInteger returned) {

  private static final int SHOWN = 20;

  /** Takes the consumer and the earliest time. */
  static final String OF_CONSUMER =
      """
      SELECT o.session, o.at_s, o.tx, o.device, o.model, o.amount + later.spare AS deposited, later.charged, later.returned
      FROM network_events o,
      LATERAL (SELECT coalesce(sum(CASE kind WHEN 'SPARE_ADDED' THEN amount WHEN 'SPARE_MOVED' THEN -amount END), 0) AS spare,
                      coalesce(sum(amount) FILTER (WHERE kind='SESSION_CHARGED'), 0) AS charged,
                      coalesce(sum(refund) FILTER (WHERE window_id IS NULL), 0) AS returned
               FROM network_events WHERE session=o.session) later
      WHERE o.kind='SESSION_OPENED' AND o.account=? AND o.at_s>=?
      """;

  public BigInteger escrow() {
    return deposited.subtract(charged).subtract(returned);
  }

  static List<SessionLine> newest(Transaction tx, Span span, Address consumer) {
    return tx.sql(OF_CONSUMER + "ORDER BY o.at_s DESC LIMIT ?", consumer, span.fromS(), SHOWN)
        .query((row, _) -> read(row))
        .list();
  }

  /** The newest sessions that still hold money. */
  public static List<SessionLine> open(Transaction tx, Span span, Address consumer) {
    String open =
        "AND o.amount + later.spare > later.charged + later.returned ORDER BY o.at_s DESC LIMIT 1000";
    return tx.sql(OF_CONSUMER + open, consumer, span.fromS()).query((row, _) -> read(row)).list();
  }

  /** Empty until the session's opening is indexed. */
  public static Optional<Bytes32> modelOf(Transaction tx, Bytes32 session) {
    return tx.sql(
            "SELECT model FROM network_events WHERE session=? AND kind='SESSION_OPENED' LIMIT 1",
            session)
        .query((row, _) -> Bytes32.of(row.getBytes("model")))
        .optional();
  }

  /** Whether its consumer or this coordinator has ended it. The chain may not show that yet. */
  public static boolean hasEnded(Transaction tx, Bytes32 session) {
    return tx.sql(
            "SELECT count(*) > 0 FROM inference_sessions WHERE id=? AND state IN ('ENDING', 'CLOSED')",
            session)
        .query(Boolean.class)
        .single();
  }

  private static SessionLine read(ResultSet row) throws SQLException {
    return new SessionLine(
        Bytes32.of(row.getBytes("session")),
        row.getLong("at_s"),
        row.getString("tx"),
        Address.of(row.getBytes("device")),
        Bytes32.of(row.getBytes("model")),
        Rows.amount(row, "deposited"),
        Rows.amount(row, "charged"),
        Rows.amount(row, "returned"));
  }
}
