package network.assay.coordinator.app.store;

import static network.assay.coordinator.app.store.Database.first;
import static network.assay.coordinator.app.store.Database.query;
import static network.assay.coordinator.app.store.Database.update;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.Jobs.Job;

/** A database that begins empty where there were jobs before: its own was lost. */
public final class Lost {
  private Lost() {}

  /**
   * Notes up to which block orders of ours are taken up from the chain: the head of the first
   * start. Later starts change nothing.
   */
  public static void begin(Connection tx, long head) throws SQLException {
    update(
        tx,
        "UPDATE served SET rebuild_to=? WHERE rebuild_to<0"
            + " AND NOT EXISTS (SELECT 1 FROM follower_block)",
        head);
  }

  /** The last block from which orders are taken up; -1 for none. */
  public static long rebuildTo(Connection tx) throws SQLException {
    return first(tx, row -> row.getLong(1), "SELECT rebuild_to FROM served").orElse(-1L);
  }

  /** Takes up an order without specification and input. */
  public static void adopt(Connection tx, Job job) throws SQLException {
    update(
        tx,
        "INSERT INTO jobs(order_hash, consumer, order_words, spec, valid_after, valid_before,"
            + " payment_signature, attempt, created_at_ms, unit) VALUES (?,?,?,?,?,?,?,?,?,?)"
            + " ON CONFLICT DO NOTHING",
        job.orderHash(),
        job.order().consumer(),
        job.order().words(),
        new byte[0],
        job.payment().validAfter(),
        job.payment().validBefore(),
        job.payment().signatures(),
        job.attempt(),
        job.createdAtMs(),
        job.unit());
    Jobs.insertAttempt(tx, job.jobId(), job.orderHash(), job.attempt());
  }

  /** The device's jobs whose specification is missing: its agent has it. */
  public static List<Long> wanted(Connection tx, Address device) throws SQLException {
    return query(
        tx,
        row -> row.getLong(1),
        "SELECT job_id FROM attempts JOIN jobs USING (order_hash)"
            + " WHERE device=? AND NOT settled AND length(spec)=0 ORDER BY job_id LIMIT 100",
        device);
  }

  /** Whether the order's specification is still missing. */
  public static boolean wantsSpec(Job job) {
    return job.spec().length == 0;
  }

  /** Gives an order back what it is about; the caller has checked both against the order. */
  public static void restore(Connection tx, Bytes32 orderHash, byte[] spec, byte[] input)
      throws SQLException {
    update(tx, "UPDATE jobs SET spec=? WHERE order_hash=? AND length(spec)=0", spec, orderHash);
    update(
        tx,
        "INSERT INTO inputs(order_hash, bytes) VALUES (?,?) ON CONFLICT DO NOTHING",
        orderHash,
        input);
  }
}
