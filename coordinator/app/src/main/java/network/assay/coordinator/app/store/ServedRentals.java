package network.assay.coordinator.app.store;

import java.time.Duration;
import java.util.List;

/** The table {@code service_rentals}, from which every replica learns what it serves. */
public final class ServedRentals {
  /** A provider and its own renter could otherwise use the relay without paying. */
  private static final Duration UNBILLED_MAX = Duration.ofMinutes(5);

  /**
   * A rental that has been billed lately.
   *
   * @param ticket the secret with which its agent attaches
   * @param ending whether its provider has announced its end
   * @param servedFor how long it is served without a further billed report
   */
  public record Row(
      long jobId, String ticket, boolean ending, boolean retired, Duration servedFor) {}

  private ServedRentals() {}

  /** Notes a billed report. A rental keeps the ticket of its first one. */
  public static Row billed(Transaction tx, long jobId, String newTicket, boolean ending) {
    return tx.sql(
            """
            INSERT INTO service_rentals (job_id, ticket, ending, billed_at) VALUES (?, ?, ?, now())
            ON CONFLICT (job_id) DO UPDATE SET ending = excluded.ending, billed_at = now()
            RETURNING ticket, retired\
            """,
            jobId,
            newTicket,
            ending)
        .query(
            (row, _) -> new Row(jobId, row.getString(1), ending, row.getBoolean(2), UNBILLED_MAX))
        .single();
  }

  public static void retire(Transaction tx, long jobId) {
    tx.sql("UPDATE service_rentals SET retired = true WHERE job_id = ? AND NOT retired", jobId)
        .update();
  }

  /** Deletes the rentals that have been unbilled for too long, and returns the others. */
  public static List<Row> current(Transaction tx) {
    tx.sql(
            "DELETE FROM service_rentals WHERE billed_at < now() - make_interval(secs => ?)",
            UNBILLED_MAX.toSeconds())
        .update();
    return tx.sql(
            """
            SELECT job_id, ticket, ending, retired, extract(epoch FROM now() - billed_at)::bigint
            FROM service_rentals\
            """)
        .query((row, _) ->
            new Row(
                row.getLong(1),
                row.getString(2),
                row.getBoolean(3),
                row.getBoolean(4),
                UNBILLED_MAX.minusSeconds(row.getLong(5))))
        .list();
  }
}
