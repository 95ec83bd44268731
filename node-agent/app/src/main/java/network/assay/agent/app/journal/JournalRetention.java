package network.assay.agent.app.journal;

import java.util.List;
import java.util.function.Function;
import network.assay.agent.execute.Assignment;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Order;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Prunes the records of closed jobs and old transactions. A job is CLOSED only when no verdict,
 * challenge, appeal or claim can follow, so jobs in any other phase are kept whatever their age.
 */
public final class JournalRetention {
  /** Rows for each transaction, so that running jobs wait only briefly. */
  private static final int BATCH = 200;

  /** A table of its own, so that the previous release can still open the journal. */
  private static final List<String> STEPS =
      List.of(
          "CREATE TABLE job_end(job TEXT PRIMARY KEY REFERENCES job(id) ON DELETE CASCADE, end_s INTEGER NOT NULL) STRICT",
          "CREATE INDEX job_end_time ON job_end(end_s)");

  /** Stake, reserve and appeal transactions stay: their rows keep money from moving twice. */
  private static final String OLD_TRANSACTIONS =
      """
      SELECT turn FROM tx_intent i
      WHERE state='FINAL' AND nonce < (SELECT max(nonce) FROM tx_intent WHERE sender=i.sender)
        AND (SELECT max(signed_at_ms) FROM tx_attempt WHERE turn=i.turn) < ?
        AND (id GLOB 'inference/commit/*' OR id GLOB 'inference/release/*'
          OR substr(id, 1, instr(id, '/') - 1) IN
            ('accept','commit','fail','expire','release','answer','stop','close','claim','voucher','redeem'))
      LIMIT ?
      """;

  private final JdbcStore db;
  private final long retentionS;

  /** The store must already have the tables of the journal and of the transaction sender. */
  public JournalRetention(Store store, long retentionS) {
    this.db = new JdbcStore(store);
    this.retentionS = retentionS;
    store.migrate("agent_retention", STEPS);
  }

  /** Deletes everything that is older than the retention. */
  public void prune(long chainTimeS, long nowMs) {
    inBatches(tx -> markClosedJobs(tx, chainTimeS));
    inBatches(tx -> deleteJobs(tx, chainTimeS - retentionS));
    inBatches(tx -> deleteTransactions(tx, nowMs - retentionS * 1_000));
  }

  private void inBatches(Function<JdbcClient, Integer> batch) {
    int rows = BATCH;
    while (rows == BATCH && !Thread.currentThread().isInterrupted()) {
      rows = db.transaction(batch);
    }
  }

  /**
   * Starts the retention, but not before the order's last attempt can have ended: until then the
   * record keeps the device from signing twice. Also deletes evidence that a crash left behind.
   */
  private static int markClosedJobs(JdbcClient tx, long nowS) {
    List<Assignment> closed =
        tx.sql(
                "SELECT assignment FROM job WHERE phase='CLOSED' AND id NOT IN (SELECT job FROM job_end) LIMIT ?")
            .param(BATCH)
            .query((row, _) -> Assignment.decode(row.getBytes(1)))
            .list();
    for (Assignment assignment : closed) {
      String job = JobIds.text(assignment.jobId());
      Order order = assignment.order();
      long attemptS = order.acceptWindowS() + order.runWindowS() + order.reportWindowS();
      long endS = Math.max(nowS, order.orderDeadline() + order.attemptsMax() * attemptS);
      SqliteJournal.deleteEvidence(tx, job);
      tx.sql("INSERT INTO job_end VALUES(?,?)").params(job, endS).update();
    }
    return closed.size();
  }

  private static int deleteJobs(JdbcClient tx, long beforeS) {
    List<String> jobs =
        tx.sql("SELECT job FROM job_end WHERE end_s<? LIMIT ?")
            .params(beforeS, BATCH)
            .query((row, _) -> row.getString(1))
            .list();
    for (String job : jobs) {
      String batches = "TelemetryBatch/" + job + "/";
      SqliteJournal.deleteEvidence(tx, job);
      tx.sql("DELETE FROM signed WHERE slot IN (?,?,?) OR slot BETWEEN ? AND ?")
          .params("Accept/" + job, "WorkCommit/" + job, "Fail/" + job, batches, batches + "~")
          .update();
      tx.sql("DELETE FROM job WHERE id=?").param(job).update();
    }
    return jobs.size();
  }

  private static int deleteTransactions(JdbcClient tx, long beforeMs) {
    List<Long> turns =
        tx.sql(OLD_TRANSACTIONS).params(beforeMs, BATCH).query((row, _) -> row.getLong(1)).list();
    for (long turn : turns) {
      tx.sql("DELETE FROM tx_attempt WHERE turn=?").param(turn).update();
      tx.sql("DELETE FROM tx_intent WHERE turn=?").param(turn).update();
    }
    return turns.size();
  }
}
