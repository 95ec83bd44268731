package network.assay.coordinator.app.rentals;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Transaction;

/**
 * Keeps a volume as it was at each rental's start, until its owner prunes it. A device deletes only
 * its own uploads. restic also replaces older indexes when it prunes, and those are only hidden.
 */
final class VolumeHistory {
  private static final String CONTENT = "kind IN ('data', 'index', 'snapshots')";

  private VolumeHistory() {}

  static void delete(
      Transaction tx, Volumes.Writer by, Volumes.Name name, Volumes.StoredEntry entry) {
    boolean holdsData = name.kind().equals("data") || name.kind().equals("index");
    if (by.isOwner()) {
      StoredObjects.release(tx, name.holder());
      if (holdsData) {
        forget(tx, by.volume());
      }
    } else if (name.kind().equals("locks")) {
      // The owner may be pruning. restic renews a lock every five minutes.
      release(
          tx,
          by.volume(),
          "holder=? AND (writer<>0 OR added_at < now() - interval '10 minutes')",
          name.holder());
    } else if (entry.writer() == by.order() && (holdsData || name.kind().equals("snapshots"))) {
      StoredObjects.release(tx, name.holder());
    } else if (holdsData) {
      hide(tx, by, "holder=?", name.holder());
    } else {
      throw RefusedException.forbidden(
          "APPEND_ONLY", "Only the volume's owner can delete what was there before this rental.");
    }
  }

  /** Deletes the hidden files. No rental so far can be undone afterwards. */
  static void forget(Transaction tx, Bytes32 volume) {
    release(tx, volume, "hidden_by > ?", 0);
    tx.sql("UPDATE volumes SET pruned_order=nextval('volume_order') WHERE volume=?", volume)
        .update();
  }

  /**
   * Hides a snapshot that cannot be restored. If that has not helped, or the last rental has no
   * other, it hides all that this rental changed.
   *
   * @return false if nothing is left to try; all that was set aside is then visible again
   */
  static boolean setAside(Transaction tx, Volumes.Writer by, List<Volumes.StoredEntry> snapshots) {
    Optional<Long> last = lastChange(tx, by.volume(), by.order());
    if (last.isEmpty() && snapshots.size() == 1) {
      show(tx, by.volume(), by.order());
      return false;
    }
    long ofLast =
        snapshots.stream().filter(each -> last.equals(Optional.of(each.writer()))).count();
    boolean isFirstTry =
        tx.sql(
                "SELECT count(*)=0 FROM volume_files WHERE volume=? AND hidden_by=?",
                by.volume(),
                by.order())
            .query(Boolean.class)
            .single();
    if (last.isEmpty() || (isFirstTry && ofLast > 1)) {
      hide(tx, by, "kind='snapshots' AND name=?", snapshots.getLast().name());
    } else {
      show(tx, by.volume(), last.get());
      hide(tx, by, "writer=?", last.get());
    }
    return true;
  }

  /** Deletes what a rental uploaded, and brings back what it deleted. */
  static void undo(Transaction tx, Bytes32 volume, long order) {
    if (!lastChange(tx, volume, Long.MAX_VALUE).equals(Optional.of(order))) {
      throw RefusedException.conflict(
          "CANNOT_UNDO",
          "Only the last rental that changed a volume can be undone, and none from before a prune.");
    }
    release(tx, volume, "writer=? AND kind NOT IN ('config', 'keys')", order);
    show(tx, volume, order);
  }

  /**
   * The last rental before this one that changed the volume, and that began after its last prune.
   */
  private static Optional<Long> lastChange(Transaction tx, Bytes32 volume, long before) {
    return tx.sql(
            "SELECT max(coalesce(hidden_by, writer)) FROM volume_files JOIN volumes USING (volume) WHERE volume=? AND "
                + CONTENT
                + " AND coalesce(hidden_by, writer) > pruned_order AND coalesce(hidden_by, writer) < ?",
            volume,
            before)
        .query(Long.class)
        .optional();
  }

  private static void hide(Transaction tx, Volumes.Writer by, String condition, Object value) {
    tx.sql(
            "UPDATE volume_files SET hidden_by=? WHERE volume=? AND hidden_by IS NULL AND "
                + CONTENT
                + " AND "
                + condition,
            by.order(),
            by.volume(),
            value)
        .update();
  }

  private static void show(Transaction tx, Bytes32 volume, long hiddenBy) {
    tx.sql(
            "UPDATE volume_files SET hidden_by=NULL WHERE volume=? AND hidden_by=?",
            volume,
            hiddenBy)
        .update();
  }

  static void release(Transaction tx, Bytes32 volume, String condition, Object value) {
    tx.sql(
            "DELETE FROM holdings WHERE holder IN (SELECT holder FROM volume_files WHERE volume=? AND "
                + condition
                + ")",
            volume,
            value)
        .update();
  }
}
