package network.assay.agent.app.inference.precision;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import network.assay.agent.app.journal.JdbcStore;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceResponse;

/** Stores each model's standing, and the hashes of the prompts that have failed. Thread-safe. */
public final class PrecisionStore {
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE standing(model TEXT PRIMARY KEY, engine TEXT NOT NULL,"
              + " lowered INTEGER NOT NULL, since_ms INTEGER NOT NULL) STRICT",
          "CREATE TABLE failed_prompt(position INTEGER PRIMARY KEY, prompt TEXT NOT NULL UNIQUE,"
              + " request TEXT NOT NULL UNIQUE, model TEXT NOT NULL, tokens INTEGER NOT NULL) STRICT");
  private static final int PROMPTS_MAX = 65_536;
  private static final int RECENT_FAILURES = 16;

  private final JdbcStore db;
  private final Map<Bytes32, Standing> standings = new ConcurrentHashMap<>();

  public PrecisionStore(Store store) {
    this.db = new JdbcStore(store);
    store.migrate("agent_precision", SCHEMA);
  }

  public Standing standing(Bytes32 model) {
    return standings.computeIfAbsent(model, this::read);
  }

  private Standing read(Bytes32 model) {
    return db.first(
            "SELECT engine, lowered, since_ms FROM standing WHERE model=?",
            (row, _) ->
                new Standing(Bytes32.fromHex(row.getString(1)), row.getBoolean(2), row.getLong(3)),
            model.hex())
        .orElse(Standing.NEW);
  }

  public synchronized void update(Bytes32 model, UnaryOperator<Standing> change) {
    Standing next = change.apply(standing(model));
    db.update(
        "REPLACE INTO standing VALUES(?,?,?,?)",
        model.hex(),
        next.engine().hex(),
        next.isLowered() ? 1 : 0,
        next.sinceMs());
    standings.put(model, next);
  }

  /** Keeps only a prompt's first failure, and only the latest prompts. */
  public void addFailure(Bytes32 model, Bytes32 prompt, InferenceResponse response) {
    db.update(
        "INSERT INTO failed_prompt VALUES(NULL,?,?,?,?) ON CONFLICT DO NOTHING",
        prompt.hex(),
        response.request().hex(),
        model.hex(),
        response.inputTokens());
    db.update(
        "DELETE FROM failed_prompt WHERE position<=(SELECT max(position) FROM failed_prompt)-?",
        PROMPTS_MAX);
  }

  public void forgetFailures(Bytes32 model) {
    db.update("DELETE FROM failed_prompt WHERE model=?", model.hex());
  }

  /** The length of the longest prompt among the model's recent failures, or zero. */
  public int failedTokens(Bytes32 model) {
    return db.first(
            "SELECT max(tokens) FROM (SELECT tokens FROM failed_prompt WHERE model=?"
                + " ORDER BY position DESC LIMIT ?)",
            (row, _) -> row.getInt(1),
            model.hex(),
            RECENT_FAILURES)
        .orElse(0);
  }

  /** Most providers have none, which saves hashing each prompt. */
  public boolean hasFailures() {
    return db.first("SELECT 1 FROM failed_prompt LIMIT 1", (_, _) -> true).isPresent();
  }

  public boolean hasFailed(Bytes32 prompt) {
    return db.first("SELECT 1 FROM failed_prompt WHERE prompt=?", (_, _) -> true, prompt.hex())
        .isPresent();
  }

  /** Whether this request failed, and no earlier failure had its prompt. */
  public boolean isFirstFailure(Bytes32 request) {
    return db.first("SELECT 1 FROM failed_prompt WHERE request=?", (_, _) -> true, request.hex())
        .isPresent();
  }
}
