package network.assay.coordinator.app.objects;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.Transaction;

/** Records the holders (such as an order or a job) of stored files, and sums sizes for quotas. */
final class Holdings {
  /** The advisory lock that serialises quota checks and the deletion of files without an owner. */
  private static final long LOCK = 0x6173_7361_796f_626aL;

  private Holdings() {}

  static void lock(Transaction tx) {
    var _ = tx.sql("SELECT pg_advisory_xact_lock(?)", LOCK).query((_, _) -> true).optional();
  }

  /** Returns whether the file is fully uploaded, or empty if {@code holder} does not own it. */
  static Optional<Boolean> whole(Transaction tx, String holder, Bytes32 root) {
    return tx.sql(
            "SELECT whole FROM holdings JOIN objects USING (root) WHERE holder=? AND root=?",
            holder,
            root)
        .query((row, _) -> row.getBoolean(1))
        .optional();
  }

  static Optional<Long> bytes(Transaction tx, String holder, Bytes32 root) {
    return tx.sql("SELECT bytes FROM holdings WHERE holder=? AND root=?", holder, root)
        .query((row, _) -> row.getLong(1))
        .optional();
  }

  /** Returns the object's size if it is complete and already in the consumer's quota, else 0. */
  static long counted(Transaction tx, Address consumer, Bytes32 root) {
    return sum(
        tx,
        "SELECT max(bytes) FROM holdings JOIN objects USING (root)"
            + " WHERE consumer=? AND root=? AND whole AND holder NOT LIKE 'volume/%'",
        consumer,
        root);
  }

  static long ofConsumer(Transaction tx, Address consumer) {
    return sum(
        tx,
        "SELECT sum(bytes)::bigint FROM " + StoredObjects.COUNTED + " WHERE consumer=?",
        consumer);
  }

  /** Returns the unused bytes that are reserved for the storage volumes of all rentals. */
  static long reserved(Transaction tx) {
    return sum(tx, "SELECT sum(bytes)::bigint FROM reserved_space");
  }

  /** Returns the unused bytes that are reserved for one consumer's rental volumes. */
  static long reserved(Transaction tx, Address consumer) {
    return sum(tx, "SELECT sum(bytes)::bigint FROM reserved_space WHERE consumer=?", consumer);
  }

  /** Returns the total bytes of uploads that no order uses yet. */
  static long unordered(Transaction tx) {
    return sum(tx, "SELECT sum(bytes)::bigint FROM holdings WHERE holder LIKE 'consumer/%'");
  }

  /** Returns the total bytes of all objects, counting each object once. */
  static long all(Transaction tx) {
    return sum(
        tx,
        "SELECT sum(bytes)::bigint FROM"
            + " (SELECT max(bytes) AS bytes FROM holdings GROUP BY root) AS kept");
  }

  private static long sum(Transaction tx, String sql, Object... arguments) {
    return tx.sql(sql, arguments).query(Long.class).optional().orElse(0L);
  }

  /** Records that the claim's holder owns the file, for {@code keep} (no expiry if it is zero). */
  static void put(Transaction tx, Claim claim, Duration keep) {
    tx.sql("INSERT INTO objects(root) VALUES (?) ON CONFLICT DO NOTHING", claim.root()).update();
    tx.sql(
            "INSERT INTO holdings(holder, root, consumer, bytes, until_at) VALUES (?,?,?,?,"
                + "clock_timestamp() + NULLIF(?,0) * interval '1 second')"
                + " ON CONFLICT (holder, root) DO UPDATE SET until_at=excluded.until_at",
            claim.holder(),
            claim.root(),
            claim.consumer(),
            claim.bytes(),
            keep.toSeconds())
        .update();
  }

  static void markWhole(Transaction tx, Bytes32 root) {
    tx.sql("UPDATE objects SET whole=true WHERE root=?", root).update();
  }

  /** Transfers an object to another holder, such as from a consumer to its order. */
  static void move(Transaction tx, String from, String to, Bytes32 root) {
    tx.sql(
            "INSERT INTO holdings(holder, root, consumer, bytes) SELECT ?, root, consumer, bytes"
                + " FROM holdings WHERE holder=? AND root=? ON CONFLICT DO NOTHING",
            to,
            from,
            root)
        .update();
    tx.sql("DELETE FROM holdings WHERE holder=? AND root=?", from, root).update();
  }

  static Optional<Bytes32> rootOf(Transaction tx, String holder) {
    return tx.sql("SELECT root FROM holdings WHERE holder=? LIMIT 1", holder)
        .query((row, _) -> Bytes32.of(row.getBytes(1)))
        .optional();
  }

  static void release(Transaction tx, String holder) {
    tx.sql("DELETE FROM holdings WHERE holder=?", holder).update();
  }

  static int expire(Transaction tx) {
    return tx.sql("DELETE FROM holdings WHERE until_at < clock_timestamp()").update();
  }

  static List<Bytes32> unheld(Transaction tx, int max) {
    return tx.sql(
            "SELECT root FROM objects o WHERE NOT EXISTS"
                + " (SELECT 1 FROM holdings h WHERE h.root=o.root) LIMIT ?",
            max)
        .query((row, _) -> Bytes32.of(row.getBytes(1)))
        .list();
  }

  static void drop(Transaction tx, Bytes32 root) {
    tx.sql("DELETE FROM objects WHERE root=?", root).update();
  }
}
