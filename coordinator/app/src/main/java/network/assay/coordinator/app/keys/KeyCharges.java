package network.assay.coordinator.app.keys;

import io.swagger.v3.oas.annotations.media.Schema;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.client.keys.internal.SpendingLedger;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The charges of all keys. The receipts in the same database settle them. */
record KeyCharges(JdbcClient jdbc) {
  static final long DAY_S = 86_400;

  /** A request that has no receipt after this time no longer counts against its key. */
  private static final long HOLD_MAX_S = 3_600;

  /** Its session has closed by then, so no receipt can come. */
  private static final long UNSETTLED_MAX_S = 3 * DAY_S;

  /**
   * Takes a condition on the charge {@code c}. Days are written in order, so replicas cannot
   * deadlock.
   */
  private static final String SETTLE =
      """
      WITH open AS (
        SELECT c.request, r.cost FROM api_key_charges c JOIN inference_receipts r ON r.id = c.request
        WHERE NOT c.settled AND %s FOR UPDATE OF c SKIP LOCKED),
      done AS (
        UPDATE api_key_charges c SET settled = true, amount = open.cost FROM open WHERE c.request = open.request
        RETURNING account, at_s / 86400 AS day, amount)
      INSERT INTO api_key_days AS d SELECT account, day, sum(amount) FROM done GROUP BY 1, 2 ORDER BY 1, 2
      ON CONFLICT (account, day) DO UPDATE SET spent = d.spent + excluded.spent
      """;

  /**
   * One paid request.
   *
   * @param audit as in the receipt; empty once that is deleted
   */
  @Schema(name = "KeyReceipt")
  record Charge(Bytes32 id, long timeS, String model, BigInteger cost, String audit) {}

  void hold(Address account, Bytes32 request, String model, BigInteger amount, long nowS) {
    jdbc.sql(
            """
            INSERT INTO api_key_charges AS c (request, account, at_s, model, amount) VALUES (?, ?, ?, ?, ?)
            ON CONFLICT (request) DO UPDATE SET amount = excluded.amount WHERE NOT c.settled
            """)
        .params(request.toArray(), account.toArray(), nowS, model, new BigDecimal(amount))
        .update();
  }

  /** Records a cost that has no receipt. */
  void add(Address account, Bytes32 id, String what, BigInteger amount, long nowS) {
    jdbc.sql(
            """
            WITH done AS (INSERT INTO api_key_charges VALUES (?, ?, ?, ?, ?, true) RETURNING *)
            INSERT INTO api_key_days AS d SELECT account, at_s / 86400, amount FROM done
            ON CONFLICT (account, day) DO UPDATE SET spent = d.spent + excluded.spent
            """)
        .params(id.toArray(), account.toArray(), nowS, what, new BigDecimal(amount))
        .update();
  }

  BigInteger today(Address account, String what, long nowS) {
    return jdbc.sql(
            "SELECT coalesce(sum(amount), 0) FROM api_key_charges WHERE account = ? AND model = ? AND at_s >= ?")
        .params(account.toArray(), what, nowS - nowS % DAY_S)
        .query(BigDecimal.class)
        .single()
        .toBigIntegerExact();
  }

  void release(Bytes32 request) {
    jdbc.sql("UPDATE api_key_charges SET amount = 0 WHERE request = ? AND NOT settled")
        .param(request.toArray())
        .update();
  }

  boolean isReleased(Bytes32 request) {
    return jdbc.sql(
            "SELECT EXISTS (SELECT FROM api_key_charges WHERE request = ? AND amount = 0 AND NOT settled)")
        .param(request.toArray())
        .query(Boolean.class)
        .single();
  }

  void settle(Bytes32 request) {
    jdbc.sql(SETTLE.formatted("c.request = ?")).param(request.toArray()).update();
  }

  /** Finishes the charges of interrupted requests, and of replicas that have stopped. */
  void sweep(long nowS) {
    jdbc.sql(SETTLE.formatted("c.amount > 0")).update();
    jdbc.sql("UPDATE api_key_charges SET amount = 0 WHERE NOT settled AND amount > 0 AND at_s < ?")
        .param(nowS - HOLD_MAX_S)
        .update();
  }

  /**
   * A device can still charge a request that it has refused. There are many, so this runs rarely.
   */
  void sweepReleased(long nowS) {
    jdbc.sql(SETTLE.formatted("c.amount = 0")).update();
    jdbc.sql("DELETE FROM api_key_charges WHERE NOT settled AND amount = 0 AND at_s < ?")
        .param(nowS - UNSETTLED_MAX_S)
        .update();
  }

  void prune(long beforeS) {
    String batch =
        "DELETE FROM api_key_charges WHERE request IN (SELECT request FROM api_key_charges WHERE at_s < ? AND settled LIMIT 10000)";
    for (int deleted = 1; deleted > 0; ) {
      deleted = jdbc.sql(batch).param(beforeS).update();
    }
  }

  /**
   * One statement, because a charge that is settled in between would otherwise count in neither
   * sum.
   */
  SpendingLedger.Balance balance(Address account, NamedKey limits, LocalDate from) {
    return jdbc.sql(
            """
            SELECT (SELECT coalesce(sum(spent), 0) FROM api_key_days WHERE account = :account AND day >= :day),
              (SELECT coalesce(sum(amount), 0) FROM api_key_charges
               WHERE account = :account AND NOT settled AND amount > 0 AND at_s / 86400 >= :day)
            """)
        .param("account", account.toArray())
        .param("day", from.toEpochDay())
        .query((row, _) ->
            new SpendingLedger.Balance(
                limits,
                row.getBigDecimal(1).toBigIntegerExact(),
                row.getBigDecimal(2).toBigIntegerExact()))
        .single();
  }

  /** Whether a request that began after this time has no known cost yet. */
  boolean isRunning(Address account, long sinceS) {
    return jdbc.sql(
            "SELECT EXISTS (SELECT FROM api_key_charges WHERE account = ? AND NOT settled AND amount > 0 AND at_s > ?)")
        .params(account.toArray(), sinceS)
        .query(Boolean.class)
        .single();
  }

  /** The newest first, from before this request if one is named. */
  List<Charge> receipts(Address account, Optional<Bytes32> before, int count) {
    return jdbc.sql(
            """
            SELECT request, at_s, model, amount, coalesce(audit_state, '') FROM api_key_charges
            LEFT JOIN inference_receipts ON id = request
            WHERE account = :account AND settled AND (at_s, request) <
              (coalesce((SELECT at_s FROM api_key_charges WHERE request = :before), :end), :before)
            ORDER BY at_s DESC, request DESC LIMIT :count
            """)
        .param("account", account.toArray())
        .param("before", before.orElse(Bytes32.ZERO).toArray())
        .param("end", before.isPresent() ? 0 : Long.MAX_VALUE)
        .param("count", count)
        .query((row, _) ->
            new Charge(
                Bytes32.of(row.getBytes(1)),
                row.getLong(2),
                row.getString(3),
                row.getBigDecimal(4).toBigIntegerExact(),
                row.getString(5)))
        .list();
  }
}
