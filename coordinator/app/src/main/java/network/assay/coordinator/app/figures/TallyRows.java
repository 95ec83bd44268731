package network.assay.coordinator.app.figures;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.stats.JobTally;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/** Stores each job's {@link JobTally}, with an undo log for chain reorganisations. */
final class TallyRows {
  /** How many blocks the undo log covers. It must exceed the deepest chain rollback. */
  private static final int UNDO_BLOCKS = 6_000;

  private static final String PUT =
      "INSERT INTO network_jobs(job_id, consumer, provider, device, price, begun_s, begun_tx,"
          + " ended_s, ended_tx, verdict, part, paid, refunded, slashed, slashed_tx, unit, sold_s,"
          + " order_hash, ordered_s, ordered_tx)"
          + " VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?) ON CONFLICT (job_id) DO UPDATE SET"
          + " consumer=excluded.consumer, provider=excluded.provider, device=excluded.device,"
          + " price=excluded.price, begun_s=excluded.begun_s, begun_tx=excluded.begun_tx,"
          + " ended_s=excluded.ended_s, ended_tx=excluded.ended_tx, verdict=excluded.verdict,"
          + " part=excluded.part, paid=excluded.paid, refunded=excluded.refunded,"
          + " slashed=excluded.slashed, slashed_tx=excluded.slashed_tx,"
          + " unit=excluded.unit, sold_s=excluded.sold_s,"
          + " order_hash=excluded.order_hash, ordered_s=excluded.ordered_s,"
          + " ordered_tx=excluded.ordered_tx";

  private TallyRows() {}

  /** Loads or creates the jobs' tallies, and saves their state in the block's undo log. */
  static Map<Long, JobTally> load(Transaction tx, long block, Set<Long> jobs) {
    Long[] ids = jobs.toArray(Long[]::new);
    tx.sql(
            "INSERT INTO network_undo(block, job_id, was) SELECT ?, id, to_jsonb(j)"
                + " FROM unnest(?) id LEFT JOIN network_jobs j ON j.job_id=id",
            block,
            ids)
        .update();
    tx.sql("DELETE FROM network_undo WHERE block<?", block - UNDO_BLOCKS).update();
    Map<Long, JobTally> out = new TreeMap<>();
    jobs.forEach(job -> out.put(job, new JobTally(job)));
    tx.sql("SELECT * FROM network_jobs WHERE job_id=ANY(?)")
        .param(ids)
        .query((row, _) -> read(row))
        .list()
        .forEach(tally -> out.put(tally.jobId, tally));
    return out;
  }

  private static JobTally read(ResultSet row) throws SQLException {
    JobTally out = new JobTally(row.getLong("job_id"));
    out.unit = row.getInt("unit");
    byte[] order = row.getBytes("order_hash");
    out.orderHash = order == null ? null : Bytes32.of(order);
    out.orderedS = row.getObject("ordered_s", Long.class);
    out.orderedTx = row.getString("ordered_tx");
    out.consumer = address(row, "consumer");
    out.provider = address(row, "provider");
    out.device = address(row, "device");
    out.price = row.getBigDecimal("price").toBigIntegerExact();
    out.begunS = row.getObject("begun_s", Long.class);
    out.begunTx = row.getString("begun_tx");
    out.endedS = row.getObject("ended_s", Long.class);
    out.endedTx = row.getString("ended_tx");
    out.verdict = row.getInt("verdict");
    out.part = row.getBigDecimal("part").toBigIntegerExact();
    out.paid = row.getBigDecimal("paid").toBigIntegerExact();
    out.refunded = row.getBigDecimal("refunded").toBigIntegerExact();
    out.slashed = row.getBigDecimal("slashed").toBigIntegerExact();
    out.slashedTx = row.getString("slashed_tx");
    return out;
  }

  private static @Nullable Address address(ResultSet row, String column) throws SQLException {
    byte[] bytes = row.getBytes(column);
    return bytes == null ? null : Address.of(bytes);
  }

  static void save(Transaction tx, Collection<JobTally> tallies) {
    tx.batch(PUT, tallies, TallyRows::values);
  }

  private static @Nullable Object[] values(JobTally tally) {
    return new @Nullable Object[] {
      tally.jobId,
      tally.consumer,
      tally.provider,
      tally.device,
      tally.price,
      tally.begunS,
      tally.begunTx,
      tally.endedS,
      tally.endedTx,
      tally.verdict,
      tally.part,
      tally.paid,
      tally.refunded,
      tally.slashed,
      tally.slashedTx,
      tally.unit,
      tally.soldS(),
      tally.orderHash,
      tally.orderedS,
      tally.orderedTx
    };
  }

  /** Restores every tally to its state at the end of the given block. */
  static void undoAbove(Transaction tx, long block) {
    tx.sql(
            "DELETE FROM network_jobs WHERE job_id IN (SELECT job_id FROM network_undo WHERE block>?)",
            block)
        .update();
    tx.sql(
            "INSERT INTO network_jobs SELECT (jsonb_populate_record(NULL::network_jobs, was)).* FROM"
                + " (SELECT DISTINCT ON (job_id) was FROM network_undo WHERE block>?"
                + " ORDER BY job_id, block) first WHERE was IS NOT NULL",
            block)
        .update();
    tx.sql("DELETE FROM network_undo WHERE block>?", block).update();
  }
}
