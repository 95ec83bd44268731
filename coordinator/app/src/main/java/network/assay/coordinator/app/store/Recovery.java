package network.assay.coordinator.app.store;

import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.match.HardwareAsk;

/** Recovers orders from the chain after the database was lost or restored from a backup. */
public final class Recovery {
  private Recovery() {}

  /**
   * Records the latest block at start-up. This coordinator's orders up to that block are recovered
   * from the chain if they are missing, as the database may be empty or an old backup.
   */
  public static void begin(Transaction tx, long head) {
    tx.sql("UPDATE served SET rebuild_to=greatest(rebuild_to, ?)", head).update();
  }

  /** Returns the block up to which missing orders are recovered from the chain, or -1 if unset. */
  public static long rebuildTo(Transaction tx) {
    return tx.sql("SELECT rebuild_to FROM served")
        .query((row, _) -> row.getLong(1))
        .optional()
        .orElse(-1L);
  }

  /** Stores an order found on chain, without its specification and input. */
  public static void adopt(Transaction tx, Job job) {
    var _ = JobRows.insert(tx, List.of(new JobRows.Row(job, HardwareAsk.ANY)));
    Jobs.insertAttempt(tx, job.jobId(), job.orderHash(), job.attempt());
  }

  /** Returns the device's jobs whose specification is missing. The device's agent has a copy. */
  public static List<Long> wanted(Transaction tx, Address device) {
    return tx.sql(
            "SELECT job_id FROM attempts JOIN jobs USING (order_hash)"
                + " WHERE device=? AND NOT settled AND length(spec)=0 ORDER BY job_id LIMIT 100",
            device)
        .query((row, _) -> row.getLong(1))
        .list();
  }

  public static boolean wantsSpec(Job job) {
    return job.spec().length == 0;
  }

  /** Restores an order's specification and input. The caller must have verified both. */
  public static void restore(Transaction tx, Bytes32 orderHash, byte[] spec, byte[] input) {
    tx.sql("UPDATE jobs SET spec=? WHERE order_hash=? AND length(spec)=0", spec, orderHash)
        .update();
    if (Jobs.find(tx, orderHash).filter(Job::isInterruptible).isPresent()) {
      tx.sql("UPDATE jobs SET interruptible=true WHERE order_hash=?", orderHash).update();
    }
    tx.sql(
            "INSERT INTO inputs(order_hash, bytes) VALUES (?,?) ON CONFLICT DO NOTHING",
            orderHash,
            input)
        .update();
  }
}
