package network.assay.coordinator.app.store;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.content.Deletion;

/** Schedules and records the deletion of orders' inputs and results. */
public final class Deletions {
  private Deletions() {}

  /** The coordinator's signed statement that an order's data was deleted. */
  public record Signed(Deletion deletion, Signature signature) {}

  /**
   * An order whose attempts are all settled.
   *
   * @param spec the specification's exact bytes; empty if they were lost
   * @param endS the chain time of its last event or, if later, the end of its challenge window; 0
   *     if the order never reached the chain
   */
  @SuppressWarnings("ArrayRecordComponent") // The record is never compared.
  public record Over(Bytes32 orderHash, byte[] spec, long endS) {}

  /** Returns the finished orders that have no deletion time yet, oldest first. */
  public static List<Over> undated(Transaction tx, int max) {
    return tx.sql(
            "SELECT j.order_hash, j.spec, greatest("
                + "(SELECT max(e.at_s) FROM chain_events e JOIN attempts a USING (job_id)"
                + " WHERE a.order_hash=j.order_hash),"
                + " (SELECT max(a.chain_deadline_s) FROM attempts a"
                + " WHERE a.order_hash=j.order_hash AND a.chain_state=?))"
                + " FROM jobs j WHERE j.delete_at_s IS NULL AND NOT EXISTS"
                + " (SELECT 1 FROM attempts a WHERE a.order_hash=j.order_hash AND NOT a.settled)"
                + " ORDER BY j.created_at_ms LIMIT ?",
            StateCodes.of(JobState.REPORTED),
            max)
        .query((row, _) -> new Over(Bytes32.of(row.getBytes(1)), row.getBytes(2), row.getLong(3)))
        .list();
  }

  public static void date(Transaction tx, Bytes32 orderHash, long deleteAtS) {
    tx.sql("UPDATE jobs SET delete_at_s=? WHERE order_hash=?", deleteAtS, orderHash).update();
  }

  public static List<Bytes32> due(Transaction tx, long nowS, int max) {
    return tx.sql(
            "SELECT order_hash FROM jobs WHERE NOT deleted AND delete_at_s<=? ORDER BY delete_at_s"
                + " LIMIT ?",
            nowS,
            max)
        .query((row, _) -> Bytes32.of(row.getBytes(1)))
        .list();
  }

  /**
   * Deletes the order's input, backups and results, and stores the signed statement. The
   * commitments, receipts and logs are kept.
   */
  public static void delete(Transaction tx, Signed signed) {
    Bytes32 order = signed.deletion().orderHash();
    tx.sql("DELETE FROM order_backups WHERE order_hash=?", order).update();
    tx.sql("DELETE FROM inputs WHERE order_hash=?", order).update();
    tx.sql(
            "UPDATE results SET ciphertext='' WHERE job_id IN"
                + " (SELECT job_id FROM attempts WHERE order_hash=?)",
            order)
        .update();
    tx.sql(
            "INSERT INTO deletions(order_hash, at_s, signature) VALUES (?,?,?) ON CONFLICT DO NOTHING",
            order,
            signed.deletion().deletedAtS(),
            signed.signature().toArray())
        .update();
    tx.sql("UPDATE jobs SET deleted=true WHERE order_hash=?", order).update();
  }

  private static Signed signed(ResultSet row) throws SQLException {
    return new Signed(
        new Deletion(Bytes32.of(row.getBytes(1)), row.getLong(2)), Signature.of(row.getBytes(3)));
  }

  public static Optional<Signed> ofJob(Transaction tx, long jobId) {
    return tx.sql(
            "SELECT order_hash, at_s, signature FROM deletions JOIN attempts USING (order_hash)"
                + " WHERE job_id=?",
            jobId)
        .query((row, _) -> signed(row))
        .optional();
  }
}
