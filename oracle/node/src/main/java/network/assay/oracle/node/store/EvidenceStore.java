package network.assay.oracle.node.store;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;

/**
 * Stores evidence bundles and the signed messages about them. Every method runs in the caller's
 * transaction. A primary key ensures that at most one bundle per job is acknowledged.
 */
public final class EvidenceStore {
  private static final List<String> PRUNED_TABLES =
      List.of(
          "bundle",
          "opening",
          "certificate",
          "draw_seed",
          "draw_reveal",
          "telemetry",
          "telemetry_nonce",
          "telemetry_conflict");

  public record StoredAck(long epoch, Bytes32 bundleHash, Signature signature) {}

  /** A struct's ABI words and its signature, as sent on the wire. */
  public record StoredStruct(byte[] words, Signature signature) {}

  private EvidenceStore() {}

  public static void putBundle(Connection tx, long jobId, Bytes32 hash, byte[] bytes, long atS) {
    sql(tx, "INSERT INTO bundle VALUES(?,?,?,?) ON CONFLICT DO NOTHING", jobId, hash, bytes, atS)
        .update();
  }

  public static Optional<byte[]> bundle(Connection tx, long jobId, Bytes32 hash) {
    return sql(tx, "SELECT bytes FROM bundle WHERE job_id=? AND hash=?", jobId, hash)
        .query((row, _) -> row.getBytes(1))
        .optional();
  }

  public record BundlePart(byte[] bytes, int total) {}

  /** Reads up to {@code max} bytes of a bundle, starting at offset {@code at}. */
  public static Optional<BundlePart> bundlePart(
      Connection tx, long jobId, Bytes32 hash, int at, int max) {
    return sql(
            tx,
            "SELECT substr(bytes, ?, ?), length(bytes) FROM bundle WHERE job_id=? AND hash=?",
            at + 1,
            max,
            jobId,
            hash)
        .query((row, _) -> new BundlePart(row.getBytes(1), row.getInt(2)))
        .optional();
  }

  /** Stores an acknowledgement. Throws if the job already has one. */
  public static void putAck(Connection tx, long jobId, StoredAck ack) {
    sql(
            tx,
            "INSERT INTO ack VALUES(?,?,?,?)",
            jobId,
            ack.epoch(),
            ack.bundleHash(),
            ack.signature())
        .update();
  }

  public static Optional<StoredAck> ack(Connection tx, long jobId) {
    return sql(tx, "SELECT epoch, bundle_hash, signature FROM ack WHERE job_id=?", jobId)
        .query((row, _) ->
            new StoredAck(
                row.getLong(1), Bytes32.of(row.getBytes(2)), Signature.of(row.getBytes(3))))
        .optional();
  }

  /**
   * Stores {@code fresh} as the sample seed, unless the bundle already has a seed, whose hash this
   * node may have published. Returns the stored seed.
   */
  public static Bytes32 seed(Connection tx, long jobId, Bytes32 bundleHash, Bytes32 fresh) {
    sql(tx, "INSERT INTO draw_seed VALUES(?,?,?) ON CONFLICT DO NOTHING", jobId, bundleHash, fresh)
        .update();
    return seed(tx, jobId, bundleHash).orElseThrow();
  }

  public static Optional<Bytes32> seed(Connection tx, long jobId, Bytes32 bundleHash) {
    return sql(tx, "SELECT seed FROM draw_seed WHERE job_id=? AND bundle_hash=?", jobId, bundleHash)
        .query((row, _) -> Bytes32.of(row.getBytes(1)))
        .optional();
  }

  public static void putCertificate(Connection tx, long jobId, Bytes32 bundleHash, byte[] message) {
    sql(
            tx,
            "INSERT INTO certificate VALUES(?,?,?) ON CONFLICT DO NOTHING",
            jobId,
            bundleHash,
            message)
        .update();
  }

  public static Optional<byte[]> certificate(Connection tx, long jobId) {
    return sql(tx, "SELECT message FROM certificate WHERE job_id=?", jobId)
        .query((row, _) -> row.getBytes(1))
        .optional();
  }

  /**
   * Stores an oracle's revealed seed. Returns false if the job already has one from that oracle.
   */
  public static boolean putReveal(Connection tx, long jobId, Address oracle, StoredStruct reveal) {
    return sql(
                tx,
                "INSERT INTO draw_reveal(job_id, oracle, words, signature) VALUES(?,?,?,?) ON CONFLICT DO NOTHING",
                jobId,
                oracle,
                reveal.words(),
                reveal.signature())
            .update()
        == 1;
  }

  public static List<StoredStruct> reveals(Connection tx, long jobId) {
    return sql(tx, "SELECT words, signature FROM draw_reveal WHERE job_id=? ORDER BY oracle", jobId)
        .query((row, _) -> struct(row))
        .list();
  }

  public static Optional<StoredStruct> reveal(Connection tx, long jobId, Address oracle) {
    return sql(
            tx,
            "SELECT words, signature FROM draw_reveal WHERE job_id=? AND oracle=?",
            jobId,
            oracle)
        .query((row, _) -> struct(row))
        .optional();
  }

  /** Stores a device's sampled values and proofs. Returns false if they were already stored. */
  public static boolean putOpening(Connection tx, long jobId, Bytes32 hash, byte[] message) {
    return sql(tx, "INSERT INTO opening VALUES(?,?,?) ON CONFLICT DO NOTHING", jobId, hash, message)
            .update()
        == 1;
  }

