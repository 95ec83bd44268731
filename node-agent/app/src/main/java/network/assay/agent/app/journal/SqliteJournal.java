package network.assay.agent.app.journal;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.agent.execute.Assignment;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Phase;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.TelemetryBatch;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * The journal in SQLite: every method that writes is one transaction, committed with a full sync.
 */
public final class SqliteJournal implements Journal {
  private static final List<String> STEPS =
      List.of(
          "CREATE TABLE job(id TEXT PRIMARY KEY, turn INTEGER NOT NULL UNIQUE, assignment BLOB NOT NULL, phase TEXT NOT NULL,"
              + " note TEXT NOT NULL) STRICT",
          "CREATE INDEX job_open ON job(turn) WHERE phase <> 'CLOSED'",
          "CREATE TABLE signed(slot TEXT PRIMARY KEY, digest TEXT NOT NULL) STRICT",
          "CREATE TABLE artifact(job TEXT NOT NULL REFERENCES job(id), name TEXT NOT NULL, bytes BLOB NOT NULL,"
              + " PRIMARY KEY(job, name)) STRICT",
          "CREATE TABLE unit(job TEXT NOT NULL REFERENCES job(id), unit INTEGER NOT NULL, rows BLOB NOT NULL, result BLOB NOT NULL,"
              + " PRIMARY KEY(job, unit)) STRICT",
          "CREATE TABLE batch(job TEXT NOT NULL REFERENCES job(id), seq INTEGER NOT NULL, words BLOB NOT NULL, samples BLOB NOT NULL,"
              + " PRIMARY KEY(job, seq)) STRICT",
          "CREATE TABLE promise(job TEXT PRIMARY KEY, assignment BLOB NOT NULL, input BLOB NOT NULL) STRICT");

  private static final RowMapper<byte[]> BYTES = (row, _) -> row.getBytes(1);
  private static final String ARTIFACT = "SELECT bytes FROM artifact WHERE job=? AND name=?";
  private static final String DROP_PROMISE = "DELETE FROM promise WHERE job=?";

  private final JdbcStore db;
  private final Consumer<String> onClosed;

  /**
   * Opens the journal and creates any missing tables.
   *
   * @param onClosed receives the reason or outcome of each job that closes
   */
  public SqliteJournal(SqliteStore store, Consumer<String> onClosed) {
    this.db = new JdbcStore(store);
    this.onClosed = onClosed;
    store.migrate("agent_journal", STEPS);
  }

  @Override
  public void reserve(String slot, Bytes32 digest) {
    String known =
        db.transaction(tx -> {
          tx.sql("INSERT INTO signed VALUES(?,?) ON CONFLICT DO NOTHING")
              .params(slot, digest.hex())
              .update();
          return tx.sql("SELECT digest FROM signed WHERE slot=?")
              .param(slot)
              .query(String.class)
              .single();
        });
    if (!known.equals(digest.hex())) {
      throw new AlreadySignedException(slot, digest, Bytes32.fromHex(known));
    }
  }

  @Override
  public void open(Assignment assignment) {
    db.transaction(tx -> open(tx, assignment));
  }

  private static int open(JdbcClient tx, Assignment assignment) {
    return tx.sql(
            "INSERT INTO job SELECT ?, coalesce(max(turn),0)+1, ?, ?, '' FROM job WHERE true ON CONFLICT DO NOTHING")
        .params(JobIds.text(assignment.jobId()), assignment.encode(), Phase.ASSIGNED.name())
        .update();
  }

  @Override
  public void promise(Promise promise) {
    db.update(
        "INSERT INTO promise VALUES(?,?,?) ON CONFLICT DO NOTHING",
        JobIds.text(promise.assignment().jobId()),
        promise.assignment().encode(),
        promise.input());
  }

  @Override
  public List<Promise> promises() {
    return db.list(
        "SELECT assignment, input FROM promise ORDER BY job",
        (row, _) -> new Promise(Assignment.decode(row.getBytes(1)), row.getBytes(2)));
  }

  @Override
  public void openPromised(Promise promise) {
    String job = JobIds.text(promise.assignment().jobId());
    db.transaction(tx -> {
      open(tx, promise.assignment());
      insertArtifact(tx, job, Artifact.INPUT, promise.input());
      return tx.sql(DROP_PROMISE).param(job).update();
    });
  }

  @Override
  public void dropPromise(long jobId) {
    db.update(DROP_PROMISE, JobIds.text(jobId));
  }

