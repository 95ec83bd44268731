package network.assay.coordinator.app.figures;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.Transaction;

/** The time and pay of each device that was on offer or had a settled job in a span. */
final class DeviceUse {
  private static final String QUERY =
      """
      SELECT device, device_class, coalesce(paid, 0) AS paid
        FROM unnest(?::bytea[]) seen(device)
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
    Map<Address, Figures.Time> times = DeviceTimes.of(tx, span, null);
    byte[][] seen = times.keySet().stream().map(Address::toArray).toArray(byte[][]::new);
    return new DeviceUse(
        tx.sql(QUERY, seen, span.fromS(), span.toS()).query((row, _) -> read(row, times)).list());
  }

  private static Row read(ResultSet row, Map<Address, Figures.Time> times) throws SQLException {
    return new Row(
        Optional.ofNullable(row.getBytes("device_class")).map(Bytes32::of),
        Optional.ofNullable(row.getBytes("device"))
            .map(Address::of)
            .map(times::get)
            .orElse(DeviceTimes.NONE),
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