  public static List<byte[]> openings(Connection tx, long jobId) {
    return sql(tx, "SELECT message FROM opening WHERE job_id=? ORDER BY hash", jobId)
        .query((row, _) -> row.getBytes(1))
        .list();
  }

  public static void putNonce(
      Connection tx, long jobId, Address device, StoredStruct nonce, long atS) {
    sql(
            tx,
            "INSERT INTO telemetry_nonce VALUES(?,?,?,?,?)",
            jobId,
            device,
            nonce.words(),
            nonce.signature(),
            atS)
        .update();
  }

  public static Optional<StoredStruct> nonce(Connection tx, long jobId, Address device) {
    return sql(
            tx,
            "SELECT words, signature FROM telemetry_nonce WHERE job_id=? AND device=?",
            jobId,
            device)
        .query((row, _) -> struct(row))
        .optional();
  }

  /** Stores a telemetry batch, unless the job already has a batch with this sequence number. */
  public static void putBatch(
      Connection tx, long jobId, long seq, Bytes32 digest, StoredStruct batch, long atS) {
    sql(
            tx,
            "INSERT INTO telemetry VALUES(?,?,?,?,?,?) ON CONFLICT DO NOTHING",
            jobId,
            seq,
            digest,
            batch.words(),
            batch.signature(),
            atS)
        .update();
  }

  /** Returns the batch stored for (job, seq) if its digest differs from the given one. */
  public static Optional<StoredStruct> otherBatch(
      Connection tx, long jobId, long seq, Bytes32 digest) {
    return sql(
            tx,
            "SELECT words, signature FROM telemetry WHERE job_id=? AND seq=? AND digest<>?",
            jobId,
            seq,
            digest)
        .query((row, _) -> struct(row))
        .optional();
  }

  /** Stores proof of two conflicting telemetry batches. Returns false if the job has such proof. */
  public static boolean putConflict(Connection tx, long jobId, byte[] message) {
    return sql(
                tx,
                "INSERT INTO telemetry_conflict VALUES(?,?) ON CONFLICT DO NOTHING",
                jobId,
                message)
            .update()
        == 1;
  }

  public static Optional<byte[]> conflict(Connection tx, long jobId) {
    return sql(tx, "SELECT message FROM telemetry_conflict WHERE job_id=?", jobId)
        .query((row, _) -> row.getBytes(1))
        .optional();
  }

  /**
   * Deletes telemetry older than {@code beforeS} for jobs that have no bundle. A job that has newer
   * batches keeps those and its nonce.
   */
  public static int forgetStrayTelemetry(Connection tx, long beforeS, int jobsMax) {
    List<Long> jobs =
        sql(
                tx,
                "SELECT job_id FROM (SELECT job_id FROM telemetry WHERE stored_at_s<?"
                    + " UNION SELECT job_id FROM telemetry_nonce WHERE stored_at_s<?) AS old"
                    + " WHERE NOT EXISTS(SELECT 1 FROM bundle b WHERE b.job_id=old.job_id) LIMIT ?",
                beforeS,
                beforeS,
                jobsMax)
            .query((row, _) -> row.getLong(1))
            .list();
    for (long job : jobs) {
      sql(tx, "DELETE FROM telemetry WHERE job_id=? AND stored_at_s<?", job, beforeS).update();
      sql(
              tx,
              "DELETE FROM telemetry_nonce WHERE job_id=?"
                  + " AND NOT EXISTS(SELECT 1 FROM telemetry WHERE job_id=?)",
              job,
              job)
          .update();
    }
    return jobs.size();
  }

  /**
   * Deletes the evidence of the oldest jobs that finished in the given period. A job's row and its
   * acknowledgement stay, so the node never signs for that job again.
   *
   * @return the time at which each of these jobs finished, oldest first
   */
  public static List<Long> forgetClosed(Connection tx, long fromS, long beforeS, int jobsMax) {
    record Closed(long jobId, long atS) {}
    String query =
        "SELECT job_id, changed_at_s FROM job WHERE closed=1 AND changed_at_s>=? AND changed_at_s<?"
            + " AND (EXISTS(SELECT 1 FROM bundle b WHERE b.job_id=job.job_id)"
            + " OR EXISTS(SELECT 1 FROM draw_seed d WHERE d.job_id=job.job_id))"
            + " ORDER BY changed_at_s LIMIT ?";
    List<Closed> jobs =
        sql(tx, query, fromS, beforeS, jobsMax)
            .query((row, _) -> new Closed(row.getLong(1), row.getLong(2)))
            .list();
    String ids = JobNumbers.listed(jobs.stream().map(Closed::jobId).toList());
    for (String table : PRUNED_TABLES) {
      sql(tx, "DELETE FROM " + table + " WHERE job_id IN " + ids).update();
    }
    return jobs.stream().map(Closed::atS).toList();
  }

  /** Deletes the stored peer observations of old decisions. Returns the number of decisions. */
  public static int forgetSeen(Connection tx, long beforeS, int heightsMax) {
    String oldest = "(SELECT epoch, seq FROM seen ORDER BY epoch, seq LIMIT ?)";
    return sql(
            tx, "DELETE FROM seen WHERE at_s<? AND (epoch, seq) IN " + oldest, beforeS, heightsMax)
        .update();
  }

  private static StoredStruct struct(ResultSet row) throws SQLException {
    return new StoredStruct(row.getBytes(1), Signature.of(row.getBytes(2)));
  }
}
