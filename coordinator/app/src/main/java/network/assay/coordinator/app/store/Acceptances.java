package network.assay.coordinator.app.store;

import java.util.Optional;
import network.assay.contracts.protocol.Acceptance;
import network.assay.contracts.protocol.Signature;

/** Stores consumers' signed acceptances of results, for delivery to the jobs' devices. */
public final class Acceptances {
  private Acceptances() {}

  public static void put(Transaction tx, Acceptance.Signed signed, long nowMs) {
    tx.sql(
            "INSERT INTO acceptances(job_id, words, signature, received_at_ms) VALUES (?,?,?,?)"
                + " ON CONFLICT (job_id) DO UPDATE SET words=excluded.words,"
                + " signature=excluded.signature, received_at_ms=excluded.received_at_ms",
            signed.message().jobId(),
            signed.message().words(),
            signed.signature().toArray(),
            nowMs)
        .update();
  }

  public static Optional<Acceptance.Signed> find(Transaction tx, long jobId) {
    return tx.sql("SELECT words, signature FROM acceptances WHERE job_id=?", jobId)
        .query((row, _) ->
            new Acceptance.Signed(
                Acceptance.fromWords(row.getBytes(1)), Signature.of(row.getBytes(2))))
        .optional();
  }
}
