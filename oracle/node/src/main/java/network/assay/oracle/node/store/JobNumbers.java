package network.assay.oracle.node.store;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Assigns sequential numbers to jobs as this node first sees them. Job ids are hashes, so rows
 * keyed by id would be scattered, and every change would rewrite a different page. Keyed by number,
 * recent jobs share pages. A number is local to its database and survives reorganisations.
 */
public final class JobNumbers {
  /** The migration step that every schema with job numbers includes. */
  public static final String TABLE =
      "CREATE TABLE IF NOT EXISTS job_number("
          + "ord INTEGER PRIMARY KEY AUTOINCREMENT, job_id INTEGER NOT NULL UNIQUE) STRICT";

  /** A subquery that maps a job id parameter to the job's number, or to NULL if it has none. */
  public static final String OF_ID = "(SELECT ord FROM job_number WHERE job_id=?)";

  private JobNumbers() {}

  /** Returns a subquery for these jobs' numbers, so that one statement can handle many jobs. */
  public static String ofIds(List<Long> jobIds) {
    return "(SELECT ord FROM job_number WHERE job_id IN " + listed(jobIds) + ")";
  }

  /** Returns the job ids as an SQL list for {@code IN}. */
  public static String listed(List<Long> jobIds) {
    return jobIds.isEmpty()
        ? "(NULL)"
        : jobIds.stream().map(String::valueOf).collect(Collectors.joining(",", "(", ")"));
  }

  /** Returns the job's number, and assigns one if it has none. */
  public static long of(Connection tx, long jobId) {
    return ask(tx, "SELECT ord FROM job_number WHERE job_id=?", jobId)
        .or(() -> ask(tx, "INSERT INTO job_number(job_id) VALUES(?) RETURNING ord", jobId))
        .orElseThrow();
  }

  private static Optional<Long> ask(Connection tx, String query, long jobId) {
    return sql(tx, query, jobId).query((row, _) -> row.getLong(1)).optional();
  }
}
