package network.assay.coordinator.app.rentals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.content.ContentHasher;
import network.assay.coordinator.app.objects.Claim;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Rentals;
import network.assay.coordinator.app.store.Transaction;

/** The restic repositories of volumes. Their files are encrypted, and count as the consumer's. */
public final class Volumes {
  /** A volume is deleted this long after its last use. */
  private static final Duration KEEP = Duration.ofDays(30);

  /** restic's largest pack, with room for its last blob. */
  static final long FILE_BYTES_MAX = 160L << 20;

  private static final int UPLOADS_MAX = 16;

  private final Database database;
  private final StoredObjects objects;
  private final SecureRandom random = new SecureRandom();
  private final Semaphore uploads = new Semaphore(UPLOADS_MAX);

  public Volumes(Database database, StoredObjects objects) {
    this.database = database;
    this.objects = objects;
  }

  /** A file's place in a repository. */
  record Name(Bytes32 volume, String kind, String name) {
    String holder() {
      return "volume/%s/%s/%s".formatted(volume.hex(), kind, name);
    }
  }

  record StoredEntry(String name, Bytes32 root, long bytes) {}

  /** Gives a rental its volume, at its device's first report. */
  Rental attach(Rental rental) {
    Optional<Bytes32> volume = rental.volume();
    if (volume.isEmpty() || rental.row().volume().isPresent() || !rental.isOpen()) {
      return rental;
    }
    byte[] token = new byte[Bytes32.SIZE];
    random.nextBytes(token);
    return database.transaction(tx -> {
      Rentals.takeVolume(tx, rental.jobId(), volume.get(), HexFormat.of().formatHex(token));
      renew(tx, volume.get());
      // A lock of an earlier device would stop this one's snapshots.
      tx.sql(
              "DELETE FROM holdings WHERE holder IN"
                  + " (SELECT holder FROM volume_files WHERE volume=? AND kind='locks')",
              volume.get())
          .update();
      return Rental.load(tx, rental.jobId());
    });
  }

  /** All files of a repository expire together. */
  private static void renew(Transaction tx, Bytes32 volume) {
    tx.sql(
            "UPDATE holdings h SET until_at=now() + ? * interval '1 second' FROM volume_files f"
                + " WHERE f.volume=? AND h.holder=f.holder AND h.root=f.root",
            KEEP.toSeconds(),
            volume)
        .update();
  }

  Optional<String> newestSnapshot(Bytes32 volume) {
    return list(volume, "snapshots").stream().map(StoredEntry::name).reduce((_, later) -> later);
  }

  /** In the order of their arrival. */
  List<StoredEntry> list(Bytes32 volume, String kind) {
    return select("volume=? AND kind=? ORDER BY arrival", volume, kind);
  }

  Optional<StoredEntry> find(Name name) {
    return select("volume=? AND kind=? AND name=?", name.volume(), name.kind(), name.name())
        .stream()
        .findFirst();
  }

  private List<StoredEntry> select(String condition, Object... arguments) {
    return database.transaction(tx ->
        tx.sql("SELECT name, root, bytes FROM volume_files WHERE " + condition, arguments)
            .query((row, _) ->
                new StoredEntry(row.getString(1), Bytes32.of(row.getBytes(2)), row.getLong(3)))
            .list());
  }

  InputStream open(StoredEntry entry, long from, long length) throws IOException {
    return objects.open(entry.root(), from, length);
  }

  /** Adds a file. One that exists is never replaced. */
  void add(Name name, Address consumer, InputStream body) throws IOException {
    if (!uploads.tryAcquire()) {
      throw RefusedException.unavailable("TOO_BUSY", "The store has too many uploads. Retry.");
    }
    Path file = objects.newUpload();
    try {
      Claim claim = receive(name, consumer, body, file);
      Optional<StoredEntry> known = find(name);
      if (known.isEmpty()) {
        objects.keep(claim, file, KEEP);
        database.run(tx -> insert(tx, name, claim));
      } else if (!known.get().root().equals(claim.root())) {
        throw RefusedException.forbidden("APPEND_ONLY", "A volume's files cannot be replaced.");
      }
    } finally {
      uploads.release();
      Files.deleteIfExists(file);
    }
  }

  /** restic names every file but the configuration by its SHA-256. */
  private static Claim receive(Name name, Address consumer, InputStream body, Path file)
      throws IOException {
    MessageDigest sha256 = sha256();
    long bytes =
        Files.copy(new DigestInputStream(body, sha256), file, StandardCopyOption.REPLACE_EXISTING);
    if (!name.kind().equals("config")
        && !HexFormat.of().formatHex(sha256.digest()).equals(name.name())) {
      throw RefusedException.malformed("OBJECT_ROOT_MISMATCH", "The upload has another SHA-256.");
    }
    ContentHasher hasher = new ContentHasher();
    long _ = Files.copy(file, hasher);
    return new Claim(name.holder(), hasher.root(), consumer, bytes);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every Java has SHA-256.", e);
    }
  }

  private static void insert(Transaction tx, Name name, Claim claim) {
    tx.sql(
            "INSERT INTO volume_files(volume, kind, name, holder, root, bytes)"
                + " VALUES (?,?,?,?,?,?) ON CONFLICT DO NOTHING",
            name.volume(),
            name.kind(),
            name.name(),
            claim.holder(),
            claim.root(),
            claim.bytes())
        .update();
    if (name.kind().equals("snapshots")) {
      renew(tx, name.volume());
    }
  }

  void delete(Name name) {
    database.run(tx -> StoredObjects.release(tx, name.holder()));
  }
}
