package network.assay.oracle.node.store;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.oracle.report.Durable;
import network.assay.oracle.report.DurableCodec;
import network.assay.oracle.report.Effect;
import network.assay.oracle.report.Statement;

/**
 * Stores this node's observations, votes and decisions for each epoch, before they are sent. Every
 * method runs in the caller's transaction.
 */
public final class CommitteeStore {
  private static final String VOTE = "VOTE";
  private static final String SELECT = "SELECT epoch, seq, message, reported FROM decision ";

  /** An encoded consensus decision, and whether its report is final on chain. */
  public record StoredDecision(long epoch, long seq, byte[] message, boolean reported) {}

  private CommitteeStore() {}

  /** Stores a record that must survive a restart. Use {@link #decided} for a decision. */
  public static void append(Connection tx, long epoch, Durable record) {
    record Key(long seq, String kind) {}
    Key key =
        switch (record) {
          case Durable.Observed o -> new Key(o.jobId(), "OBSERVED");
          case Durable.Voted v -> new Key(seq(v), VOTE);
          case Durable.Locked l -> new Key(l.certificate().outcome().seq(), VOTE);
          case Durable.Abstains a -> new Key(0, "ABSTAINS");
          case Durable.Decided d -> throw new IllegalArgumentException("a decision is no record");
        };
    sql(
            tx,
            "INSERT INTO committee_record(epoch, seq, kind, bytes) VALUES(?,?,?,?)",
            epoch,
            key.seq(),
            key.kind(),
            DurableCodec.encode(record))
        .update();
  }

  /** Stores a decision, and deletes the votes and observations that it makes obsolete. */
  public static void decided(Connection tx, Outcome outcome, byte[] message) {
    sql(
            tx,
            "INSERT INTO decision VALUES(?,?,?,0) ON CONFLICT DO NOTHING",
            outcome.epoch(),
            outcome.seq(),
            message)
        .update();
    // The decision is final, so the votes up to its sequence number are not needed any more.
    sql(
            tx, // 'VOTE' must be a literal, not a parameter, or the partial index is not used.
            "DELETE FROM committee_record WHERE epoch=? AND kind='VOTE' AND seq<=?",
            outcome.epoch(),
            outcome.seq())
        .update();
    // Also delete this node's observations, except for jobs that only got an interim verdict.
    forgetObservations(
        tx,
        outcome.epoch(),
        outcome.entries().stream()
            .map(Outcome.Entry::verdict)
            .filter(verdict -> verdict.code() != VerdictCode.CHECKPOINT)
            .map(PackedVerdict::jobId)
            .toList());
  }

  /** Deletes this node's stored observations (its own verdicts) for the given jobs. */
  public static void forgetObservations(Connection tx, long epoch, List<Long> jobIds) {
    sql(
            tx,
            "DELETE FROM committee_record WHERE epoch=? AND kind='OBSERVED' AND seq IN "
                + JobNumbers.listed(jobIds),
            epoch)
        .update();
  }

  private static long seq(Durable.Voted voted) {
    List<?> fields = List.of(voted.vote().body().values());
    return (long) fields.get(1);
  }

  /** Returns the epoch's stored consensus state, such as votes, in the order of writing. */
  public static List<Durable> records(Connection tx, long epoch) {
    return sql(tx, "SELECT bytes FROM committee_record WHERE epoch=? ORDER BY ord", epoch)
        .query((row, _) -> DurableCodec.decode(row.getBytes(1)))
        .list();
  }

  /**
   * Records the one report digest that this node may sign for a sequence number. If a digest is
   * already recorded, it is kept. Returns the recorded digest.
   */
  public static Bytes32 claim(Connection tx, long epoch, long seq, Bytes32 digest) {
    sql(tx, "INSERT INTO report_claim VALUES(?,?,?) ON CONFLICT DO NOTHING", epoch, seq, digest)
        .update();
    return sql(tx, "SELECT digest FROM report_claim WHERE epoch=? AND seq=?", epoch, seq)
        .query((row, _) -> Bytes32.of(row.getBytes(1)))
        .single();
  }

  public static Optional<StoredDecision> decision(Connection tx, long epoch, long seq) {
    return sql(tx, "SELECT message, reported FROM decision WHERE epoch=? AND seq=?", epoch, seq)
        .query((row, _) -> new StoredDecision(epoch, seq, row.getBytes(1), row.getInt(2) == 1))
        .optional();
  }

  /** Stores the peers' observations of the jobs in one decision, for later inspection. */
  public static void putSeen(Connection tx, long epoch, long seq, long atS, byte[] observations) {
    if (observations.length > 0) {
      sql(
              tx,
              "INSERT INTO seen VALUES(?,?,?,?) ON CONFLICT DO NOTHING",
              epoch,
              seq,
              atS,
              observations)
          .update();
    }
  }

