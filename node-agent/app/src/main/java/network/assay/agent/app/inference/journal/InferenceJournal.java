package network.assay.agent.app.inference.journal;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.app.journal.JdbcStore;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.WindowAck;
import network.assay.contracts.wire.EnclaveEvidence;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.contracts.wire.WindowEntry;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Everything that an agent needs to resume after a crash. Each method is one durable transaction.
 *
 * <p>A response's {@code claim} is null until it is in a window, then that window's id, and empty
 * once the window is released or abandoned. Its row outlives its session, so a request can never be
 * answered twice.
 */
public final class InferenceJournal {
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE response(turn INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE, session TEXT NOT NULL,"
              + " total TEXT NOT NULL, expiry INTEGER NOT NULL, claim TEXT, entry BLOB NOT NULL,"
              + " epoch INTEGER NOT NULL, attestation TEXT NOT NULL, served_ms INTEGER NOT NULL) STRICT",
          "CREATE INDEX response_session ON response(session)",
          "CREATE INDEX response_claim ON response(claim, expiry)",
          "CREATE TABLE content(id TEXT PRIMARY KEY REFERENCES response(id) ON DELETE CASCADE,"
              + " served_ms INTEGER NOT NULL, opening BLOB NOT NULL) STRICT",
          "CREATE TABLE claim(id TEXT PRIMARY KEY, words BLOB NOT NULL) STRICT",
          "CREATE TABLE ack(turn INTEGER PRIMARY KEY, claim TEXT NOT NULL REFERENCES claim(id) ON DELETE CASCADE,"
              + " oracle TEXT NOT NULL, words BLOB NOT NULL, signature BLOB NOT NULL, UNIQUE(claim, oracle)) STRICT",
          "CREATE TABLE enclave(id TEXT PRIMARY KEY, saved_ms INTEGER NOT NULL, evidence BLOB NOT NULL) STRICT",
          "CREATE TABLE setting(name TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT",
          "CREATE TABLE finished_session(id TEXT PRIMARY KEY, expiry INTEGER NOT NULL) STRICT",
          // Where base is set, the opening holds only what differs from that response's.
          "ALTER TABLE content ADD COLUMN base TEXT",
          "CREATE INDEX content_base ON content(base) WHERE base IS NOT NULL");

  private static final String RESPONSES =
      "SELECT entry, epoch, attestation, served_ms FROM response WHERE ";

  /** A consumer may repeat a request for as long as its timestamp is accepted. */
  private static final long REPEAT_MS = 2 * InferenceRequest.CLOCK_SKEW_MAX_S * 1_000;

  /** Far longer than a reorganisation of the chain. */
  private static final long AFTER_EXPIRY_S = 3_600;

  private static final long ENCLAVE_KEPT_MS = Duration.ofDays(7).toMillis();

  /** For one transaction, so that a sale waits only briefly. */
  private static final int PRUNED_ROWS_MAX = 200;

  private final JdbcStore db;
  private final ExpiredPay expired;

  /**
   * A response to store.
   *
   * @param base an earlier turn whose content this one mostly repeats
   */
  public record Addition(
      ServedResponse served, ResponseOpening content, Optional<StoredTurn> base) {}

  public InferenceJournal(Store store) {
    this.db = new JdbcStore(store);
    store.migrate("agent_inference", SCHEMA);
    this.expired = new ExpiredPay(store);
    // Deleted prompts must not linger in the file's free pages.
    var _ = db.list("PRAGMA secure_delete=ON", (row, _) -> row.getInt(1));
  }

  /**
   * Stores responses. Their signatures may leave the process only after this has returned.
   *
   * @throws network.assay.contracts.client.store.StoreException if the request has a response
   */
  public void add(List<Addition> group) {
    db.transaction(tx -> group.stream().mapToInt(each -> insert(tx, each)).sum());
  }

  private static int insert(JdbcClient tx, Addition addition) {
    ServedResponse served = addition.served();
    InferenceResponse response = served.response();
    String id = response.request().hex();
    tx.sql("INSERT INTO response VALUES(NULL,?,?,?,?,NULL,?,?,?,?)")
        .params(
            id,
            response.session().hex(),
            response.total().toString(),
            served.session().expiry(),
            served.entry().toByteArray(),
            served.epoch(),
            served.attestation().hex(),
            served.servedMs())
        .update();
    Optional<StoredTurn> base =
        addition.base().filter(turn -> turn.canBeBase() && hasContent(tx, turn.request()));
    ResponseOpening kept =
        base.map(turn -> turn.subtractFrom(addition.content())).orElse(addition.content());
    return tx.sql("INSERT INTO content VALUES(?,?,?,NULLIF(?,''))")
        .params(
            id,
            served.servedMs(),
            kept.toByteArray(),
            base.map(turn -> turn.request().hex()).orElse(""))
        .update();
  }

