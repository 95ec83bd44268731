package network.assay.coordinator.app.figures;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.Transaction;

/**
 * The time and pay of each device that was on offer or had a settled job in a span. It is read once
 * for all figures, because {@code network_time} is their slowest query.
 */
final class DeviceUse {
  private static final String QUERY =
      """
      SELECT device_class, seen_s, busy_s, sold_seen_s, coalesce(paid, 0) AS paid
        FROM network_time(?,?)
        FULL JOIN (SELECT device, sum(paid) AS paid FROM network_settled
                    WHERE ended_s>=? AND ended_s<? AND is_accepted GROUP BY device) s USING (device)
        LEFT JOIN network_devices USING (device)
       ORDER BY paid
      """;

  /**
   * @param deviceClass empty if the device is not registered
   */
  private record Row(Optional<Bytes32> deviceClass, Figures.Time time, BigInteger paid) {}

  /** With the least paid first. */
  private final List<Row> rows;

  private DeviceUse(List<Row> rows) {
    this.rows = rows;
  }

  static DeviceUse of(Transaction tx, Span span) {
    return new DeviceUse(
        tx.sql(QUERY, span.fromS(), span.toS(), span.fromS(), span.toS())
            .query((row, _) -> read(row))
            .list());
  }

  private static Row read(ResultSet row) throws SQLException {
    return new Row(
        Optional.ofNullable(row.getBytes("device_class")).map(Bytes32::of),
        Figures.time(row),
        row.getBigDecimal("paid").toBigIntegerExact());
  }

  Figures.Time time() {
    return sum(rows);
  }

  Figures.Time time(Bytes32 deviceClass) {
    Optional<Bytes32> wanted = Optional.of(deviceClass);
    return sum(rows.stream().filter(row -> row.deviceClass().equals(wanted)).toList());
  }

  private static Figures.Time sum(List<Row> rows) {
    return new Figures.Time(
        rows.stream().mapToLong(row -> row.time().seenS()).sum(),
        rows.stream().mapToLong(row -> row.time().busyS()).sum(),
        rows.stream().mapToLong(row -> row.time().soldS()).sum());
  }

  Optional<Figures.Revenue> revenue() {
    return rows.isEmpty()
        ? Optional.empty()
        : Optional.of(new Figures.Revenue(rows.size(), paidAt(10), paidAt(50), paidAt(90)));
  }

  /** The nearest-rank percentile. */
  private BigInteger paidAt(int percent) {
    return rows.get(Math.ceilDiv(percent * rows.size(), 100) - 1).paid();
  }
}
