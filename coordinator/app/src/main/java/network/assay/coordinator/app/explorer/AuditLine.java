package network.assay.coordinator.app.explorer;

import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.coordinator.app.store.Transaction;

/** A response that oracles re-ran, and whose receipt this coordinator holds. */
public record AuditLine(InferenceReceipt receipt, long auditedS) {
  private static final int SHOWN = 20;

  /** The length of the page that lists only audits. */
  private static final int LIST_SHOWN = 100;

  /** The device is the end of a session's third word. */
  private static final String OF_DEVICES =
      "session IN (SELECT id FROM inference_sessions WHERE substring(words FROM 77 FOR 20) %s)";

  /**
   * Receipts have no index by model, so this looks at the network's newest audits and at the
   * model's newest windows. The model is a session's fourth word.
   */
  private static final String OF_MODEL =
      """
      id = ANY (ARRAY(
        SELECT id FROM (SELECT id, session FROM inference_receipts WHERE audited_ms IS NOT NULL
                        ORDER BY audited_ms DESC LIMIT 200) newest
        WHERE (SELECT substring(words FROM 97 FOR 32) FROM inference_sessions s WHERE s.id=newest.session)=?
        UNION ALL
        (SELECT r.id FROM (SELECT window_id FROM network_events WHERE kind='WINDOW_COMMITTED' AND model=?
                          ORDER BY at_s DESC LIMIT 200) w,
          LATERAL (SELECT id FROM inference_receipts WHERE window_id=w.window_id AND audited_ms IS NOT NULL) r
         LIMIT 100)))
      """;

  public static List<AuditLine> newest(Transaction tx) {
    return where(tx, SHOWN, "true");
  }

  public static List<AuditLine> list(Transaction tx, boolean onlyFailed) {
    return where(tx, LIST_SHOWN, onlyFailed ? "audit_state='FAILED'" : "true");
  }

  public static List<AuditLine> ofWindow(Transaction tx, Bytes32 window) {
    return where(tx, LIST_SHOWN, "window_id=?", window);
  }

  public static List<AuditLine> ofModel(Transaction tx, Bytes32 model) {
    return where(tx, SHOWN, OF_MODEL, model, model);
  }

  public static List<AuditLine> ofDevice(Transaction tx, Address device) {
    return where(tx, SHOWN, OF_DEVICES.formatted("=?"), device);
  }

  public static List<AuditLine> ofProvider(Transaction tx, Address provider) {
    return where(
        tx,
        SHOWN,
        OF_DEVICES.formatted("IN (SELECT device FROM network_devices WHERE provider=?)"),
        provider);
  }

  private static List<AuditLine> where(
      Transaction tx, int max, String condition, Object... values) {
    String sql =
        "SELECT receipt, audited_ms FROM inference_receipts WHERE audited_ms IS NOT NULL AND %s ORDER BY audited_ms DESC LIMIT %d"
            .formatted(condition, max);
    return tx.sql(sql, values)
        .query((row, _) ->
            new AuditLine(
                InferenceReceipt.parse(row.getBytes("receipt")), row.getLong("audited_ms") / 1_000))
        .list();
  }
}