  /** Returns the peers' observations for a decision, or empty if there are none or they expired. */
  public static Optional<byte[]> seen(Connection tx, long epoch, long seq) {
    return sql(tx, "SELECT bytes FROM seen WHERE epoch=? AND seq=?", epoch, seq)
        .query((row, _) -> row.getBytes(1))
        .optional();
  }

  /** Returns the decisions before the given epoch and sequence number, newest first. */
  public static List<StoredDecision> decisionsBelow(
      Connection tx, long epoch, long seq, int countMax) {
    return decisions(
        tx, "epoch<? OR (epoch=? AND seq<?) ORDER BY epoch DESC, seq DESC", epoch, seq, countMax);
  }

  /** Returns the decisions after the given epoch and sequence number, oldest first. */
  public static List<StoredDecision> decisionsAbove(
      Connection tx, long epoch, long seq, int countMax) {
    return decisions(
        tx, "epoch>? OR (epoch=? AND seq>?) ORDER BY epoch, seq", epoch, seq, countMax);
  }

  private static List<StoredDecision> decisions(
      Connection tx, String which, long epoch, long seq, int countMax) {
    return sql(tx, SELECT + "WHERE " + which + " LIMIT ?", epoch, epoch, seq, countMax)
        .query((row, _) -> read(row))
        .list();
  }

  private static StoredDecision read(ResultSet row) throws SQLException {
    return new StoredDecision(row.getLong(1), row.getLong(2), row.getBytes(3), row.getInt(4) == 1);
  }

  /**
   * A summary of the reports that this node signed, with the newest report's epoch and height.
   *
   * @param claims the number of reports that this node signed
   */
  public record SignOnceState(long claims, long epoch, long height, long contradictions) {}

  /**
   * Summarises this node's signed reports and counts the conflicting signatures seen from its own
   * key. Such a conflict suggests that another process uses the key.
   */
  public static SignOnceState signOnce(Connection tx, Address self) {
    record Newest(long epoch, long seq) {}
    Newest newest =
        sql(tx, "SELECT epoch, seq FROM report_claim ORDER BY epoch DESC, seq DESC LIMIT 1")
            .query((row, _) -> new Newest(row.getLong(1), row.getLong(2)))
            .optional()
            .orElse(new Newest(0, 0));
    long claims =
        sql(tx, "SELECT count(*) FROM report_claim")
            .query((row, _) -> row.getLong(1))
            .optional()
            .orElse(0L);
    long contradictions =
        sql(tx, "SELECT count(*) FROM equivocation WHERE signer=?", self)
            .query((row, _) -> row.getLong(1))
            .optional()
            .orElse(0L);
    return new SignOnceState(claims, newest.epoch(), newest.seq(), contradictions);
  }

  public static void markReported(Connection tx, long epoch, long seq) {
    sql(tx, "UPDATE decision SET reported=1 WHERE epoch=? AND seq=?", epoch, seq).update();
  }

  public record Height(long epoch, long seq) {}

  /** Returns the epoch and number of each decision whose report is not known to be on chain. */
  public static List<Height> unreported(Connection tx) {
    return sql(tx, "SELECT epoch, seq FROM decision WHERE reported=0 ORDER BY epoch, seq")
        .query((row, _) -> new Height(row.getLong(1), row.getLong(2)))
        .list();
  }

  /** Returns the last N decisions (N = {@code newest}) and all unreported ones, oldest first. */
  public static List<StoredDecision> toGoOnWith(Connection tx, long epoch, int newest) {
    return sql(
            tx,
            SELECT
                + "WHERE epoch=? AND seq IN (SELECT seq FROM decision WHERE reported=0 AND epoch=?"
                + " UNION SELECT seq FROM"
                + " (SELECT seq FROM decision WHERE epoch=? ORDER BY seq DESC LIMIT ?) AS newest)"
                + " ORDER BY seq",
            epoch,
            epoch,
            epoch,
            newest)
        .query((row, _) -> read(row))
        .list();
  }

  /** Returns the epoch's last decision that includes the job, or empty if there is none. */
  public static Optional<StoredDecision> lastOf(Connection tx, long epoch, long jobId) {
    return sql(
            tx,
            SELECT
                + "WHERE epoch=? AND seq=(SELECT last_seq FROM job WHERE ord="
                + JobNumbers.OF_ID
                + " AND epoch=?)",
            epoch,
            jobId,
            epoch)
        .query((row, _) -> read(row))
        .optional();
  }

  /** Permanently stores the proof that a member signed two contradictory messages. */
  public static void putEquivocation(
      Connection tx, Address signer, Effect.Evidence evidence, long atS) {
    Statement first = evidence.first();
    Statement second = evidence.second();
    sql(
            tx,
            "INSERT INTO equivocation(signer, kind, first_words, first_signature, second_words, second_signature, seen_at_s,"
                + " first_shown, second_shown) VALUES(?,?,?,?,?,?,?,?,?)",
            signer,
            evidence.kind(),
            first.body().words(),
            first.signature(),
            second.body().words(),
            second.signature(),
            atS,
            first.shown(),
            second.shown())
        .update();
  }
}
