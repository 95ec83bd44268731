package network.assay.coordinator.app.inference;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditRatio;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.service.GroupCommit;
import org.springframework.jdbc.core.simple.JdbcClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The table {@code inference_receipts}, and its index {@code inference_ratios}. */
final class ReceiptStore {
  private static final String TRACKED =
      """
      SELECT r.receipt, r.due_s, r.complained, s.epoch, s.ends_at_s, s.state = 'CLOSED' AS closed,
        EXISTS (SELECT FROM network_events WHERE request = r.id AND kind = 'RESPONSE_FAILED') AS failure_logged
      FROM inference_receipts r JOIN inference_sessions s ON s.id = r.session
      """;

  private final JdbcClient jdbc;
  private final Consumer<InferenceReceipt> onFinal;
  private final GroupCommit<Row, Boolean> commits = new GroupCommit<>(256, this::insert);

  /**
   * A receipt whose audit state can still change.
   *
   * @param complained whether this coordinator reported the response to the oracles
   * @param failureLogged whether the index has a failure of it, which a reorganisation may undo
   * @param epoch of its session
   */
  record Tracked(
      InferenceReceipt receipt,
      boolean complained,
      boolean failureLogged,
      long epoch,
      long sessionEndsAt,
      boolean sessionClosed,
      long dueS) {}

  private record Row(InferenceReceipt receipt, boolean complained) {}

  /**
   * Reads nothing yet.
   *
   * @param onFinal gets each receipt once, in the replica that stores its final audit state
   */
  ReceiptStore(JdbcClient jdbc, Consumer<InferenceReceipt> onFinal) {
    this.onFinal = onFinal;
    this.jdbc = jdbc;
  }

  /** Stores a request's first receipt, and returns the one that is stored. */
  InferenceReceipt add(InferenceReceipt receipt, boolean complained) {
    if (commits.run(new Row(receipt, complained))) {
      return receipt;
    }
    if (complained) {
      // The device may have reported the response before it delivered the content.
      jdbc.sql("UPDATE inference_receipts SET complained = true WHERE id = ?")
          .param(receipt.id().toArray())
          .update();
    }
    return find(receipt.id()).orElseThrow();
  }

  /**
   * No oracle knows a response before its window, so a receipt is due only at its session's end,
   * unless a charge comes first. The same statement drops the requests from the list of those
   * without a receipt.
   */
  private List<Boolean> insert(List<Row> rows) {
    List<InferenceReceipt> receipts = rows.stream().map(Row::receipt).toList();
    List<Bytes32> ids = receipts.stream().map(InferenceReceipt::id).toList();
    Set<Bytes32> added =
        new HashSet<>(
            jdbc.sql(
                    """
                    WITH answered AS (DELETE FROM inference_requests WHERE id = ANY (?::bytea[]))
                    INSERT INTO inference_receipts (id, session, receipt, cost, complained, audit_state, due_s)
                    SELECT n.*, 'PENDING',
                      (SELECT CASE state WHEN 'CLOSED' THEN 0 ELSE ends_at_s END FROM inference_sessions WHERE id = n.session)
                    FROM unnest(?::bytea[], ?::bytea[], ?::bytea[], ?::numeric[], ?::boolean[]) AS n (request, session)
                    ON CONFLICT DO NOTHING RETURNING id
                    """)
                .param(array(ids))
                .param(array(ids))
                .param(
                    array(
                        receipts.stream().map(each -> each.request().message().session()).toList()))
                .param(receipts.stream().map(InferenceReceipt::toJson).toArray(byte[][]::new))
                .param(receipts.stream().map(each -> each.cost().toString()).toArray(String[]::new))
                .param(rows.stream().map(Row::complained).toArray(Boolean[]::new))
                .query((row, _) -> Bytes32.of(row.getBytes(1)))
                .list());
    return ids.stream().map(added::remove).toList();
  }

  static byte[][] array(List<Bytes32> ids) {
    return ids.stream().map(Bytes32::toArray).toArray(byte[][]::new);
  }

