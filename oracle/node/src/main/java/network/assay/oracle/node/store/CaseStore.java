package network.assay.oracle.node.store;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.consensus.Outcome;
import org.jspecify.annotations.Nullable;

/** Stores one row per job: its phase, this node's findings, and why it waits or was dropped. */
public final class CaseStore {
  /** The phases of a job on this node, in order. */
  public enum Phase {
    UNKNOWN,
    EVIDENCE,
    DRAWN,
    OPENED,
    OBSERVED,
    DECIDED,
    REPORTED
  }

  /**
   * The stored state of one job.
   *
   * @param note why the job is waiting, or why it was dropped
   * @param attempt the number of the current verification attempt, from 1
   * @param verdict this node's own verdict
   * @param leaf the Merkle leaf data of that verdict
   * @param seq the sequence number of the committee's decision on the job
   * @param closed whether this node has finished with the job
   */
  public record CaseRow(
      long jobId,
      long epoch,
      Phase phase,
      String note,
      Bytes32 bundleHash,
      int attempt,
      @Nullable PackedVerdict verdict,
      byte @Nullable [] leaf,
      List<String> findings,
      @Nullable Long seq,
      boolean closed) {}

  /** The status text that is stored for a job once the committee has decided it. */
  public static final String DECIDED = "decided";

  private static final String COLUMNS =
      "job_id, epoch, phase, note, bundle_hash, attempt, verdict, leaf, findings, seq, closed";

  /** Upserts a job. If seq is null, last_seq keeps the number of the job's latest decision. */
  private static final String PUT =
      "INSERT INTO job("
          + COLUMNS
          + ", changed_at_s, last_seq, ord) VALUES(?,?,?,?,?,?,?,?,?,?,?,?,?,?) ON CONFLICT(ord) DO UPDATE SET"
          + " epoch=excluded.epoch, phase=excluded.phase, note=excluded.note,"
          + " bundle_hash=excluded.bundle_hash, attempt=excluded.attempt, verdict=excluded.verdict,"
          + " leaf=excluded.leaf, findings=excluded.findings, seq=excluded.seq,"
          + " closed=excluded.closed, changed_at_s=excluded.changed_at_s,"
          + " last_seq=coalesce(excluded.last_seq, job.last_seq)";

  private CaseStore() {}

  public static void put(Connection tx, CaseRow row, long changedAtS) {
    sql(
            tx,
            PUT,
            row.jobId(),
            row.epoch(),
            row.phase().name(),
            row.note(),
            row.bundleHash(),
            row.attempt(),
            row.verdict() == null ? null : row.verdict().pack(),
            row.leaf(),
            String.join("\n", row.findings()),
            row.seq(),
            row.closed(),
            changedAtS,
            row.seq(),
            JobNumbers.of(tx, row.jobId()))
        .update();
  }

  /**
   * Marks jobs as finished because their report is on chain. An UPDATE suffices, because recording
   * the decision created any missing rows.
   */
  public static void reported(Connection tx, List<Long> jobIds, long seq, long changedAtS) {
    sql(
            tx,
            "UPDATE job SET phase='REPORTED', note='the report is on chain', seq=?, closed=1,"
                + " changed_at_s=?"
                + " WHERE ord IN "
                + JobNumbers.ofIds(jobIds),
            seq,
            changedAtS)
        .update();
  }

  /**
   * Marks the jobs of a consensus decision as decided, and creates the rows that are missing.
   *
   * @return this node's own verdict for each job, which is empty if it has none
   */
  public static Map<Long, Optional<PackedVerdict>> decided(
      Connection tx, Outcome outcome, long changedAtS) {
    Map<Long, Optional<PackedVerdict>> own = decideNumbered(tx, outcome, changedAtS);
    if (own.size() < outcome.entries().size()) { // Some jobs have no row number yet.
      outcome.jobIds().forEach(job -> JobNumbers.of(tx, job));
      return decideNumbered(tx, outcome, changedAtS);
    }
    return own;
  }

