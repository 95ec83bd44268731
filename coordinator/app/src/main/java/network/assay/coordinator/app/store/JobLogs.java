package network.assay.coordinator.app.store;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Stores the logs that agents report for jobs. Logs are unverified, and outlive the job. */
public final class JobLogs {
  /** The most lines kept for one job. The oldest lines are deleted first. */
  public static final int LINES_MAX = 20_000;

  public static final int LINE_CHARS_MAX = 4_096;

  private JobLogs() {}

  /**
   * One line of a job's log.
   *
   * @param seq the agent's line number, from 0; a repeated number is ignored
   * @param kind stdout, stderr or metric (whose text is {@code name=value})
   */
  public record Line(long seq, long atMs, String kind, String text) {
    /** Formats the line as it appears in the log file, which is hashed for the receipt. */
    String written() {
      return seq + "\t" + atMs + "\t" + kind + "\t" + text + "\n";
    }
  }

  public static void add(Transaction tx, long jobId, List<Line> lines) {
    tx.batch(
        "INSERT INTO job_logs(job_id, seq, at_ms, kind, text) VALUES (?,?,?,?,?)"
            + " ON CONFLICT DO NOTHING",
        lines,
        line -> new Object[] {jobId, line.seq(), line.atMs(), line.kind(), line.text()});
    if (lines.stream().anyMatch(line -> line.seq() >= LINES_MAX)) {
      tx.sql(
              "DELETE FROM job_logs WHERE job_id=? AND seq <= (SELECT seq FROM job_logs"
                  + " WHERE job_id=? ORDER BY seq DESC OFFSET ? LIMIT 1)",
              jobId,
              jobId,
              LINES_MAX)
          .update();
    }
  }

  public static List<Line> from(Transaction tx, long jobId, long seq, int max) {
    return tx.sql(
            "SELECT seq, at_ms, kind, text FROM job_logs WHERE job_id=? AND seq>=? ORDER BY seq LIMIT ?",
            jobId,
            seq,
            max)
        .query((row, _) ->
            new Line(row.getLong(1), row.getLong(2), row.getString(3), row.getString(4)))
        .list();
  }

  public static byte[] file(Transaction tx, long jobId) {
    StringBuilder out = new StringBuilder();
    from(tx, jobId, 0, LINES_MAX).forEach(line -> out.append(line.written()));
    return out.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** A snapshot of a job's log and chain events, taken when its receipt was made. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Kept(byte[] log, byte[] events) {}

  /** Stores a snapshot of the log and events unless one exists, and returns the stored one. */
  public static Kept keep(Transaction tx, long jobId, byte[] events) {
    tx.sql(
            "INSERT INTO records(job_id, log, events) VALUES (?,?,?) ON CONFLICT DO NOTHING",
            jobId,
            file(tx, jobId),
            events)
        .update();
    return kept(tx, jobId).orElseThrow();
  }

  public static Optional<Kept> kept(Transaction tx, long jobId) {
    return tx.sql("SELECT log, events FROM records WHERE job_id=?", jobId)
        .query((row, _) -> new Kept(row.getBytes(1), row.getBytes(2)))
        .optional();
  }
}
