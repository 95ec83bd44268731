package network.assay.oracle.node.chain;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.AssayEvents;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.JobCard;
import network.assay.oracle.node.store.JobNumbers;
import network.assay.oracle.verify.replica.SeatOnChain;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Stores raw chain events, and derives job state from them on each read. A chain reorganisation
 * therefore only needs to delete the reverted events.
 */
final class ChainTable {
  static final String COMPONENT = "oracle-chain";

  static final List<String> STEPS =
      List.of(
          """
          CREATE TABLE chain_event(
            block INTEGER NOT NULL, log_index INTEGER NOT NULL, at_s INTEGER NOT NULL, kind TEXT NOT NULL,
            key_a INTEGER NOT NULL, key_b INTEGER NOT NULL, address TEXT NOT NULL, topics TEXT NOT NULL, data TEXT NOT NULL,
            PRIMARY KEY(block, log_index)
          ) STRICT\
          """,
          "CREATE INDEX chain_event_key ON chain_event(kind, key_a, key_b)",
          "CREATE TABLE chain_committee(epoch INTEGER PRIMARY KEY, block INTEGER NOT NULL, blob BLOB NOT NULL) STRICT",
          "CREATE TABLE chain_head(one INTEGER PRIMARY KEY CHECK(one = 1), block INTEGER NOT NULL, at_s INTEGER NOT NULL) STRICT",
          "ALTER TABLE chain_event ADD COLUMN tx TEXT NOT NULL DEFAULT ''",
          "ALTER TABLE chain_committee ADD COLUMN at_s INTEGER NOT NULL DEFAULT 0",
          // This migration keys a job's events by a local sequence number instead of the job id.
          JobNumbers.TABLE,
          "INSERT INTO job_number(job_id) SELECT key_a FROM chain_event WHERE kind='JOB'"
              + " GROUP BY key_a ORDER BY min(block) ON CONFLICT DO NOTHING",
          "UPDATE chain_event SET key_a=(SELECT ord FROM job_number WHERE job_id=key_a) WHERE kind='JOB'");

  static final String OF_JOB = ofJobs("=" + JobNumbers.OF_ID);
  private static final String OF_KIND =
      "SELECT block, log_index, at_s, address, topics, data FROM chain_event WHERE kind=?";
  private static final String JOB = "JOB";
  private static final String REPORT = "REPORT";
  private static final String REMOVED = "REMOVED";
  private static final String CHALLENGE = "CHALLENGE";

  record Accepted(long block, long epoch, long seq) {}

  /**
   * A committee and the start of its epoch.
   *
   * @param atS the start in chain time, or 0 if it was not stored
   */
  record Seated(Committee committee, long atS) {}

  private final AssayEvents events;
  private final long closeWindowS;
  private final long liabilityWindowS;

  /**
   * Creates the table's accessor. {@code closeWindowS} is how long after the end of a metered job
   * (one that is paid by usage) a verdict is still accepted.
   */
  ChainTable(AssayEvents events, long closeWindowS, long liabilityWindowS) {
    this.liabilityWindowS = liabilityWindowS;
    this.events = events;
    this.closeWindowS = closeWindowS;
  }

  /** Stores job, report, key removal and challenge events, and ignores all others. */
  void put(Connection tx, ChainLog log, AssayEvent event, long atS) {
    switch (event) {
      case AssayEvent.OfJob job -> put(tx, log, atS, JOB, JobNumbers.of(tx, job.jobId()), 0);
      case AssayEvent.ReportAccepted report ->
          put(tx, log, atS, REPORT, report.epoch(), report.seq());
      case AssayEvent.KeyRemoved removed -> put(tx, log, atS, REMOVED, 0, 0);
      case AssayEvent.VerdictChallenged made ->
          put(tx, log, atS, CHALLENGE, made.jobId(), made.voteUntil());
      default -> {}
    }
  }

  private static void put(
      Connection tx, ChainLog log, long atS, String kind, long keyA, long keyB) {
    String insert =
        "INSERT INTO chain_event VALUES(?,?,?,?,?,?,?,?,?,?) ON CONFLICT(block, log_index) DO UPDATE SET"
            + " at_s=excluded.at_s, kind=excluded.kind, key_a=excluded.key_a, key_b=excluded.key_b,"
            + " address=excluded.address, topics=excluded.topics, data=excluded.data, tx=excluded.tx";
    sql(tx, insert, log.blockNumber(), log.logIndex(), atS, kind, keyA, keyB)
        .params(log.address(), String.join(" ", log.topics()), log.data(), log.transactionHash())
        .update();
  }

  Optional<JobOnChain> job(Connection tx, long jobId) {
    return fold(tx, jobId).job();
  }

  SeatOnChain seat(Connection tx, long jobId) {
    return fold(tx, jobId).seat();
  }

  /**
   * Returns each job's record (JobCard), which calls to the market contract take as an argument.
   * Jobs whose funding event was not seen are omitted.
   */
  Map<Long, JobCard> cards(Connection tx, List<Long> jobIds) {
    Map<Long, JobCard> cards = new HashMap<>();
    folds(sql(tx, ofJobs(" IN " + JobNumbers.ofIds(jobIds))))
        .forEach((job, fold) -> fold.card().ifPresent(card -> cards.put(job, card)));
    return cards;
  }

