package network.assay.oracle.node.store;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;

/** The inference windows that this oracle acknowledged, and their requests. */
public final class WindowStore {
  private static final String WINDOW =
      "SELECT id, provider, seed, signature, chargeable_until_s FROM inference_window WHERE ";

  private WindowStore() {}

  /**
   * An acknowledged window.
   *
   * @param signature of the WindowAck
   * @param chargeableUntilS chain time after which none of its sessions can be charged
   */
  public record Acknowledged(
      Bytes32 id, Address provider, Bytes32 seed, Signature signature, long chargeableUntilS) {
    @Override
    public String toString() {
      return "Acknowledged(" + id + ")"; // The seed is secret.
    }
  }

  /**
   * A request of an acknowledged window.
   *
   * @param response an encoded SignedStruct
   * @param selected set when the window is archived
   * @param result an encoded SignedStruct
   * @param ratio an encoded SignedStruct
   */
  public record Request(
      Bytes32 id,
      Bytes32 window,
      byte[] response,
      boolean selected,
      Optional<byte[]> result,
      Optional<byte[]> ratio) {}

  public static void putWindow(Connection tx, Acknowledged window, byte[] proposal) {
    sql(
            tx,
            "INSERT INTO inference_window VALUES(?,?,?,?,?,?)",
            window.id(),
            window.provider(),
            window.seed(),
            window.signature(),
            window.chargeableUntilS(),
            proposal)
        .update();
  }

  /** Returns false if the request is already in a window. */
  public static boolean putRequest(Connection tx, Bytes32 id, Bytes32 window, byte[] response) {
    String insert =
        "INSERT INTO inference_request VALUES(?,?,?,0,NULL,NULL) ON CONFLICT(id) DO NOTHING";
    return sql(tx, insert, id, window, response).update() == 1;
  }

  /** Records an audit result, if this oracle acknowledged this response to the request. */
  public static void putResult(Connection tx, Bytes32 request, byte[] result) {
    sql(tx, "UPDATE inference_request SET result=? WHERE id=?", result, request).update();
  }

  public static void putRatio(Connection tx, Bytes32 request, byte[] ratio) {
    sql(tx, "UPDATE inference_request SET ratio=? WHERE id=?", ratio, request).update();
  }

  public static Optional<Acknowledged> window(Connection tx, Bytes32 id) {
    return sql(tx, WINDOW + "id=?", id).query((row, _) -> acknowledged(row)).optional();
  }

  public static List<Acknowledged> unarchived(Connection tx) {
    return sql(tx, WINDOW + "proposal IS NOT NULL").query((row, _) -> acknowledged(row)).list();
  }

  private static Acknowledged acknowledged(ResultSet row) throws SQLException {
    return new Acknowledged(
        Bytes32.of(row.getBytes(1)),
        Address.of(row.getBytes(2)),
        Bytes32.of(row.getBytes(3)),
        Signature.of(row.getBytes(4)),
        row.getLong(5));
  }

  /** The encoded WindowProposal of a window that is not archived. */
  public static Optional<byte[]> proposal(Connection tx, Bytes32 id) {
    String query = "SELECT proposal FROM inference_window WHERE id=? AND proposal IS NOT NULL";
    return sql(tx, query, id).query((row, _) -> row.getBytes(1)).optional();
  }

  public static Optional<Request> request(Connection tx, Bytes32 id) {
    return sql(
            tx,
            "SELECT window_id, response, selected, result, ratio FROM inference_request WHERE id=?",
            id)
        .query((row, _) ->
            new Request(
                id,
                Bytes32.of(row.getBytes(1)),
                row.getBytes(2),
                row.getInt(3) != 0,
                Optional.ofNullable(row.getBytes(4)),
                Optional.ofNullable(row.getBytes(5))))
        .optional();
  }

  /** Keeps only what receipts and the replay check need of a window whose audits are over. */
  public static void archive(Connection tx, Bytes32 window, Set<Bytes32> selected) {
    sql(tx, "UPDATE inference_window SET proposal=NULL WHERE id=?", window).update();
    for (Bytes32 request : selected) {
      sql(tx, "UPDATE inference_request SET selected=1 WHERE id=?", request).update();
    }
  }

  /**
   * Deletes the oldest archived window, with its requests, if it could last be charged before this
   * time. Returns whether there was one.
   */
  public static boolean pruneOne(Connection tx, long beforeS) {
    String delete =
        "DELETE FROM inference_window WHERE id=(SELECT id FROM inference_window"
            + " WHERE chargeable_until_s<? AND proposal IS NULL ORDER BY chargeable_until_s LIMIT 1)";
    return sql(tx, delete, beforeS).update() > 0;
  }
}
