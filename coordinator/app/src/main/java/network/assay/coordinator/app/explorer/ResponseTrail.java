package network.assay.coordinator.app.explorer;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * What the chain says about one response.
 *
 * @param window null until oracles or a failure name it
 * @param auditedS when this coordinator saw the audit's outcome; null before, and without an audit
 */
public record ResponseTrail(
    @Nullable Bytes32 window, @Nullable Long auditedS, List<MarketEvent> events) {
  private static final String STORED =
      """
      SELECT coalesce(r.window_id, (SELECT window_id FROM network_events WHERE request=r.id AND window_id IS NOT NULL LIMIT 1))
             AS window_id, audited_ms / 1000 AS audited_s, session
      FROM inference_receipts r WHERE id=?
      """;

  private record Stored(Bytes32 session, @Nullable Bytes32 window, @Nullable Long auditedS) {}

  /** Empty if this coordinator does not hold the receipt. */
  public static Optional<ResponseTrail> of(Transaction tx, Bytes32 request) {
    return tx.sql(STORED, request)
        .query((row, _) ->
            new Stored(
                Bytes32.of(row.getBytes("session")),
                Rows.hash(row, "window_id"),
                row.getObject("audited_s", Long.class)))
        .optional()
        .map(stored ->
            new ResponseTrail(
                stored.window,
                stored.auditedS,
                MarketEvent.ofResponse(tx, request, stored.session, stored.window)));
  }
}
