package network.assay.coordinator.app.store;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.wire.RentalStage;

/**
 * How many of a provider's rentals of the last 30 days ended before their signed and funded time,
 * and not by their consumer. It rests on what the coordinator saw, never on a device's reason.
 *
 * @param withCommand these also end early when their command exits, which only the device sees
 */
public record RentalEndings(EarlyEnds ordinary, EarlyEnds interruptible, EarlyEnds withCommand) {
  public static final RentalEndings NONE =
      new RentalEndings(new EarlyEnds(0, 0), new EarlyEnds(0, 0), new EarlyEnds(0, 0));

  /** Covers the pause between two reports, and the lag of the chain's clock. */
  private static final long SLACK_S = 60;

  private static final String SELECT =
      """
      SELECT provider,
        count(*) FILTER (WHERE kind='ORDINARY' AND early), count(*) FILTER (WHERE kind='ORDINARY'),
        count(*) FILTER (WHERE kind='INTERRUPTIBLE' AND early), count(*) FILTER (WHERE kind='INTERRUPTIBLE'),
        count(*) FILTER (WHERE kind='WITH_COMMAND' AND early), count(*) FILTER (WHERE kind='WITH_COMMAND')
      FROM (SELECT r.provider, r.kind, NOT r.consumer_ended AND r.funded_left_s > ? AS early
        FROM rentals r JOIN attempts a USING (job_id)
        WHERE r.provider IS NOT NULL AND (a.vacated OR a.settled)
          AND r.seen_ms > (1000 * extract(epoch FROM now() - interval '30 days'))::bigint) ended
      """;

  /** The stored names of the three counts. */
  public enum Kind {
    ORDINARY,
    INTERRUPTIBLE,
    WITH_COMMAND
  }

  /** Of {@code ended} rentals, {@code early} ended early. */
  public record EarlyEnds(long early, long ended) {
    public String text() {
      return early + " of " + ended;
    }
  }

  /** Notes a report of a running machine, and how much funded time it has left. */
  public static void running(
      Transaction tx, long jobId, Address provider, Kind kind, long fundedLeftS) {
    tx.sql(
            "UPDATE rentals SET provider=?, kind=?, funded_left_s=? WHERE job_id=?",
            provider,
            kind.name(),
            fundedLeftS,
            jobId)
        .update();
  }

  /** A consumer that stops a machine which is gone, or has long been silent, has not ended it. */
  public static void consumerEnds(Transaction tx, long jobId, long nowMs) {
    tx.sql(
            "UPDATE rentals SET consumer_ended=true WHERE job_id=? AND stage<? AND seen_ms>=?",
            jobId,
            RentalStage.RENTAL_STAGE_SAVING_VALUE,
            nowMs - SLACK_S * 1_000)
        .update();
  }

  /**
   * If no coordinator has taken a report for a while, the rentals that reported last may have run
   * to their end unseen. They count as early again only after their next report.
   */
  public static void excuseOutage(Transaction tx, long nowMs) {
    tx.sql(
            """
            UPDATE rentals r SET funded_left_s=0
            FROM attempts a, (SELECT max(contact_ms) AS ms FROM rentals) latest
            WHERE a.job_id=r.job_id AND NOT a.vacated AND NOT a.settled
            AND latest.ms < ? AND r.seen_ms >= latest.ms - ?
            """,
            nowMs - SLACK_S * 1_000,
            Rentals.SILENCE_MAX_MS)
        .update();
  }

  public static RentalEndings of(Transaction tx, Address provider) {
    return tx.sql(SELECT + "WHERE provider=? GROUP BY provider", SLACK_S, provider)
        .query((row, _) -> read(row))
        .optional()
        .orElse(NONE);
  }

  public static Map<Address, RentalEndings> byProvider(Transaction tx) {
    return tx
        .sql(SELECT + "GROUP BY provider", SLACK_S)
        .query((row, _) -> Map.entry(Address.of(row.getBytes(1)), read(row)))
        .list()
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private static RentalEndings read(ResultSet row) throws SQLException {
    return new RentalEndings(
        new EarlyEnds(row.getLong(2), row.getLong(3)),
        new EarlyEnds(row.getLong(4), row.getLong(5)),
        new EarlyEnds(row.getLong(6), row.getLong(7)));
  }
}
