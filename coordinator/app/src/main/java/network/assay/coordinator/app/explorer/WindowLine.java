package network.assay.coordinator.app.explorer;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * A committed window, from the chain's events.
 *
 * @param claimed the price of its responses, without audit fees
 * @param failures responses that failed
 * @param released what the provider got after fees and debt; null while the pay is held
 */
public record WindowLine(
    Bytes32 id,
    long committedS,
    Address device,
    Bytes32 model,
    BigInteger claimed,
    long failures,
    BigInteger refunded,
    @Nullable BigInteger released) {

  private static final int SHOWN = 20;

  public static Optional<WindowLine> find(Transaction tx, Bytes32 id) {
    return where(tx, "window_id=?", id).stream().findFirst();
  }

  public static List<WindowLine> newest(Transaction tx) {
    return where(tx, "true");
  }

  public static List<WindowLine> ofModel(Transaction tx, Bytes32 model) {
    return where(tx, "model=?", model);
  }

  public static List<WindowLine> ofDevice(Transaction tx, Address device) {
    return where(tx, "device=?", device);
  }

  public static List<WindowLine> ofProvider(Transaction tx, Address provider) {
    return where(tx, "device IN (SELECT device FROM network_devices WHERE provider=?)", provider);
  }

  /** The limit applies before the sums, so that they are computed for few windows. */
  private static List<WindowLine> where(Transaction tx, String condition, Object... values) {
    String sql =
        """
        SELECT c.window_id, c.at_s, c.device, c.model, c.amount, later.*
        FROM (SELECT * FROM network_events WHERE kind='WINDOW_COMMITTED' AND %s ORDER BY at_s DESC LIMIT %d) c,
        LATERAL (SELECT count(DISTINCT request) AS failures, coalesce(sum(refund), 0) AS refunded,
                        sum(amount) FILTER (WHERE kind IN ('WINDOW_RELEASED', 'CHARGE_REFUNDED')) AS released
                 FROM network_events WHERE window_id=c.window_id) later
        ORDER BY c.at_s DESC, c.window_id
        """
            .formatted(condition, SHOWN);
    return tx.sql(sql, values).query((row, _) -> read(row)).list();
  }

  private static WindowLine read(ResultSet row) throws SQLException {
    return new WindowLine(
        Bytes32.of(row.getBytes("window_id")),
        row.getLong("at_s"),
        Address.of(row.getBytes("device")),
        Bytes32.of(row.getBytes("model")),
        Rows.amount(row, "amount"),
        row.getLong("failures"),
        Rows.amount(row, "refunded"),
        row.getObject("released") == null ? null : Rows.amount(row, "released"));
  }
}
