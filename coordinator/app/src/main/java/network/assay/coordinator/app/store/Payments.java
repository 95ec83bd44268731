package network.assay.coordinator.app.store;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Order;
import org.jspecify.annotations.Nullable;

/** Payments over HTTP 402 that go to an order's deposit address. */
public final class Payments {
  private static final String ROW =
      "SELECT order_hash, payer, payload_hash, identifier, order_words, spec, input, quote,"
          + " refundable_at_s, state, reason FROM payments ";

  private Payments() {}

  /** Where one stands. */
  public enum State {
    /** Its transfer is owed, or the order is not taken yet. */
    PAYING,
    /** Its order is taken. */
    ORDERED,
    /** The transfer or the order was refused; what waits at the address goes back. */
    REFUSED,
    /** Nothing waits at the address any more, and nothing will be done. */
    CLOSED
  }

  /**
   * One payment.
   *
   * @param quote digest of the quote whose room is taken; zero for none
   * @param refundableAt chain time in seconds
   * @param reason why it was refused, or is not ordered yet
   */
  public record Payment(
      Bytes32 orderHash,
      Address payer,
      Bytes32 payloadHash,
      @Nullable String identifier,
      Order order,
      byte[] spec,
      byte[] input,
      Bytes32 quote,
      long refundableAt,
      State state,
      @Nullable String reason) {
    /** Only what a refund needs. The payer can use its identifier again. */
    public Payment refused(String why) {
      return new Payment(
          orderHash,
          payer,
          payloadHash,
          null,
          order,
          new byte[0],
          new byte[0],
          quote,
          refundableAt,
          State.REFUSED,
          why);
    }
  }

  private static Payment read(ResultSet row) throws SQLException {
    return new Payment(
        Bytes32.of(row.getBytes(1)),
        Address.of(row.getBytes(2)),
        Bytes32.of(row.getBytes(3)),
        row.getString(4),
        Order.fromWords(row.getBytes(5)),
        row.getBytes(6),
        row.getBytes(7),
        Bytes32.of(row.getBytes(8)),
        row.getLong(9),
        State.valueOf(row.getString(10)),
        row.getString(11));
  }

  /** Keeps a new one; false where its order, or the payer's identifier, has one already. */
  public static boolean add(Transaction tx, Payment payment, long nowMs) {
    return tx.sql(
                "INSERT INTO payments(order_hash, payer, payload_hash, identifier, order_words, spec,"
                    + " input, quote, refundable_at_s, state, reason, created_at_ms)"
                    + " VALUES (?,?,?,?,?,?,?,?,?,?,?,?) ON CONFLICT DO NOTHING",
                payment.orderHash(),
                payment.payer(),
                payment.payloadHash(),
                payment.identifier(),
                payment.order().words(),
                payment.spec(),
                payment.input(),
                payment.quote(),
                payment.refundableAt(),
                payment.state().name(),
                payment.reason(),
                nowMs)
            .update()
        == 1;
  }

  /** Forgets a payment that was refused for this reason, so that it can be taken after all. */
  public static void removeRefused(Transaction tx, Bytes32 orderHash, String reason) {
    tx.sql(
            "DELETE FROM payments WHERE order_hash=? AND state='REFUSED' AND reason=?",
            orderHash,
            reason)
        .update();
  }

  public static Optional<Payment> find(Transaction tx, Bytes32 orderHash) {
    return tx.sql(ROW + "WHERE order_hash=?", orderHash).query((row, _) -> read(row)).optional();
  }

  /** By the payer's own name for it. */
  public static Optional<Payment> named(Transaction tx, Address payer, String identifier) {
    return tx.sql(ROW + "WHERE payer=? AND identifier=?", payer, identifier)
        .query((row, _) -> read(row))
        .optional();
  }

  /** Those whose order nobody may have handed in yet. */
  public static List<Payment> paying(Transaction tx, int max) {
    return tx.sql(ROW + "WHERE state='PAYING' ORDER BY created_at_ms LIMIT ?", max)
        .query((row, _) -> read(row))
        .list();
  }

  /** Those whose money may go back by now, except those that were refused for this reason. */
  public static List<Payment> refundableExcept(Transaction tx, String reason, long nowS, int max) {
    return refundable(tx, "(state<>'REFUSED' OR reason IS DISTINCT FROM ?)", reason, nowS, max);
  }

  /** Those that were refused for this reason, and became refundable before this time. */
  public static List<Payment> refundableRefused(
      Transaction tx, String reason, long beforeS, int max) {
    return refundable(tx, "state='REFUSED' AND reason=?", reason, beforeS, max);
  }

  private static List<Payment> refundable(
      Transaction tx, String condition, String reason, long beforeS, int max) {
    return tx.sql(
            ROW
                + "WHERE state<>'CLOSED' AND "
                + condition
                + " AND refundable_at_s<? ORDER BY refundable_at_s LIMIT ?",
            reason,
            beforeS,
            max)
        .query((row, _) -> read(row))
        .list();
  }

  /** Moves one on; a later state stays. */
  public static void set(
      Transaction tx, Bytes32 orderHash, State from, State to, @Nullable String reason) {
    tx.sql(
            "UPDATE payments SET state=?, reason=coalesce(?, reason) WHERE order_hash=? AND state=?",
            to.name(),
            reason == null || reason.length() <= 1_000 ? reason : reason.substring(0, 1_000),
            orderHash,
            from.name())
        .update();
  }
}
