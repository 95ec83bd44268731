package network.assay.coordinator.app.store;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A job's resource usage so far, as last reported by its agent. Any value is null if unknown.
 *
 * @param cpuMs the CPU time in milliseconds
 * @param memoryPeakBytes the peak memory use, including the page cache
 * @param ioBytes the bytes read from and written to block devices
 */
public record Usage(@Nullable Long cpuMs, @Nullable Long memoryPeakBytes, @Nullable Long ioBytes) {

  public void put(Transaction tx, long jobId, long atMs) {
    tx.sql(
            "INSERT INTO usage(job_id, cpu_ms, memory_peak_bytes, io_bytes, at_ms) VALUES (?,?,?,?,?)"
                + " ON CONFLICT (job_id) DO UPDATE SET cpu_ms=excluded.cpu_ms,"
                + " memory_peak_bytes=excluded.memory_peak_bytes, io_bytes=excluded.io_bytes,"
                + " at_ms=excluded.at_ms",
            jobId,
            cpuMs,
            memoryPeakBytes,
            ioBytes,
            atMs)
        .update();
  }

  public static Optional<Usage> of(Transaction tx, long jobId) {
    return tx.sql("SELECT cpu_ms, memory_peak_bytes, io_bytes FROM usage WHERE job_id=?", jobId)
        .query((row, _) -> new Usage(number(row, 1), number(row, 2), number(row, 3)))
        .optional();
  }

  /** Deletes the usage of this job, and of all jobs whose usage was not updated for a day. */
  public static void drop(Transaction tx, long jobId, long nowMs) {
    tx.sql("DELETE FROM usage WHERE job_id=? OR at_ms<?", jobId, nowMs - 86_400_000L).update();
  }

  private static @Nullable Long number(ResultSet row, int column) throws SQLException {
    long value = row.getLong(column);
    return row.wasNull() ? null : value;
  }
}
