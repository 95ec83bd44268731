package network.assay.coordinator.app.objects;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.app.store.Database;

/**
 * Keeps the parts of unfinished uploads in the object store, so that any replica continues them.
 */
record SharedParts(Database database, ObjectStore store) {
  private static final int BUFFER_BYTES = 256 * 1024;

  private record Range(Bytes32 upload, long from, long to) {
    Bytes32 key() {
      return Keccak.hashUtf8("assay/upload-part/" + upload.hex() + "/" + from + "/" + to);
    }
  }

  /** The length up to the first gap. Parts overlap if two replicas took the same bytes. */
  long received(Bytes32 upload) {
    long end = 0;
    for (Range range : select("upload=?", upload)) {
      end = range.from() <= end ? Math.max(end, range.to()) : end;
    }
    return end;
  }

  /** Writes what other replicas have received, until the local file has this length. */
  void catchUp(Bytes32 upload, Staging.Part local, long length) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    for (Range range : select("upload=?", upload)) {
      long offset = local.received() - range.from();
      long missing = Math.min(length, range.to()) - local.received();
      if (offset >= 0 && missing > 0) {
        try (InputStream in = store.open(range.key(), offset, missing)) {
          for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            local.write(buffer, 0, count);
          }
        }
      }
    }
    if (local.received() != length) {
      throw new IOException("A part of the upload has left the object store.");
    }
  }

  /** Takes over a file with these bytes of the upload. */
  void add(Bytes32 upload, long from, long to, Path file) throws IOException {
    store.put(new Range(upload, from, to).key(), file);
    String sql = "INSERT INTO upload_parts VALUES (?,?,?) ON CONFLICT DO NOTHING";
    database.run(tx -> tx.sql(sql, upload, from, to).update());
  }

  void drop(Bytes32 upload) throws IOException {
    delete(select("upload=?", upload));
  }

  /** Drops the uploads that nobody has continued for so long. */
  void sweep(Duration age) throws IOException {
    String idle =
        "upload NOT IN (SELECT upload FROM upload_parts WHERE created_at > now() - ? * interval '1 s')";
    delete(select(idle, age.toSeconds()));
  }

  private void delete(List<Range> ranges) throws IOException {
    String sql = "DELETE FROM upload_parts WHERE upload=? AND from_byte=? AND to_byte=?";
    for (Range range : ranges) {
      store.delete(range.key());
      database.run(tx -> tx.sql(sql, range.upload(), range.from(), range.to()).update());
    }
  }

  private List<Range> select(String condition, Object value) {
    return database.transaction(tx ->
        tx.sql("SELECT * FROM upload_parts WHERE " + condition + " ORDER BY from_byte", value)
            .query(
                (row, _) -> new Range(Bytes32.of(row.getBytes(1)), row.getLong(2), row.getLong(3)))
            .list());
  }
}
