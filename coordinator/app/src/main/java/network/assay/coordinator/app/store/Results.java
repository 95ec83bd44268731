package network.assay.coordinator.app.store;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.WorkCommit;

/** Stores jobs' encrypted results and their receipts. */
public final class Results {
  private Results() {}

  /** An encrypted result, and the device's signed commitment to the result's Merkle roots. */
  public record Result(WorkCommit commit, Signature signature, byte[] ciphertext) {}

  /**
   * Stores a job's result, replacing an earlier one, as a device may revise it until the oracles
   * report a verdict. After that, the caller must store only the result that the verdict names.
   */
  public static void put(Transaction tx, Result result, Bytes32 root, long nowMs) {
    tx.sql(
            "INSERT INTO results(job_id, ciphertext_root, ciphertext, commit_words, commit_signature,"
                + " received_at_ms) VALUES (?,?,?,?,?,?) ON CONFLICT (job_id) DO UPDATE SET"
                + " ciphertext_root=excluded.ciphertext_root, ciphertext=excluded.ciphertext,"
                + " commit_words=excluded.commit_words, commit_signature=excluded.commit_signature,"
                + " received_at_ms=excluded.received_at_ms",
            result.commit().jobId(),
            root,
            result.ciphertext(),
            result.commit().words(),
            result.signature().toArray(),
            nowMs)
        .update();
  }

  public static Optional<Result> find(Transaction tx, long jobId) {
    return tx.sql(
            "SELECT commit_words, commit_signature, ciphertext FROM results WHERE job_id=?", jobId)
        .query((row, _) ->
            new Result(
                WorkCommit.fromWords(row.getBytes(1)),
                Signature.of(row.getBytes(2)),
                row.getBytes(3)))
        .optional();
  }

  /** Computes the hash by which a verdict ({@code resultHash}) identifies the committed result. */
  public static Bytes32 hash(WorkCommit commit) {
    return PackedVerdict.resultHash(commit.ciphertextRoot(), commit.plaintextRoot());
  }

  /** A result's commitment and size, without its content. */
  public record Head(WorkCommit commit, long bytes) {}

  public static Optional<Head> head(Transaction tx, long jobId) {
    return tx.sql(
            "SELECT commit_words, octet_length(ciphertext) FROM results WHERE job_id=?", jobId)
        .query((row, _) -> new Head(WorkCommit.fromWords(row.getBytes(1)), row.getLong(2)))
        .optional();
  }

  /** Reads a byte range of the result, or returns empty if its Merkle root is not {@code root}. */
  public static Optional<byte[]> slice(
      Transaction tx, long jobId, Bytes32 root, long from, int length) {
    return tx.sql(
            "SELECT substring(ciphertext FROM ? FOR ?) FROM results"
                + " WHERE job_id=? AND ciphertext_root=?",
            (int) from + 1,
            length,
            jobId,
            root)
        .query((row, _) -> row.getBytes(1))
        .optional();
  }

  public static boolean has(Transaction tx, long jobId) {
    return tx.sql("SELECT 1 FROM results WHERE job_id=?", jobId)
        .query((_, _) -> true)
        .optional()
        .isPresent();
  }

  public static void putReceipt(Transaction tx, long jobId, byte[] json) {
    tx.sql(
            "INSERT INTO receipts(job_id, json) VALUES (?,?) ON CONFLICT (job_id) DO UPDATE SET"
                + " json=excluded.json",
            jobId,
            json)
        .update();
  }

  public static Optional<byte[]> receipt(Transaction tx, long jobId) {
    return tx.sql("SELECT json FROM receipts WHERE job_id=?", jobId)
        .query((row, _) -> row.getBytes(1))
        .optional();
  }

  /** Returns the reported attempts that have no receipt, latest deadline first. */
  public static List<Long> wanting(Transaction tx, int max) {
    return tx.sql(
            "SELECT job_id FROM attempts a WHERE report_tx IS NOT NULL AND NOT EXISTS"
                + " (SELECT 1 FROM receipts r WHERE r.job_id=a.job_id)"
                + " ORDER BY chain_deadline_s DESC LIMIT ?",
            max)
        .query((row, _) -> row.getLong(1))
        .list();
  }

  /** Deletes a receipt whose report was removed by a chain reorganisation. */
  public static void dropReceipt(Transaction tx, long jobId) {
    tx.sql("DELETE FROM receipts WHERE job_id=?", jobId).update();
  }
}
