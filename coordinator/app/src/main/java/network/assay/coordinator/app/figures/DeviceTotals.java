package network.assay.coordinator.app.figures;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One device's scored hours in a span.
 *
 * @param signedHours its active hours at grade signed; the next two likewise
 * @param quality the mean over all its scored hours, per thousand
 * @param whPerHour its energy per 3,600 seconds of active time; null if it reported none
 */
public record DeviceTotals(
    String className,
    long hours,
    long signedHours,
    long confirmedHours,
    long attestedHours,
    long quality,
    @Nullable Long whPerHour) {

  /** Takes the start and the end of a span, and joins to the device {@code d}. */
  static final String JOIN =
      " LEFT JOIN LATERAL (SELECT max(class_name) AS class_name, count(*) AS hours,"
          + " count(*) FILTER (WHERE active AND grade='SIGNED') AS signed_hours,"
          + " count(*) FILTER (WHERE active AND grade='CONFIRMED') AS confirmed_hours,"
          + " count(*) FILTER (WHERE active AND grade='ATTESTED') AS attested_hours,"
          + " sum(quality)/count(*) AS quality,"
          + " div(nullif(sum(energy_j) FILTER (WHERE active), 0),"
          + " sum(last_s+1-from_s) FILTER (WHERE active))::bigint AS wh_per_hour"
          + " FROM network_device_hours x JOIN network_reports USING (round)"
          + " WHERE x.device=d.device AND last_s>=? AND last_s<?) h ON true";

  static Optional<DeviceTotals> read(ResultSet row) throws SQLException {
    if (row.getLong("hours") == 0) {
      return Optional.empty();
    }
    return Optional.of(
        new DeviceTotals(
            row.getString("class_name"),
            row.getLong("hours"),
            row.getLong("signed_hours"),
            row.getLong("confirmed_hours"),
            row.getLong("attested_hours"),
            row.getLong("quality"),
            row.getObject("wh_per_hour", Long.class)));
  }

  public long activeHours() {
    return signedHours + confirmedHours + attestedHours;
  }
}