  private JobFold fold(Connection tx, long jobId) {
    return folds(sql(tx, OF_JOB, jobId))
        .getOrDefault(jobId, new JobFold(jobId, closeWindowS, liabilityWindowS));
  }

  private Map<Long, JobFold> folds(JdbcClient.StatementSpec query) {
    Map<Long, JobFold> folds = new HashMap<>();
    query.query(row -> {
      if (event(row) instanceof AssayEvent.OfJob event) {
        folds
            .computeIfAbsent(event.jobId(), job -> new JobFold(job, closeWindowS, liabilityWindowS))
            .take(event, row.getLong(1), row.getLong(3));
      }
    });
    return folds;
  }

  /**
   * Builds the query for the events of the jobs that match the SQL condition {@code numbers}. It
   * sorts by job number first, so that the database does not scan all blocks.
   */
  private static String ofJobs(String numbers) {
    return "SELECT block, log_index, at_s, address, topics, data, tx FROM chain_event WHERE kind='JOB' AND key_a"
        + numbers
        + " ORDER BY key_a, block, log_index";
  }

  Set<Address> removedKeys(Connection tx) {
    return Set.copyOf(
        sql(tx, OF_KIND, REMOVED)
            .query((row, _) -> ((AssayEvent.KeyRemoved) event(row)).key())
            .list());
  }

  /** Returns the verdict disputes that are still open for voting at {@code nowS}, oldest first. */
  List<AssayEvent.VerdictChallenged> challenges(Connection tx, long nowS) {
    return sql(tx, OF_KIND + " AND key_b>=? ORDER BY block, log_index", CHALLENGE, nowS)
        .query((row, _) -> (AssayEvent.VerdictChallenged) event(row))
        .list();
  }

  List<ChainRecord.Said> said(Connection tx, long jobId) {
    return sql(tx, OF_JOB, jobId)
        .query((row, _) -> new ChainRecord.Said(event(row), place(row)))
        .list();
  }

  static Optional<ChainRecord.Place> placeOf(Connection tx, long epoch, long seq) {
    String query = "SELECT block, at_s, tx FROM chain_event WHERE kind=? AND key_a=? AND key_b=?";
    return sql(tx, query, REPORT, epoch, seq).query((row, _) -> place(row)).list().stream()
        .findFirst();
  }

  private static ChainRecord.Place place(ResultSet row) throws SQLException {
    return new ChainRecord.Place(row.getLong("block"), row.getLong("at_s"), row.getString("tx"));
  }

  private AssayEvent event(ResultSet row) throws SQLException {
    List<String> topics = List.of(row.getString(5).split(" ", -1));
    ChainLog log =
        new ChainLog(
            row.getString(4), topics, row.getString(6), "", row.getLong(1), "", 0, row.getInt(2));
    return events.decode(log).orElseThrow();
  }

  /**
   * Returns the reports accepted after the given block, in chain order. The query appends {@code
   * ''} to {@code kind} so that the database uses the index on blocks, not the one on kinds.
   */
  static List<Accepted> reportsAfter(Connection tx, long block) {
    String query =
        "SELECT block, key_a, key_b FROM chain_event WHERE kind||''=? AND block>? ORDER BY block, log_index";
    return sql(tx, query, REPORT, block)
        .query((row, _) -> new Accepted(row.getLong(1), row.getLong(2), row.getLong(3)))
        .list();
  }

  static boolean reported(Connection tx, long epoch, long seq) {
    return placeOf(tx, epoch, seq).isPresent();
  }

  static void putCommittee(Connection tx, long block, Seated seated) {
    String insert =
        "INSERT INTO chain_committee VALUES(?,?,?,?) ON CONFLICT(epoch) DO UPDATE SET"
            + " block=excluded.block, blob=excluded.blob, at_s=excluded.at_s";
    Committee committee = seated.committee();
    sql(tx, insert, committee.epoch(), block, committee.blob(), seated.atS()).update();
  }

  static List<Seated> committees(Connection tx) {
    return sql(tx, "SELECT epoch, blob, at_s FROM chain_committee ORDER BY epoch")
        .query((row, _) ->
            new Seated(Committee.fromBlob(row.getLong(1), row.getBytes(2)), row.getLong(3)))
        .list();
  }

  static void putHead(Connection tx, Chain.Head head) {
    String insert =
        "INSERT INTO chain_head VALUES(1,?,?)"
            + " ON CONFLICT(one) DO UPDATE SET block=excluded.block, at_s=excluded.at_s";
    sql(tx, insert, head.block(), head.timestampS()).update();
  }

  static Optional<Chain.Head> head(Connection tx) {
    return sql(tx, "SELECT block, at_s FROM chain_head")
        .query((row, _) -> new Chain.Head(row.getLong(1), row.getLong(2)))
        .optional();
  }

  static void forgetHead(Connection tx) {
    sql(tx, "DELETE FROM chain_head").update();
  }

  static void rollback(Connection tx, long toBlock) {
    sql(tx, "DELETE FROM chain_event WHERE block>?", toBlock).update();
    sql(tx, "DELETE FROM chain_committee WHERE block>?", toBlock).update();
  }
}
