package network.assay.coordinator.app.keys;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.SessionClose;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.inference.StoredSession;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Lease;
import network.assay.coordinator.app.store.Leases;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sessions of keys. Only the process that opened one has its signing key. That process is named
 * by the session's salt, and holds a lease of the same name while it runs.
 */
final class KeySessions {
  private static final Logger LOG = LoggerFactory.getLogger(KeySessions.class);
  private static final String LEASE = "keys ";

  private static final Duration LEASE_TERM = Duration.ofSeconds(45);

  /** After a restart, agents reconnect within this time, and can then sign their totals at once. */
  private static final Duration RECONNECT_TIME = Duration.ofSeconds(45);

  private static final int ORPHANS_AT_ONCE = 1_000;

  /** The salt is the end of a session's words. */
  private static final String SELECT =
      """
      SELECT * FROM (
        SELECT id, words, consumer, state, EXISTS (SELECT FROM leases WHERE expires_at > clock_timestamp()
          AND name = 'keys ' || encode(substring(words FROM length(words) - 7), 'hex')) AS is_held
        FROM inference_sessions WHERE state IN ('OPENING', 'OPEN', 'ENDING')) s
      """;

  private record Row(
      Bytes32 id, InferenceSession terms, StoredSession.State state, boolean isHeld) {
    boolean isEnding() {
      return state == StoredSession.State.ENDING;
    }
  }

  private final long salt = new SecureRandom().nextLong(Long.MAX_VALUE);
  private final long startedNs = System.nanoTime();
  private final Database database;
  private final Lease lease;
  private final InferenceModule inference;
  private final KeyAccounts accounts;

  KeySessions(Database database, InferenceModule inference, KeyAccounts accounts) {
    this.database = database;
    this.inference = inference;
    this.accounts = accounts;
    String name = LEASE + HexFormat.of().toHexDigits(salt);
    this.lease = new Lease(database, name, name, LEASE_TERM);
    lease.renew();
  }

  long salt() {
    return salt;
  }

  Lease lease() {
    return lease;
  }

  /** What the key's sessions have not spent or refunded yet. */
  BigInteger escrow(ApiKey key) {
    return of(key).stream()
        .filter(row -> !row.isEnding() || !inference.chain().isSettled(row.id()))
        .filter(row -> row.state() != StoredSession.State.OPENING)
        .map(row -> row.terms().budget().subtract(inference.receipts().spent(row.id())))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** Ends the sessions whose process has stopped. */
  void endOrphans() {
    if (System.nanoTime() - startedNs < RECONNECT_TIME.toNanos()) {
      return;
    }
    database.run(tx -> Leases.deleteExpired(tx, LEASE));
    KeyRows keys = new KeyRows(database.jdbc());
    String orphans =
        "WHERE state = 'OPEN' AND NOT is_held AND consumer IN (SELECT account FROM api_keys) ORDER BY random() LIMIT ?";
    end(query(orphans, ORPHANS_AT_ONCE), row -> keys.find(row.terms().consumer()).orElseThrow());
  }

  void endAll(ApiKey key) {
    end(of(key).stream().filter(row -> !row.isEnding()).toList(), _ -> key);
  }

  /**
   * Ends the key's sessions in other processes, except those that may be serving a request. Returns
   * whether it had any.
   */
  boolean recall(ApiKey key, boolean isRunning) {
    List<Row> others =
        of(key).stream().filter(row -> row.terms().salt() != salt && !row.isEnding()).toList();
    end(others.stream().filter(row -> !isRunning || !row.isHeld()).toList(), _ -> key);
    return !others.isEmpty();
  }

  /** Each end waits for its refund for some seconds, so they run together. */
  private void end(List<Row> rows, Function<Row, ApiKey> keyOf) {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      rows.forEach(row -> threads.execute(() -> end(row, keyOf)));
    }
  }

  private void end(Row row, Function<Row, ApiKey> keyOf) {
    try {
      Eip712Domain market = inference.chain().marketOf(row.terms(), row.id()).terms().domain();
      Signature signature =
          new SessionClose(row.id()).sign(market, accounts.signer(keyOf.apply(row)));
      var _ = inference.sessions().end(row.id(), signature);
    } catch (RuntimeException e) {
      LOG.warn("The session {} of an API key has not ended yet. {}", row.id(), e.getMessage());
    }
  }

  private List<Row> of(ApiKey key) {
    return query("WHERE consumer = ?", key.account().toArray());
  }

  private List<Row> query(String condition, Object value) {
    return database
        .jdbc()
        .sql(SELECT + condition)
        .param(value)
        .query((row, _) ->
            new Row(
                Bytes32.of(row.getBytes("id")),
                InferenceSession.fromWords(row.getBytes("words")),
                StoredSession.State.valueOf(row.getString("state")),
                row.getBoolean("is_held")))
        .list();
  }
}