  private static Map<Long, Optional<PackedVerdict>> decideNumbered(
      Connection tx, Outcome outcome, long changedAtS) {
    String upsert =
        "INSERT INTO job(ord, job_id, epoch, phase, note, bundle_hash, attempt, findings, seq, last_seq, closed, changed_at_s)"
            + " SELECT ord, job_id, ?, 'DECIDED', ?, ?, 1, '', ?, ?, 0, ? FROM job_number WHERE job_id IN "
            + JobNumbers.listed(outcome.jobIds())
            + " ORDER BY ord ON CONFLICT(ord) DO UPDATE SET phase=excluded.phase, note=excluded.note,"
            + " seq=excluded.seq, last_seq=excluded.last_seq, changed_at_s=excluded.changed_at_s"
            + " RETURNING job_id, verdict";
    return sql(
            tx,
            upsert,
            outcome.epoch(),
            DECIDED,
            Bytes32.ZERO,
            outcome.seq(),
            outcome.seq(),
            changedAtS)
        .query((row, _) ->
            Map.entry(
                row.getLong(1), Optional.ofNullable(row.getBytes(2)).map(PackedVerdict::unpack)))
        .list()
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  public static void note(Connection tx, long jobId, String note) {
    sql(tx, "UPDATE job SET note=? WHERE ord=" + JobNumbers.OF_ID, note, jobId).update();
  }

  /**
   * Stores a verdict that this node reached after the committee's decision. Returns false if the
   * row already has a verdict, or the job is not decided.
   */
  public static boolean judgedLate(
      Connection tx, long jobId, PackedVerdict verdict, byte[] leaf, List<String> findings) {
    return sql(
                tx,
                "UPDATE job SET verdict=?, leaf=?, findings=?, late=1"
                    + " WHERE verdict IS NULL AND seq IS NOT NULL AND ord="
                    + JobNumbers.OF_ID,
                verdict.pack(),
                leaf,
                String.join("\n", findings),
                jobId)
            .update()
        == 1;
  }

  public static Optional<CaseRow> get(Connection tx, long jobId) {
    return sql(tx, "SELECT " + COLUMNS + " FROM job WHERE ord=" + JobNumbers.OF_ID, jobId)
        .query((row, _) -> read(row))
        .optional();
  }

  /**
   * The number of jobs decided in a period, and how many of them this node missed.
   *
   * @param missed the jobs that this node verified only after the decision, or never
   */
  public record Judged(long decided, long missed) {
    public long missedBps() {
      return decided == 0 ? 0 : missed * 10_000 / decided;
    }
  }

  /** Counts the decided jobs that were closed since the given chain time. */
  public static Judged judgedSince(Connection tx, long sinceS) {
    return sql(
            tx,
            "SELECT count(*), count(*) - count(CASE WHEN late=0 THEN verdict END) FROM job"
                + " WHERE closed=1 AND changed_at_s>=? AND seq IS NOT NULL",
            sinceS)
        .query((row, _) -> new Judged(row.getLong(1), row.getLong(2)))
        .single();
  }

  public static List<CaseRow> open(Connection tx) {
    return sql(tx, "SELECT " + COLUMNS + " FROM job WHERE closed=0 ORDER BY job_id")
        .query((row, _) -> read(row))
        .list();
  }

  private static CaseRow read(ResultSet row) throws SQLException {
    byte[] verdict = row.getBytes(7);
    String findings = row.getString(9);
    long seq = row.getLong(10);
    return new CaseRow(
        row.getLong(1),
        row.getLong(2),
        Phase.valueOf(row.getString(3)),
        row.getString(4),
        Bytes32.of(row.getBytes(5)),
        row.getInt(6),
        verdict == null ? null : PackedVerdict.unpack(verdict),
        row.getBytes(8),
        findings.isEmpty() ? List.of() : List.of(findings.split("\n", -1)),
        seq == 0 ? null : seq,
        row.getInt(11) == 1);
  }
}
