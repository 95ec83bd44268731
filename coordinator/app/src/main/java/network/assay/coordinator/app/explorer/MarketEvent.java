package network.assay.coordinator.app.explorer;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.figures.MarketEventKind;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * An event of the inference market.
 *
 * @param account the consumer, provider or oracle key that the event names
 * @param amount the event's main amount, such as a window's pay
 * @param refund what went back to a consumer
 */
public record MarketEvent(
    MarketEventKind kind,
    long atS,
    String tx,
    @Nullable Bytes32 window,
    @Nullable Bytes32 request,
    @Nullable Address account,
    @Nullable Address device,
    BigInteger amount,
    BigInteger refund,
    List<String> topics,
    String data) {

  /** The most events on one page. */
  public static final int SHOWN_MAX = 200;

  /** All fields of the event, whose type the caller knows from {@link #kind}. */
  public <E> E as(EventType<E> type) {
    return type.decode(topics, data).orElseThrow();
  }

  /** A window's own events. It can charge many sessions, so those are left out. */
  public static List<MarketEvent> ofWindow(Transaction tx, Bytes32 window) {
    return where(tx, "window_id=? AND kind<>'SESSION_CHARGED'", window);
  }

  public static List<MarketEvent> ofTransaction(Transaction tx, Bytes32 hash) {
    return where(tx, "tx=?", hash.hex());
  }

  /** The failure of a response, and a slash for it. */
  public static List<MarketEvent> ofRequest(Transaction tx, Bytes32 request) {
    return where(tx, "request=?", request);
  }

  /** A response's session, its window and its own failure, without other responses' events. */
  public static List<MarketEvent> ofResponse(
      Transaction tx, Bytes32 request, Bytes32 session, @Nullable Bytes32 window) {
    return where(
        tx,
        """
        request=? OR (session=? AND (window_id IS NULL OR window_id=?))
        OR (window_id=? AND kind IN ('WINDOW_COMMITTED', 'WINDOW_CLEARED', 'WINDOW_RELEASED', 'WINDOW_FEES'))
        """,
        request,
        session,
        window,
        window);
  }

  private static List<MarketEvent> where(
      Transaction tx, String condition, @Nullable Object... values) {
    return tx.sql(
            "SELECT * FROM network_events WHERE "
                + condition
                + " ORDER BY block, log_index LIMIT "
                + SHOWN_MAX,
            values)
        .query((row, _) -> read(row))
        .list();
  }

  private static MarketEvent read(ResultSet row) throws SQLException {
    return new MarketEvent(
        MarketEventKind.valueOf(row.getString("kind")),
        row.getLong("at_s"),
        row.getString("tx"),
        Rows.hash(row, "window_id"),
        Rows.hash(row, "request"),
        Rows.address(row, "account"),
        Rows.address(row, "device"),
        Rows.amount(row, "amount"),
        Rows.amount(row, "refund"),
        List.of((String[]) row.getArray("topics").getArray()),
        "0x" + HexFormat.of().formatHex(row.getBytes("data")));
  }
}
