package network.assay.coordinator.app.store;

import java.util.List;

/** Stores the queue positions of job attempts that wait for a free node. */
public final class QueuePositions {
  private QueuePositions() {}

  /**
   * An attempt's position in the queue.
   *
   * @param position the number of attempts ahead of it; 0 if it is next or already has a node
   * @param estimateMs the estimated wait for a node; -1 if unknown
   */
  public record Place(long position, long estimateMs) {}

  public record Queued(long jobId, Place place) {}

  /**
   * Replaces the stored queue. The commit skips the disk flush, as the queue is rewritten often.
   */
  public static void put(Transaction tx, List<Queued> queue) {
    tx.sql("SET LOCAL synchronous_commit=off").update();
    tx.sql("DELETE FROM queue").update();
    tx.batch(
        "INSERT INTO queue VALUES (?,?,?)",
        queue,
        queued ->
            new Object[] {queued.jobId(), queued.place().position(), queued.place().estimateMs()});
  }

  /**
   * Returns an attempt's queue position and estimated wait. An attempt that is not queued already
   * has a node, so it gets position 0 and the median wait of recent orders.
   */
  public static Place place(Transaction tx, long jobId) {
    return tx.sql("SELECT position, estimate_ms FROM queue WHERE job_id=?", jobId)
        .query((row, _) -> new Place(row.getLong(1), row.getLong(2)))
        .optional()
        .orElse(new Place(0, lately(tx)));
  }

  /** Returns the median wait of the last 50 orders in milliseconds, or -1 if there are none. */
  public static long lately(Transaction tx) {
    return tx.sql(
            "SELECT coalesce(percentile_disc(0.5) WITHIN GROUP (ORDER BY waited), -1) FROM"
                + " (SELECT min(e.at_s)*1000 - min(j.created_at_ms) AS waited"
                + " FROM chain_events e JOIN attempts a USING (job_id)"
                + " JOIN jobs j USING (order_hash) WHERE e.name IN ('JobAccepted', 'JobOpened')"
                + " GROUP BY j.order_hash ORDER BY min(e.at_s) DESC LIMIT 50) AS lately")
        .query((row, _) -> row.getLong(1))
        .optional()
        .orElse(-1L);
  }
}
