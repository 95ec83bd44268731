package network.assay.coordinator.app.inference;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.coordinator.pay.ExactPayment;
import network.assay.coordinator.pay.TransferAuthorization;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The table {@code inference_sessions}. Each method is one statement. */
final class SessionStore {
  private final JdbcClient jdbc;

  SessionStore(JdbcClient jdbc) {
    this.jdbc = jdbc;
  }

  /**
   * Does nothing if the session, its payment identifier or another use of its spare is stored
   * already.
   */
  void add(StoredSession session, long dueS) {
    Optional<StoredSession.Purchase> purchase = session.purchase();
    jdbc.sql(
            """
            INSERT INTO inference_sessions (id, words, consumer, valid_after_s, valid_before_s, signature,
              state, refusal, ends_at_s, due_s, payment_hash, payment_identifier, transfer, transfer_signature,
              spare_of)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING
            """)
        .param(session.id().toArray())
        .param(session.terms().words())
        .param(session.terms().consumer().toArray())
        .param(session.payment().validAfter())
        .param(session.payment().validBefore())
        .param(session.payment().signatures())
        .param(session.state().name())
        .param(session.refusal())
        .param(session.endsAt())
        .param(dueS)
        .param(purchase.map(paid -> paid.hash().toArray()).orElse(null))
        .param(purchase.flatMap(StoredSession.Purchase::identifier).orElse(null))
        .param(purchase.map(paid -> paid.transfer().authorization().words()).orElse(null))
        .param(purchase.map(paid -> paid.transfer().signature().toArray()).orElse(null))
        .param(session.spareOf().map(Bytes32::toArray).orElse(null))
        .update();
  }

  /** Forgets a refused session, so that its consumer can try again. */
  void removeRefused(Bytes32 id) {
    jdbc.sql(
            "DELETE FROM inference_sessions WHERE id = ? AND state = 'REFUSED' AND payment_hash IS NULL")
        .param(id.toArray())
        .update();
  }

  /** Forgets a purchase that was refused for this reason, so that it can be accepted after all. */
  void removeRefused(Bytes32 id, String refusal) {
    jdbc.sql("DELETE FROM inference_sessions WHERE id = ? AND state = 'REFUSED' AND refusal = ?")
        .params(id.toArray(), refusal)
        .update();
  }

  Optional<StoredSession> find(Bytes32 id) {
    return jdbc.sql("SELECT * FROM inference_sessions WHERE id = ?")
        .param(id.toArray())
        .query((row, _) -> read(row))
        .optional();
  }

  /** The session that this one's spare funds. */
  Optional<StoredSession> standbyOf(Bytes32 id) {
    return jdbc.sql("SELECT * FROM inference_sessions WHERE spare_of = ?")
        .param(id.toArray())
        .query((row, _) -> read(row))
        .optional();
  }

  /** Records what the chain says. A session that a consumer has closed never returns to OPEN. */
  void update(
      Bytes32 id, StoredSession.State state, InferenceState.Session onChain, @Nullable Long dueS) {
    jdbc.sql(
            """
            UPDATE inference_sessions SET refusal = '', epoch = :epoch, ends_at_s = :endsAt,
              receipts_due = receipts_due OR :state = 'CLOSED',
              state = CASE WHEN :state = 'OPEN' AND close_signature IS NOT NULL THEN 'ENDING' ELSE :state END,
              due_s = CASE WHEN :state = 'OPEN' AND close_signature IS NOT NULL THEN 0 ELSE :due END
            WHERE id = :id
            """)
        .param("id", id.toArray())
        .param("state", state.name())
        .param("epoch", onChain.epoch())
        .param("endsAt", onChain.endsAt())
        .param("due", dueS, Types.BIGINT)
        .update();
  }

  void refuse(Bytes32 id, String refusal, @Nullable Long dueS) {
    jdbc.sql("UPDATE inference_sessions SET state = 'REFUSED', refusal = ?, due_s = ? WHERE id = ?")
        .param(refusal)
        .param(dueS)
        .param(id.toArray())
        .update();
  }

