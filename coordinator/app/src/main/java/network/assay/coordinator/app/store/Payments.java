package network.assay.coordinator.app.store;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Order;
import org.jspecify.annotations.Nullable;

/** Stores the HTTP 402 payments that are sent to an order's deposit address. */
public final class Payments {
  private static final String ROW =
      "SELECT order_hash, payer, payload_hash, identifier, order_words, spec, input, quote,"
          + " refundable_at_s, state, reason FROM payments ";

  private Payments() {}

  public enum State {
    /** The transfer is pending, or the order has not been accepted yet. */
    PAYING,
    /** The order has been accepted. */
    ORDERED,
    /** The transfer or the order was rejected. Funds at the address will be refunded. */
    REFUSED,
    /** No funds remain at the deposit address, and no further action is needed. */
    CLOSED
  }

  /**
   * A payment for one order.
   *
   * @param quote the digest of the quote that reserved capacity for the order; zero for none
   * @param refundableAt the chain time in seconds after which unused funds can be refunded
   * @param reason why the payment was rejected, or why its order has not been accepted yet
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
    /**
     * Returns a copy in state REFUSED that keeps only the data needed for a refund. The copy has no
     * identifier, so the payer can use that identifier again.
     */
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

  /**
   * Stores a payment. Returns false if a payment exists for the same order, or with the same payer
   * and identifier.
   */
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

  /** Deletes a payment that was refused for this reason, so that it can be retried. */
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

  public static Optional<Payment> named(Transaction tx, Address payer, String identifier) {
    return tx.sql(ROW + "WHERE payer=? AND identifier=?", payer, identifier)
        .query((row, _) -> read(row))
        .optional();
  }

  public static List<Payment> paying(Transaction tx, int max) {
    return tx.sql(ROW + "WHERE state='PAYING' ORDER BY created_at_ms LIMIT ?", max)
        .query((row, _) -> read(row))
        .list();
  }

  /** Returns the payments that are refundable now, except those rejected with {@code reason}. */
  public static List<Payment> refundableExcept(Transaction tx, String reason, long nowS, int max) {
    return refundable(tx, "(state<>'REFUSED' OR reason IS DISTINCT FROM ?)", reason, nowS, max);
  }

  /** Returns payments rejected with {@code reason} that were refundable before {@code beforeS}. */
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

  /** Changes the payment's state to {@code to}, but only if it is still {@code from}. */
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
