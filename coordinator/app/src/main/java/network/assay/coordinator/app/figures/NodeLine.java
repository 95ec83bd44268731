package network.assay.coordinator.app.figures;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.stats.InferenceSales;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * A registered device and its statistics for a period.
 *
 * @param model the GPU model that it declares; empty if it declares none or never connected here
 * @param seenToS the chain time when this coordinator last saw it with an offer; null if never
 * @param retiredS when its provider deactivated it; null if it is active
 */
public record NodeLine(
    Address device,
    Address provider,
    Bytes32 deviceClass,
    String model,
    String registeredTx,
    @Nullable Long retiredS,
    @Nullable Long seenToS,
    Figures.Time time,
    Sums sums,
    Optional<DeviceTotals> telemetry,
    InferenceSales inference) {

  private static final String PAGE =
      "SELECT d.*, s.*, l.*, i.* FROM network_devices d"
          + " LEFT JOIN (SELECT device AS of_device,"
          + Sums.COLUMNS
          + "FROM network_settled WHERE ended_s>=? AND ended_s<? GROUP BY device) s"
          + " ON s.of_device=d.device"
          + " LEFT JOIN LATERAL (SELECT n.to_s, n.model FROM network_seen n"
          + " WHERE n.device=d.device ORDER BY n.to_s DESC LIMIT 1) l ON true"
          + " LEFT JOIN ("
          + InferenceRows.BY_DEVICE
          + ") i ON i.inference_device=d.device"
          + " WHERE ";

  private static final String ORDER =
      " ORDER BY coalesce(paid, 0)+coalesce(inference_paid, 0) DESC, paid DESC NULLS LAST, to_s DESC NULLS LAST, device";

  /** Returns the devices' statistics, highest revenue first. */
  public static List<NodeLine> of(Transaction tx, Span span, int max) {
    return query(tx, span, null, max);
  }

  static Optional<NodeLine> of(Transaction tx, Span span, Address device) {
    return query(tx, span, device, 1).stream().findFirst();
  }

  private static List<NodeLine> query(Transaction tx, Span span, @Nullable Address only, int max) {
    long fromS = span.fromS();
    long toS = span.toS();
    // Avoid OR here: PostgreSQL pushes only a plain equality down into the subqueries.
    String page = PAGE + (only == null ? "?::bytea IS NULL" : "d.device=?");
    String sql = "SELECT * FROM (" + page + ORDER + " LIMIT ?) d" + DeviceTotals.JOIN + ORDER;
    Map<Address, Figures.Time> times = DeviceTimes.of(tx, span, only);
    return tx.sql(sql, fromS, toS, fromS, toS, only, max, fromS, toS)
        .query((row, _) -> read(row, times))
        .list();
  }

  private static NodeLine read(ResultSet row, Map<Address, Figures.Time> times)
      throws SQLException {
    String model = row.getString("model");
    return new NodeLine(
        Address.of(row.getBytes("device")),
        Address.of(row.getBytes("provider")),
        Bytes32.of(row.getBytes("device_class")),
        model == null ? "" : model,
        row.getString("registered_tx"),
        row.getObject("retired_s", Long.class),
        row.getObject("to_s", Long.class),
        times.getOrDefault(Address.of(row.getBytes("device")), DeviceTimes.NONE),
        row.getBytes("of_device") == null ? Sums.NOTHING : Sums.read(row),
        DeviceTotals.read(row),
        row.getBytes("inference_device") == null ? InferenceSales.NONE : InferenceRows.read(row));
  }
}
