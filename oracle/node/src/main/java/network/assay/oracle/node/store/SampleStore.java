package network.assay.oracle.node.store;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.sql.Connection;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Signature;
import network.assay.oracle.node.store.EvidenceStore.StoredStruct;

/**
 * Stores the sample seeds that oracles have revealed for a job, each with the seconds already
 * counted against the device's response deadline.
 */
public final class SampleStore {
  /** One oracle's signed seed reveal, and the seconds counted against the device's deadline. */
  public record Row(Address oracle, StoredStruct reveal, long waitedS) {}

  private SampleStore() {}

  public static List<Row> of(Connection tx, long jobId) {
    return sql(
            tx,
            "SELECT oracle, words, signature, waited_s FROM draw_reveal WHERE job_id=? ORDER BY oracle",
            jobId)
        .query((row, _) ->
            new Row(
                Address.of(row.getBytes(1)),
                new StoredStruct(row.getBytes(2), Signature.of(row.getBytes(3))),
                row.getLong(4)))
        .list();
  }

  public static void addWaited(Connection tx, long jobId, long seconds) {
    sql(tx, "UPDATE draw_reveal SET waited_s=waited_s+? WHERE job_id=?", seconds, jobId).update();
  }

  public static void putRevealedAtS(Connection tx, long jobId, Address self, long wallS) {
    sql(
            tx,
            "UPDATE draw_reveal SET revealed_at_s=? WHERE job_id=? AND oracle=?",
            wallS,
            jobId,
            self)
        .update();
  }

  /**
   * Returns the time at which this node revealed its sample seed, in seconds by its own clock.
   * Returns 0 if no time was stored.
   */
  public static long revealedAtS(Connection tx, long jobId, Address self) {
    String query = "SELECT revealed_at_s FROM draw_reveal WHERE job_id=? AND oracle=?";
    return sql(tx, query, jobId, self).query((row, _) -> row.getLong(1)).optional().orElse(0L);
  }
}
