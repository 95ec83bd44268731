package network.assay.coordinator.app.store;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.score.MeasuredScore;
import network.assay.coordinator.match.LinkQuality;

/**
 * What the oracles measured of a device in the last 24 hours.
 *
 * @param link the mean uptime, in which an hour without a measurement counts as zero, and the
 *     newest rates
 * @param hours those with a measurement
 * @param files the sponsored files that passed in the newest of them
 */
public record MeasuredDay(LinkQuality link, int hours, int files) {
  private static final int HOURS = 24;

  /** The day ends with the newest report, or three hours ago if the reports have stopped. */
  private static final String QUERY =
      """
      WITH newest AS (SELECT greatest(hour, (SELECT at_s FROM network_through) / (last_s + 1 - from_s) - 3) AS hour
                        FROM network_reports WHERE scored ORDER BY round DESC LIMIT 1)
      SELECT m.*, sum(uptime) OVER () AS uptime_sum, count(*) OVER () AS hours
        FROM network_measurements m JOIN network_reports r USING (round), newest
       WHERE device = ? AND r.hour > newest.hour - ? ORDER BY round DESC LIMIT 1
      """;

  public static Optional<MeasuredDay> of(Transaction tx, Address device) {
    return tx.sql(QUERY, device, HOURS).query((row, _) -> read(row)).optional();
  }

  private static MeasuredDay read(ResultSet row) throws SQLException {
    var link =
        new LinkQuality(
            row.getInt("uptime_sum") / HOURS,
            row.getLong("download_kbit"),
            row.getLong("upload_kbit"));
    return new MeasuredDay(link, row.getInt("hours"), row.getInt("files"));
  }

  /** Stores the measurements of a report, and deletes those that no longer count. */
  public static void add(Transaction tx, long round, List<MeasuredScore> scores) {
    tx.batch(
        "INSERT INTO network_measurements VALUES (?,?,?,?,?,?)",
        scores.stream().map(MeasuredScore::median).toList(),
        each ->
            new Object[] {
              round,
              each.device(),
              each.uptime(),
              each.downloadKbit(),
              each.uploadKbit(),
              each.files().size()
            });
    tx.sql(
            "DELETE FROM network_measurements WHERE round<=(SELECT max(round) FROM network_reports WHERE scored)-?",
            HOURS)
        .update();
  }
}
