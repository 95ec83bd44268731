package network.assay.coordinator.app.store;

import java.time.Duration;
import java.util.Optional;

/**
 * Stores the leases on tasks that only one coordinator may run at a time. Expiry uses the
 * database's clock, so clock skew is harmless. The fencing token grows with every new holder.
 */
public final class Leases {
  private Leases() {}

  /** Thrown when another coordinator has taken the lease. The transaction must roll back. */
  public static final class Lost extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Lost(String name) {
      super("the lease " + name + " is held by another coordinator");
    }
  }

  /**
   * Acquires a free or expired lease, or renews the holder's own.
   *
   * @return the fencing token, or empty if another holder has the lease
   */
  public static Optional<Long> take(Transaction tx, String name, String holder, Duration term) {
    return tx.sql(
            "INSERT INTO leases AS l (name, holder, fence, expires_at)"
                + " VALUES (?, ?, 1, clock_timestamp() + ? * interval '1 millisecond')"
                + " ON CONFLICT (name) DO UPDATE SET holder=excluded.holder,"
                + " fence=CASE WHEN l.holder=excluded.holder THEN l.fence ELSE l.fence+1 END,"
                + " expires_at=excluded.expires_at"
                + " WHERE l.holder=excluded.holder OR l.expires_at<clock_timestamp() RETURNING fence",
            name,
            holder,
            term.toMillis())
        .query((row, _) -> row.getLong(1))
        .optional();
  }

  /**
   * Locks the lease for the rest of the transaction, so that it cannot be taken over meanwhile.
   *
   * @throws Lost if it has already been taken over
   */
  public static void check(Transaction tx, String name, String holder, long fence) {
    boolean held =
        tx.sql(
                "SELECT 1 FROM leases WHERE name=? AND holder=? AND fence=? FOR SHARE",
                name,
                holder,
                fence)
            .query((_, _) -> true)
            .optional()
            .isPresent();
    if (!held) {
      throw new Lost(name);
    }
  }

  static boolean anyOtherHolder(Transaction tx, String namePrefix, String holder) {
    return tx.sql(
            "SELECT EXISTS (SELECT FROM leases WHERE starts_with(name, ?) AND holder<>?"
                + " AND expires_at>clock_timestamp())",
            namePrefix,
            holder)
        .query(Boolean.class)
        .single();
  }

  /** Deletes the expired leases with this name prefix, which also resets their fencing tokens. */
  public static void deleteExpired(Transaction tx, String namePrefix) {
    tx.sql(
            "DELETE FROM leases WHERE starts_with(name, ?) AND expires_at<clock_timestamp()",
            namePrefix)
        .update();
  }

  public static void release(Transaction tx, String name, String holder) {
    tx.sql(
            "UPDATE leases SET expires_at=clock_timestamp() - interval '1 second'"
                + " WHERE name=? AND holder=?",
            name,
            holder)
        .update();
  }
}