  @Override
  public void phase(long jobId, Phase phase, String note) {
    String job = JobIds.text(jobId);
    if (db.update("UPDATE job SET phase=?, note=? WHERE id=?", phase.name(), note, job) != 1) {
      throw new StoreException("Job " + job + " is not in the journal.");
    }
    if (phase == Phase.CLOSED) {
      onClosed.accept(note);
    }
  }

  @Override
  public Optional<Entry> find(long jobId) {
    return entries("WHERE id=?", JobIds.text(jobId)).stream().findFirst();
  }

  @Override
  public List<Entry> recent(int limit) {
    return entries("ORDER BY turn DESC LIMIT ?", limit);
  }

  @Override
  public List<Entry> unfinished() {
    return entries("WHERE phase <> 'CLOSED' ORDER BY turn");
  }

  private List<Entry> entries(String condition, Object... values) {
    return db.list(
        "SELECT assignment, phase, note FROM job " + condition,
        (row, _) ->
            new Entry(
                Assignment.decode(row.getBytes(1)),
                Phase.valueOf(row.getString(2)),
                row.getString(3)),
        values);
  }

  @Override
  public Optional<byte[]> artifact(long jobId, Artifact artifact) {
    return db.first(ARTIFACT, BYTES, JobIds.text(jobId), artifact.name());
  }

  @Override
  public byte[] putOnce(long jobId, Artifact artifact, byte[] bytes) {
    String job = JobIds.text(jobId);
    return db.transaction(tx -> {
      insertArtifact(tx, job, artifact, bytes);
      return tx.sql(ARTIFACT).params(job, artifact.name()).query(BYTES).single();
    });
  }

  @Override
  public void putVoucher(long jobId, byte[] voucher) {
    db.transaction(tx ->
        tx.sql("INSERT OR REPLACE INTO artifact VALUES(?,?,?)")
            .params(JobIds.text(jobId), Artifact.VOUCHER.name(), voucher)
            .update());
  }

  private static void insertArtifact(JdbcClient tx, String job, Artifact artifact, byte[] bytes) {
    tx.sql("INSERT INTO artifact VALUES(?,?,?) ON CONFLICT DO NOTHING")
        .params(job, artifact.name(), bytes)
        .update();
  }

  @Override
  public int unitCount(long jobId) {
    return db.transaction(tx -> unitCount(tx, JobIds.text(jobId)));
  }

  private static int unitCount(JdbcClient tx, String job) {
    return tx.sql("SELECT count(*) FROM unit WHERE job=?").param(job).query(Integer.class).single();
  }

  @Override
  public void putUnit(long jobId, int unit, byte[] rows, byte[] result) {
    String job = JobIds.text(jobId);
    db.transaction(tx -> {
      int next = unitCount(tx, job);
      if (next != unit) {
        throw new StoreException("Job %s needs unit %d next, not %d.".formatted(job, next, unit));
      }
      return tx.sql("INSERT INTO unit VALUES(?,?,?,?)").params(job, unit, rows, result).update();
    });
  }

  @Override
  public StoredUnit unit(long jobId, int unit) {
    String job = JobIds.text(jobId);
    return db.first(
            "SELECT rows, result FROM unit WHERE job=? AND unit=?",
            (row, _) -> new StoredUnit(row.getBytes(1), row.getBytes(2)),
            job,
            unit)
        .orElseThrow(() -> new StoreException("Job %s has no unit %d.".formatted(job, unit)));
  }

  @Override
  public void putBatch(TelemetryBatch batch, byte[] samples) {
    String job = JobIds.text(batch.jobId());
    db.update("INSERT INTO batch VALUES(?,?,?,?)", job, batch.seq(), batch.words(), samples);
  }

  @Override
  public List<StoredBatch> batches(long jobId) {
    return db.list(
        "SELECT words, samples FROM batch WHERE job=? ORDER BY seq",
        (row, _) -> new StoredBatch(TelemetryBatch.fromWords(row.getBytes(1)), row.getBytes(2)),
        JobIds.text(jobId));
  }

  @Override
  public void forget(long jobId) {
    db.transaction(tx -> deleteEvidence(tx, JobIds.text(jobId)));
  }

  static int deleteEvidence(JdbcClient tx, String job) {
    tx.sql("DELETE FROM artifact WHERE job=?").param(job).update();
    tx.sql("DELETE FROM unit WHERE job=?").param(job).update();
    return tx.sql("DELETE FROM batch WHERE job=?").param(job).update();
  }
}
