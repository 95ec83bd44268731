package network.assay.coordinator.app.figures;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.HourGrade;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * One device's score in one hourly report.
 *
 * @param quality unflagged readings per thousand required
 * @param anomalyMilli the distance from its peers in thousandths; null without enough peers
 * @param firstDeduction empty if there is none
 */
public record DeviceHour(
    long hour,
    long fromS,
    long toS,
    String className,
    HourGrade grade,
    int quality,
    boolean active,
    long energyJ,
    @Nullable Integer anomalyMilli,
    int deductions,
    String firstDeduction) {

  /** Newest first. */
  static List<DeviceHour> of(Transaction tx, Span span, Address device, int max) {
    return tx.sql(
            "SELECT h.*, r.hour, r.from_s, r.last_s FROM network_device_hours h"
                + " JOIN network_reports r USING (round)"
                + " WHERE h.device=? AND r.last_s>=? AND r.last_s<? ORDER BY round DESC LIMIT ?",
            device,
            span.fromS(),
            span.toS(),
            max)
        .query((row, _) -> read(row))
        .list();
  }

  private static DeviceHour read(ResultSet row) throws SQLException {
    return new DeviceHour(
        row.getLong("hour"),
        row.getLong("from_s"),
        row.getLong("last_s") + 1,
        row.getString("class_name"),
        HourGrade.valueOf(row.getString("grade")),
        row.getInt("quality"),
        row.getBoolean("active"),
        row.getLong("energy_j"),
        row.getObject("anomaly", Integer.class),
        row.getInt("deductions"),
        row.getString("reason"));
  }
}
