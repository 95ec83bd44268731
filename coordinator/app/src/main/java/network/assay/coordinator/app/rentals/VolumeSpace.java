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

  private final StoredObjects objects;
  private final StoredObjects.Limits limits;

  public VolumeSpace(StoredObjects objects) {
    this.objects = objects;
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
    long used = usedBytes(tx, volume);
    long paid = number(tx, "SELECT paid_bytes FROM volumes WHERE volume=?", volume);
    long limit = number(tx, "SELECT limit_bytes FROM reserved_space WHERE volume=?", volume);
    Taken taken = taken(tx, consumer, volume);
    return new VolumeRoom(
        objects.limitsOnDisk(taken.storedBytes()),
        taken.usage(),
        paid - used,
        Math.max(0, limit - used));
  }

  /** Includes the files that are being stored. */
  static long usedBytes(Transaction tx, Bytes32 volume) {
    return number(
        tx,
        "SELECT sum(bytes)::bigint FROM holdings WHERE holder LIKE ?",
        "volume/" + volume.hex() + "/%");
  }

  private static long number(Transaction tx, String sql, Object argument) {
    return tx.sql(sql, argument).query(Long.class).optional().orElse(0L);
  }

  private record Taken(long storedBytes, VolumeRoom.Usage usage) {}

  private static Taken taken(Transaction tx, Address consumer, Bytes32 volume) {
    return tx.sql(
            """
            SELECT sum(bytes) FILTER (WHERE holder<>'volume/'), sum(bytes),
              sum(bytes) FILTER (WHERE holder LIKE 'volume/%'), sum(bytes) FILTER (WHERE consumer=?),
              sum(bytes) FILTER (WHERE consumer=? AND holder LIKE 'volume/%')
            FROM (SELECT consumer, 'volume/' AS holder, bytes FROM reserved_space WHERE volume<>?
              UNION ALL SELECT * FROM
            """
                + StoredObjects.COUNTED
                + ") AS taken",
            consumer,
            consumer,
            volume)
        .query((row, _) ->
            new Taken(
                row.getLong(1),
                new VolumeRoom.Usage(
                    row.getLong(2), row.getLong(3), row.getLong(4), row.getLong(5))))
        .single();
  }

  /**
   * Refuses a file that does not fit. Pruning a full volume needs a new index first, so the owner's
   * indexes, and those of devices, may always take a 32nd of the size of the volume's data.
   */
  void require(Transaction tx, Volumes.Writer writer, String kind, long bytes) {
    VolumeRoom room = room(tx, writer.consumer(), writer.volume());
    if (bytes > room.bytes() && !(kind.equals("index") && bytes <= indexRoom(tx, writer))) {
      String detail =
          "%d more bytes would take the volume beyond %s.".formatted(bytes, room.limit());
      // Since version 0.17, restic retries 409 for 15 minutes, and gives up at once on 403.
      throw writer.expectsForbidden()
          ? RefusedException.forbidden("QUOTA_EXCEEDED", detail)
          : RefusedException.conflict("QUOTA_EXCEEDED", detail);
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