  List<JsonNode> findAll(List<Bytes32> decided, List<Bytes32> any) {
    return jdbc.sql(
            "SELECT receipt FROM inference_receipts WHERE (id = ANY (?::bytea[]) AND audit_state <> 'PENDING') OR id = ANY (?::bytea[])")
        .param(array(decided))
        .param(array(any))
        .query((row, _) -> JsonMapper.shared().readTree(row.getBytes(1)))
        .list();
  }

  /**
   * Deletes the final receipts of closed sessions that ended before this chain time, and then those
   * sessions.
   */
  void prune(long beforeS) {
    deleteInBatches(
        """
        DELETE FROM inference_receipts WHERE id IN (
          SELECT r.id FROM inference_sessions s JOIN inference_receipts r ON r.session = s.id
          WHERE s.state = 'CLOSED' AND s.ends_at_s < ? AND r.due_s IS NULL LIMIT 10000)
        """,
        beforeS);
    deleteInBatches(
        """
        DELETE FROM inference_sessions WHERE id IN (
          SELECT id FROM inference_sessions s WHERE state = 'CLOSED' AND ends_at_s < ?
            AND NOT EXISTS (SELECT FROM inference_receipts WHERE session = s.id)
            AND NOT EXISTS (SELECT FROM inference_requests WHERE session = s.id) LIMIT 1000)
        """,
        beforeS);
  }

  private void deleteInBatches(String sql, long beforeS) {
    for (int deleted = 1; deleted > 0; ) {
      deleted = jdbc.sql(sql).param(beforeS).update();
    }
  }

  Optional<InferenceReceipt> find(Bytes32 id) {
    return jdbc.sql("SELECT receipt FROM inference_receipts WHERE id = ?")
        .param(id.toArray())
        .query((row, _) -> InferenceReceipt.parse(row.getBytes("receipt")))
        .optional();
  }

  /** What a session's responses cost, without those that were refunded or never claimed. */
  BigInteger spent(Bytes32 session) {
    return jdbc.sql(
            """
            SELECT COALESCE(SUM(cost), 0) FROM inference_receipts
            WHERE session = ? AND CASE audit_state
              WHEN 'FAILED' THEN convert_from(receipt, 'UTF8')::jsonb @> '{"audit": {"unrefunded": true}}'
              ELSE audit_state <> 'UNCLAIMED' END
            """)
        .param(session.toArray())
        .query(BigDecimal.class)
        .single()
        .toBigIntegerExact();
  }

  /**
   * Makes the receipts of marked sessions due: those without a window, and those with a logged
   * failure. One of these may have become final before the index had its event.
   */
  void markDue() {
    var oneSession =
        jdbc.sql(
            """
            WITH marked AS (
              UPDATE inference_sessions SET receipts_due = false
              WHERE id = (SELECT id FROM inference_sessions WHERE receipts_due LIMIT 1) RETURNING id),
            due AS (
              UPDATE inference_receipts SET due_s = 0
              WHERE session = (SELECT id FROM marked) AND audit_state <> 'FAILED'
                AND (due_s > 0 AND window_id IS NULL OR id IN (
                  SELECT failure.request FROM network_events charge JOIN network_events failure USING (window_id)
                  WHERE charge.session = (SELECT id FROM marked) AND failure.kind = 'RESPONSE_FAILED')))
            SELECT count(*) FROM marked
            """);
    for (int marked = 1; marked > 0; ) {
      marked = oneSession.query(Integer.class).single();
    }
  }

  boolean hasTracked() {
    return jdbc.sql("SELECT EXISTS (SELECT FROM inference_receipts WHERE due_s IS NOT NULL)")
        .query(Boolean.class)
        .single();
  }

  /** A page of the receipts that are due, after the last one of the page before. */
  List<Tracked> due(long nowS, Optional<Tracked> after, int limit) {
    return jdbc.sql(
            TRACKED
                + "WHERE r.due_s <= ? AND (r.due_s, r.id) > (?, ?) ORDER BY r.due_s, r.id LIMIT ?")
        .params(
            nowS,
            after.map(Tracked::dueS).orElse(-1L),
            after.map(last -> last.receipt().id()).orElse(Bytes32.ZERO).toArray(),
            limit)
        .query((row, _) -> tracked(row))
        .list();
  }

