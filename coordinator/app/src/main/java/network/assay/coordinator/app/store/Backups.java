package network.assay.coordinator.app.store;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.internal.RentalTerms;

/**
 * Secrets that consumers have encrypted for themselves. They are written only in the transaction
 * that takes their order, so they precede its payment, and nobody can replace them.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public final class Backups {
  /** A client orders the same work at most four times. */
  private static final int WORK_ORDERS_MAX = 8;

  /** Their answer fits in the mebibyte that a client reads. */
  public static final int VOLUMES_MAX = 1_000;

  private Backups() {}

  public record Secret(Bytes32 lookup, byte[] ciphertext) {}

  /**
   * What comes with one order.
   *
   * @param work the lookup of the first order for the same work
   */
  public record Backup(Secret order, Bytes32 work, Optional<Secret> volume) {}

  public record StoredOrder(Bytes32 orderHash, byte[] ciphertext, boolean accepted) {}

  /** The hash is public, so the id also depends on the consumer who signed the order. */
  public static Bytes32 volumeId(Address consumer, String tokenHash) {
    return Keccak.hashUtf8(consumer.hex() + "/" + tokenHash);
  }

  /** For an order that this transaction has inserted. */
  public static void put(Transaction tx, Jobs.Job job, Backup backup) {
    tx.sql(
            "INSERT INTO order_backups(order_hash, lookup, work, ciphertext) VALUES (?,?,?,?)",
            job.orderHash(),
            backup.order().lookup(),
            backup.work(),
            backup.order().ciphertext())
        .update();
    backup.volume().ifPresent(secret -> putVolume(tx, job, secret));
  }

  private static void putVolume(Transaction tx, Jobs.Job job, Secret secret) {
    Optional<String> tokenHash =
        JobSpec.parse(job.spec())
            .container()
            .map(container -> container.env().get(RentalTerms.VOLUME));
    if (tokenHash.isEmpty()) {
      return;
    }
    tx.sql(
            """
            INSERT INTO volume_backups AS b (volume, order_hash, lookup, ciphertext) VALUES (?,?,?,?)
            ON CONFLICT (volume) DO UPDATE SET order_hash=excluded.order_hash WHERE b.lookup=excluded.lookup
            """,
            volumeId(job.order().consumer(), tokenHash.get()),
            job.orderHash(),
            secret.lookup(),
            secret.ciphertext())
        .update();
  }

  /** All orders for the same work as the one with this lookup, the oldest first. */
  public static List<StoredOrder> work(Transaction tx, Bytes32 lookup) {
    return tx.sql(
            """
            SELECT order_hash, ciphertext,
              EXISTS (SELECT 1 FROM acceptances JOIN attempts a USING (job_id) WHERE a.order_hash=b.order_hash)
            FROM order_backups b JOIN jobs USING (order_hash)
            WHERE work IN (SELECT work FROM order_backups WHERE lookup=?) ORDER BY created_at_ms LIMIT ?
            """,
            lookup,
            WORK_ORDERS_MAX)
        .query((row, _) ->
            new StoredOrder(Bytes32.of(row.getBytes(1)), row.getBytes(2), row.getBoolean(3)))
        .list();
  }

  public static Optional<byte[]> input(Transaction tx, Bytes32 lookup) {
    return tx.sql(
            "SELECT bytes FROM inputs JOIN order_backups USING (order_hash) WHERE lookup=? LIMIT 1",
            lookup)
        .query((row, _) -> row.getBytes(1))
        .optional();
  }

  /** The most recently rented first. */
  public static List<byte[]> volumes(Transaction tx, Bytes32 lookup) {
    return tx.sql(
            "SELECT ciphertext FROM volume_backups JOIN jobs USING (order_hash) WHERE lookup=?"
                + " ORDER BY created_at_ms DESC LIMIT ?",
            lookup,
            VOLUMES_MAX)
        .query((row, _) -> row.getBytes(1))
        .list();
  }

  public static void deleteVolume(Transaction tx, Bytes32 volume) {
    tx.sql("DELETE FROM volume_backups WHERE volume=?", volume).update();
  }

  /**
   * Deletes the secrets of volumes that have expired, or whose rental ended without creating them.
   */
  public static void pruneVolumes(Transaction tx) {
    tx.sql(
            """
            DELETE FROM volume_backups b USING jobs j WHERE j.order_hash=b.order_hash AND j.delete_at_s IS NOT NULL
            AND NOT EXISTS (SELECT 1 FROM volumes v WHERE v.volume=b.volume AND v.until_at > now())
            """)
        .update();
  }
}
