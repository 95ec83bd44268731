package network.assay.coordinator.app.rentals;

import java.math.BigDecimal;
import java.math.BigInteger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Transaction;

/** Lets a volume's size and life follow the rent that was paid for it. */
public final class VolumeSpace {
  private static final BigInteger DOLLAR = BigInteger.valueOf(1_000_000);

  /** A row costs the store something too, so a tiny file counts as this many bytes. */
  static final long FILE_BYTES_MIN = 16 << 10;

  private final StoredObjects.Limits limits;

  public VolumeSpace(StoredObjects objects) {
    this.limits = objects.limits();
  }

  /** A new volume lasts a day, unless it is paid for. */
  static void create(Transaction tx, Bytes32 volume) {
    tx.sql("DELETE FROM volumes WHERE until_at < now()").update();
    tx.sql(
            "INSERT INTO volumes(volume, until_at) VALUES (?, now() + interval '1 day') ON CONFLICT DO NOTHING",
            volume)
        .update();
  }

  /** Lets it grow, and keeps it for at least 30 days. Its files' rows change at most once a day. */
  void credit(Transaction tx, Bytes32 volume, BigInteger paid) {
    create(tx, volume);
    BigInteger bytes =
        paid.multiply(BigInteger.valueOf(limits.volumeBytesPerDollar())).divide(DOLLAR);
    tx.sql(
            "UPDATE volumes SET paid_bytes=least(?, paid_bytes + ?) WHERE volume=?",
            limits.bytesMax(),
            new BigDecimal(bytes),
            volume)
        .update();
    int renewed =
        tx.sql(
                "UPDATE volumes SET until_at=now() + interval '31 days' WHERE volume=? AND until_at < now() + interval '30 days'",
                volume)
            .update();
    if (renewed > 0) {
      alignExpiry(tx, volume);
    }
  }

  /** All files of a repository expire together. */
  static void alignExpiry(Transaction tx, Bytes32 volume) {
    tx.sql(
            "UPDATE holdings h SET until_at=v.until_at FROM volume_files f JOIN volumes v USING (volume)"
                + " WHERE f.volume=? AND h.holder=f.holder AND h.root=f.root AND h.until_at<>v.until_at AND v.until_at>now()",
            volume)
        .update();
  }

  VolumeRoom room(Transaction tx, Address consumer, Bytes32 volume) {
    long paid =
        tx.sql("SELECT paid_bytes FROM volumes WHERE volume=?", volume)
            .query(Long.class)
            .optional()
            .orElse(0L);
    return tx.sql(
            """
            SELECT sum(bytes), sum(bytes) FILTER (WHERE holder LIKE 'volume/%'),
              sum(bytes) FILTER (WHERE consumer=?), sum(bytes) FILTER (WHERE consumer=? AND holder LIKE 'volume/%'),
              sum(bytes) FILTER (WHERE holder LIKE ?)
            FROM
            """
                + StoredObjects.COUNTED,
            consumer,
            consumer,
            "volume/" + volume.hex() + "/%")
        .query((row, _) ->
            new VolumeRoom(
                limits,
                new VolumeRoom.Usage(
                    row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4)),
                paid - row.getLong(5)))
        .single();
  }

  /**
   * Refuses a file that does not fit. Pruning a full volume needs a new index first, so the owner's
   * indexes, and those of devices, may always take a 32nd of the size of the volume's data.
   */
  void require(Transaction tx, Volumes.Writer writer, String kind, long bytes) {
    VolumeRoom room = room(tx, writer.consumer(), writer.volume());
    if (bytes > room.bytes() && !(kind.equals("index") && bytes <= indexRoom(tx, writer))) {
      throw RefusedException.conflict(
          "QUOTA_EXCEEDED",
          "%d more bytes would take the volume beyond %s.".formatted(bytes, room.limit()));
    }
  }

  private static long indexRoom(Transaction tx, Volumes.Writer writer) {
    return tx.sql(
            """
            SELECT coalesce(sum(bytes) FILTER (WHERE kind='data'), 0) / 32
              - coalesce(sum(greatest(bytes, ?)) FILTER (WHERE kind='index' AND (writer=0)=?), 0)
            FROM volume_files WHERE volume=?
            """,
            FILE_BYTES_MIN,
            writer.isOwner(),
            writer.volume())
        .query((row, _) -> row.getBigDecimal(1).longValue())
        .single();
  }
}