  private static boolean hasContent(JdbcClient tx, Bytes32 request) {
    return tx.sql("SELECT 1 FROM content WHERE id=?")
        .params(request.hex())
        .query()
        .optionalValue()
        .isPresent();
  }

  public boolean isAnswered(Bytes32 request) {
    return db.first("SELECT 1 FROM response WHERE id=?", (row, _) -> true, request.hex())
        .isPresent();
  }

  /** A response with its content, unless that was pruned. */
  public Optional<ResponseOpening> content(Bytes32 request) {
    return db
        .list(
            "WITH RECURSIVE chain(opening, base, depth) AS (SELECT opening, base, 0 FROM content WHERE id=?"
                + " UNION ALL SELECT content.opening, content.base, depth + 1 FROM content JOIN chain ON content.id=chain.base)"
                + " SELECT opening FROM chain ORDER BY depth DESC",
            (row, _) -> parse(ResponseOpening.parser(), row),
            request.hex())
        .stream()
        .reduce(StoredTurn::restore);
  }

  /** The sum of everything signed for a session. */
  public BigInteger spent(Bytes32 session) {
    return db
        .list(
            "SELECT total FROM response WHERE session=?",
            (row, _) -> new BigInteger(row.getString(1)),
            session.hex())
        .stream()
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** Records that a session takes no further request. */
  public void finish(Bytes32 session, long expiry) {
    db.update("REPLACE INTO finished_session VALUES(?,?)", session.hex(), expiry);
  }

  public boolean isFinished(Bytes32 session) {
    return db.first("SELECT 1 FROM finished_session WHERE id=?", (row, _) -> true, session.hex())
        .isPresent();
  }

  /** Any response that is neither paid nor given up. */
  public Optional<ServedResponse> anyUnpaid() {
    return db.first(RESPONSES + "claim IS NOT '' LIMIT 1", (row, _) -> served(row));
  }

  /** The response to a request, unless it is paid or given up. */
  public Optional<ServedResponse> unpaid(Bytes32 request) {
    return db.first(RESPONSES + "claim IS NOT '' AND id=?", (row, _) -> served(row), request.hex());
  }

  /** The latest responses, whether they are paid or not. */
  public List<ServedResponse> latest(int countMax) {
    return db.list(
        RESPONSES + "TRUE ORDER BY turn DESC LIMIT ?", (row, _) -> served(row), countMax);
  }

  /** The responses that are in no window yet, oldest first. */
  public List<ServedResponse> unclaimed() {
    return db.list(RESPONSES + "claim IS NULL ORDER BY turn", (row, _) -> served(row));
  }

  /** The latest responses since this time on whose content no other builds, oldest first. */
  public List<ServedResponse> uncontinued(long sinceMs, int countMax) {
    return db.list(
            RESPONSES + "served_ms>=?" + isNoBase("response") + " ORDER BY turn DESC LIMIT ?",
            (row, _) -> served(row),
            sinceMs,
            countMax)
        .reversed();
  }

  /** The responses of a window, in its order. */
  public List<ServedResponse> responses(Bytes32 window) {
    return db.list(RESPONSES + "claim=? ORDER BY turn", (row, _) -> served(row), window.hex());
  }

  /** Binds responses to a window. They must be in the order in which they were stored. */
  public void addWindow(Bytes32 id, InferenceWindow window, List<ServedResponse> responses) {
    db.transaction(tx -> {
      assign(tx, id.hex(), responses);
      return tx.sql("INSERT INTO claim VALUES(?,?)").params(id.hex(), window.words()).update();
    });
  }

  /** Gives up responses that can no longer be charged. */
  public void writeOff(List<ServedResponse> responses, long timeS) {
    expired.add(responses, timeS, tx -> assign(tx, "", responses));
  }

  public ExpiredPay expired() {
    return expired;
  }

  private static int assign(JdbcClient tx, String claim, List<ServedResponse> responses) {
    for (ServedResponse served : responses) {
      tx.sql("UPDATE response SET claim=? WHERE id=?")
          .params(claim, served.response().request().hex())
          .update();
    }
    return responses.size();
  }

  /** The windows that are neither released nor abandoned. */
  public List<InferenceWindow> windows() {
    return db.list(
        "SELECT words FROM claim", (row, _) -> InferenceWindow.fromWords(row.getBytes(1)));
  }

  /** Ends a window; its content may then be pruned. */
  public void finishWindow(Bytes32 id) {
    removeWindow(id, "claim=''");
  }

  /**
   * Dissolves an uncommitted window, so that its responses are claimed again without an enclave.
   */
  public void dissolveWindow(Bytes32 id) {
    removeWindow(id, "claim=NULL, attestation='" + Bytes32.ZERO.hex() + "'");
  }

  private void removeWindow(Bytes32 id, String assignments) {
    db.transaction(tx -> {
      tx.sql("UPDATE response SET " + assignments + " WHERE claim=?").params(id.hex()).update();
      return tx.sql("DELETE FROM claim WHERE id=?").params(id.hex()).update();
    });
  }

  public void addAck(Address oracle, SignedMessage<WindowAck> ack) {
    db.update(
        "INSERT INTO ack VALUES(NULL,?,?,?,?) ON CONFLICT DO NOTHING",
        ack.message().window().hex(),
        oracle.hex(),
        ack.message().words(),
        ack.signature().toArray());
  }

  /** The acknowledgements of a window by oracle, in the order of their arrival. */
  public Map<Address, SignedMessage<WindowAck>> acks(Bytes32 window) {
    Map<Address, SignedMessage<WindowAck>> acks = new LinkedHashMap<>();
    db.list(
            "SELECT oracle, words, signature FROM ack WHERE claim=? ORDER BY turn",
            (row, _) ->
                Map.entry(
                    Address.fromHex(row.getString(1)),
                    new SignedMessage<>(
                        WindowAck.fromWords(row.getBytes(2)), Signature.of(row.getBytes(3)))),
            window.hex())
        .forEach(ack -> acks.put(ack.getKey(), ack.getValue()));
    return acks;
  }

  /** Stores an enclave's public statement and newest evidence. */
  public void putEnclave(Bytes32 id, EnclaveEvidence evidence, long nowMs) {
    db.update("REPLACE INTO enclave VALUES(?,?,?)", id.hex(), nowMs, evidence.toByteArray());
  }

  public Optional<EnclaveEvidence> enclave(Bytes32 id) {
    return db.first(
        "SELECT evidence FROM enclave WHERE id=?",
        (row, _) -> parse(EnclaveEvidence.parser(), row),
        id.hex());
  }

  public Optional<String> setting(String name) {
    return db.first("SELECT value FROM setting WHERE name=?", (row, _) -> row.getString(1), name);
  }

  public void putSetting(String name, String value) {
    db.update("REPLACE INTO setting VALUES(?,?)", name, value);
  }

  /** Deletes what nobody can ask for any more. */
  public void prune(long nowMs, long chainTimeS) {
    // A batch deletes a conversation's last turns, which frees the ones before them.
    deleteInBatches(
        "content",
        "served_ms<? AND (SELECT claim FROM response WHERE id=content.id)=''" + isNoBase("content"),
        nowMs - REPEAT_MS);
    deleteInBatches(
        "response", "claim='' AND expiry<?" + isNoBase("response"), chainTimeS - AFTER_EXPIRY_S);
    deleteInBatches("finished_session", "expiry<?", chainTimeS - AFTER_EXPIRY_S);
    deleteInBatches("enclave", "saved_ms<?", nowMs - ENCLAVE_KEPT_MS);
  }

  private static String isNoBase(String table) {
    return " AND NOT EXISTS (SELECT 1 FROM content later WHERE later.base=" + table + ".id)";
  }

  private void deleteInBatches(String table, String condition, long before) {
    String delete =
        "DELETE FROM %s WHERE rowid IN (SELECT rowid FROM %s WHERE %s LIMIT ?)"
            .formatted(table, table, condition);
    int deleted;
    do {
      deleted = db.transaction(tx -> tx.sql(delete).params(before, PRUNED_ROWS_MAX).update());
    } while (deleted > 0);
  }

  private static ServedResponse served(ResultSet row) throws SQLException {
    return new ServedResponse(
        parse(WindowEntry.parser(), row),
        row.getLong(2),
        Bytes32.fromHex(row.getString(3)),
        row.getLong(4));
  }

  private static <T> T parse(Parser<T> parser, ResultSet row) throws SQLException {
    try {
      return parser.parseFrom(row.getBytes(1));
    } catch (InvalidProtocolBufferException e) {
      throw new SQLException("A stored message is damaged.", e);
    }
  }
}