  /**
   * This receipt and the pending ones of its session, if they were last checked before the given
   * time. Empty if this receipt is final or was checked later.
   */
  List<Tracked> staleWith(Bytes32 id, long checkedBeforeMs, int limit) {
    return jdbc.sql(
            TRACKED
                + """
                WHERE r.session = (SELECT session FROM inference_receipts
                                   WHERE id = :id AND due_s IS NOT NULL AND checked_at_ms < :before)
                  AND r.due_s IS NOT NULL AND r.checked_at_ms < :before AND (r.id = :id OR r.audit_state = 'PENDING')
                ORDER BY r.id = :id DESC LIMIT :limit
                """)
        .param("id", id.toArray())
        .param("before", checkedBeforeMs)
        .param("limit", limit)
        .query((row, _) -> tracked(row))
        .list();
  }

  /**
   * Stores the audit states of a batch in one statement.
   *
   * @param dueS by receipt id; a receipt without an entry is final
   * @param windows by receipt id, where known
   */
  void update(
      List<InferenceReceipt> receipts,
      Map<Bytes32, Long> dueS,
      Map<Bytes32, Bytes32> windows,
      long checkedAtMs) {
    // Written first, because a receipt that has become final is never updated again.
    receipts.forEach(receipt ->
        receipt.audit().highestRatio().ifPresent(ratio -> index(receipt, ratio, checkedAtMs)));
    Set<Bytes32> updated =
        jdbc.sql(
                """
                UPDATE inference_receipts r
                SET receipt = n.receipt, audit_state = n.state, due_s = NULLIF(n.due, -1), checked_at_ms = ?,
                    audited_ms = CASE WHEN n.state IN ('PASSED', 'FAILED', 'INCONCLUSIVE') THEN COALESCE(r.audited_ms, ?) END,
                    window_id = COALESCE(NULLIF(n.window_id, ''), r.window_id)
                FROM unnest(?::bytea[], ?::bytea[], ?::bytea[], ?::text[], ?::bigint[]) AS n (window_id, id, receipt, state, due)
                WHERE r.id = n.id AND r.due_s IS NOT NULL RETURNING r.id
                """)
            .param(checkedAtMs)
            .param(checkedAtMs)
            .param(
                receipts.stream()
                    .map(each ->
                        Optional.ofNullable(windows.get(each.id()))
                            .map(Bytes32::toArray)
                            .orElse(new byte[0]))
                    .toArray(byte[][]::new))
            .param(receipts.stream().map(each -> each.id().toArray()).toArray(byte[][]::new))
            .param(receipts.stream().map(InferenceReceipt::toJson).toArray(byte[][]::new))
            .param(
                receipts.stream().map(each -> each.audit().state().name()).toArray(String[]::new))
            .param(receipts.stream().mapToLong(each -> dueS.getOrDefault(each.id(), -1L)).toArray())
            .query((row, _) -> Bytes32.of(row.getBytes(1)))
            .set();
    receipts.stream()
        .filter(each -> updated.contains(each.id()) && !dueS.containsKey(each.id()))
        .forEach(onFinal);
  }

  private void index(InferenceReceipt receipt, AuditRatio ratio, long seenMs) {
    jdbc.sql(
            """
            INSERT INTO inference_ratios (request, device, model, tier, requested, thousandths, tokens, seen_ms)
            SELECT id, ?, ?, ?, ?, ?, ?, ? FROM inference_receipts WHERE id = ? AND due_s IS NOT NULL
            ON CONFLICT (request) DO UPDATE SET thousandths = excluded.thousandths, tokens = excluded.tokens
            """)
        .params(
            receipt.session().device().toArray(),
            receipt.session().model().toArray(),
            receipt.tier().name(),
            receipt.request().message().auditRequested(),
            ratio.thousandths(),
            ratio.tokens(),
            seenMs,
            receipt.id().toArray())
        .update();
  }

  private static Tracked tracked(ResultSet row) throws SQLException {
    return new Tracked(
        InferenceReceipt.parse(row.getBytes("receipt")),
        row.getBoolean("complained"),
        row.getBoolean("failure_logged"),
        row.getLong("epoch"),
        row.getLong("ends_at_s"),
        row.getBoolean("closed"),
        row.getLong("due_s"));
  }
}