  /** Keeps the first signature that ends a session. */
  void requestEnd(Bytes32 id, Signature signature) {
    jdbc.sql(
            """
            UPDATE inference_sessions SET close_signature = ?, due_s = 0,
              state = CASE state WHEN 'OPEN' THEN 'ENDING' ELSE state END
            WHERE id = ? AND close_signature IS NULL AND state IN ('OPENING', 'OPEN')
            """)
        .params(signature.toArray(), id.toArray())
        .update();
  }

  void setTransfer(Bytes32 id, String transaction) {
    jdbc.sql("UPDATE inference_sessions SET transfer_tx = ? WHERE id = ?")
        .params(transaction, id.toArray())
        .update();
  }

  record Issued(long atS, int ruleFlags, Optional<Long> cachedPrice) {}

  /**
   * Fixes the time and the rules of a purchase's request, so that a repetition signs the same one.
   * Returns false if they were fixed before.
   */
  boolean issue(Bytes32 id, Issued issued) {
    return jdbc.sql(
                "UPDATE inference_sessions SET issued_at = ?, rule_flags = ?, cached_price = ? WHERE id = ? AND issued_at IS NULL")
            .param(issued.atS())
            .param(issued.ruleFlags())
            .param(issued.cachedPrice().orElse(null))
            .param(id.toArray())
            .update()
        == 1;
  }

  Optional<Issued> issued(Bytes32 id) {
    return jdbc.sql(
            "SELECT issued_at, rule_flags, cached_price FROM inference_sessions WHERE id = ? AND issued_at IS NOT NULL")
        .param(id.toArray())
        .query((row, _) ->
            new Issued(
                row.getLong(1), row.getInt(2), Optional.ofNullable(row.getObject(3, Long.class))))
        .optional();
  }

  boolean hasUnfinished() {
    return jdbc.sql("SELECT EXISTS (SELECT FROM inference_sessions WHERE due_s IS NOT NULL)")
        .query(Boolean.class)
        .single();
  }

  /**
   * Takes sessions that are due, and makes them due again at {@code retryAtS} in case they fail.
   */
  List<Bytes32> claimDue(long nowS, long retryAtS, int limit) {
    return jdbc.sql(
            """
            UPDATE inference_sessions SET due_s = ? WHERE id IN
              (SELECT id FROM inference_sessions WHERE due_s <= ? ORDER BY due_s LIMIT ?) RETURNING id
            """)
        .params(retryAtS, nowS, limit)
        .query((row, _) -> Bytes32.of(row.getBytes("id")))
        .list();
  }

  private static StoredSession read(ResultSet row) throws SQLException {
    return new StoredSession(
        Bytes32.of(row.getBytes("id")),
        InferenceSession.fromWords(row.getBytes("words")),
        MarketCalls.Payment.signedBy(
            row.getLong("valid_after_s"),
            row.getLong("valid_before_s"),
            AccountSignature.of(row.getBytes("signature"))),
        StoredSession.State.valueOf(row.getString("state")),
        row.getString("refusal"),
        row.getLong("epoch"),
        row.getLong("ends_at_s"),
        Optional.ofNullable(row.getBytes("close_signature")).map(Signature::of),
        row.getBytes("payment_hash") == null ? Optional.empty() : Optional.of(purchase(row)),
        Optional.ofNullable(row.getBytes("spare_of")).map(Bytes32::of));
  }

  private static StoredSession.Purchase purchase(ResultSet row) throws SQLException {
    return new StoredSession.Purchase(
        Bytes32.of(row.getBytes("payment_hash")),
        Optional.ofNullable(row.getString("payment_identifier")),
        new ExactPayment(
            TransferAuthorization.fromWords(row.getBytes("transfer")),
            AccountSignature.of(row.getBytes("transfer_signature"))),
        row.getString("transfer_tx"));
  }
}
