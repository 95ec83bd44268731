package network.assay.coordinator.app.rentals;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.content.ContentHasher;
import network.assay.coordinator.app.objects.Claim;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Rentals;
import network.assay.coordinator.app.store.Transaction;

/** The restic repositories of volumes. Their files are encrypted, and count as the consumer's. */
public final class Volumes {
  /** restic's largest pack, with room for its last blob. */
  static final long FILE_BYTES_MAX = 160L << 20;

  /** Locks take no quota, so that a full volume can be read and pruned. */
  private static final int LOCKS_MAX = 32;

  /** An upload may take a minute, and a second more for each this many bytes that have come. */
  private static final long UPLOAD_BYTES_PER_S_MIN = 16 << 10;

  /** A closed job's device cannot keep the next rental waiting for longer than this. */
  private static final long LATE_WAIT_S = 90;

  private final Database database;
  private final StoredObjects objects;
  private final VolumeSpace space;
  private final SecureRandom random = new SecureRandom();
  private final UploadSlots uploads = new UploadSlots();

  public Volumes(Database database, StoredObjects objects, VolumeSpace space) {
    this.database = database;
    this.objects = objects;
    this.space = space;
  }

  /**
   * Who uses a volume.
   *
   * @param order the rental's place among those of the volume; 0 for the volume's owner
   * @param expectsForbidden whether it reads the status 403 as a full store, instead of 409
   */
  record Writer(Bytes32 volume, Address consumer, long order, boolean expectsForbidden) {
    boolean isOwner() {
      return order == 0;
    }
  }

  /** A file's place in a repository. */
  record Name(Bytes32 volume, String kind, String name) {
    String holder() {
      return "volume/%s/%s/%s".formatted(volume.hex(), kind, name);
    }
  }

  record StoredEntry(String name, Bytes32 root, long bytes, long writer) {}

  /**
   * Gives a rental its volume, unless an earlier one can still save it. That one is stopped.
   *
   * @param waitedS the time since the rental opened
   */
  Rental attach(Rental rental, long nowMs, long waitedS) {
    Optional<Bytes32> volume = rental.volume();
    if (volume.isEmpty() || rental.row().volume().isPresent()) {
      return rental;
    }
    byte[] token = new byte[Bytes32.SIZE];
    random.nextBytes(token);
    return database.transaction(tx -> {
      Optional<Rental> earlier =
          Rentals.lastOf(tx, volume.get())
              .filter(row -> row.jobId() != rental.jobId())
              .flatMap(row ->
                  waitedS < LATE_WAIT_S && row.isAttended(nowMs)
                      ? Optional.of(Rental.load(tx, row.jobId()))
                      : open(tx, row))
              .filter(other -> other.holdsVolume(nowMs) || other.savesLate(nowMs));
      if (earlier.isPresent()) {
        Rentals.stop(tx, earlier.get().jobId());
        return rental;
      }
      Rentals.takeVolume(tx, rental.jobId(), volume.get(), HexFormat.of().formatHex(token));
      VolumeSpace.create(tx, volume.get());
      // A lock of an earlier device would stop this one's snapshots.
      VolumeHistory.release(tx, volume.get(), "kind='locks' AND writer<>?", 0);
      return Rental.load(tx, rental.jobId());
    });
  }

  private static Optional<Rental> open(Transaction tx, Rentals.Row row) {
    return Jobs.attempt(tx, row.jobId())
        .filter(attempt -> attempt.state() == JobState.RUNNING)
        .map(_ -> Rental.load(tx, row.jobId()));
  }

  /** The rental whose device may still write to the volume. */
  Optional<Rental> writer(Bytes32 volume) {
    return database.transaction(
        tx -> Rentals.lastOf(tx, volume).flatMap(row -> open(tx, row)).filter(Rental::mayWrite));
  }

  /** The snapshots that no device can still delete, in the order of their arrival. */
  List<String> settledSnapshots(Bytes32 volume) {
    long writing = writer(volume).map(rental -> rental.row().volumeOrder()).orElse(-1L);
    return list(volume, "snapshots").stream()
        .filter(each -> each.writer() != writing)
        .map(StoredEntry::name)
        .toList();
  }

  /** Sets a damaged snapshot aside if it is the newest, and returns the one that is newest then. */
  Optional<String> skip(Writer writer, String damaged) {
    List<StoredEntry> snapshots = list(writer.volume(), "snapshots");
    if (!snapshots.isEmpty() && snapshots.getLast().name().equals(damaged)) {
      if (!database.transaction(tx -> VolumeHistory.setAside(tx, writer, snapshots))) {
        throw RefusedException.conflict("CANNOT_UNDO", "The volume has no earlier state.");
      }
    }
    return newestSnapshot(writer.volume());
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
        tx.sql(
                "SELECT name, root, bytes, writer FROM volume_files WHERE hidden_by IS NULL AND "
                    + condition,
                arguments)
            .query((row, _) ->
                new StoredEntry(
                    row.getString(1), Bytes32.of(row.getBytes(2)), row.getLong(3), row.getLong(4)))
            .list());
  }

  InputStream open(StoredEntry entry, long from, long length) throws IOException {
    return objects.open(entry.root(), from, length);
  }

  /** Adds a file. One that exists is never replaced. Only a file that is paid for takes a slot. */
  void add(Writer writer, Name name, long bytes, InputStream body) throws IOException {
    if (bytes <= VolumeRoom.UNPAID_BYTES) {
      upload(writer, name, bytes, body);
      return;
    }
    requireRoom(writer, name, bytes, body);
    uploads.take(writer.consumer());
    try {
      upload(writer, name, bytes, body);
    } finally {
      uploads.release(writer.consumer());
    }
  }

  /** restic reads a refusal only after it has sent the file. */
  private void requireRoom(Writer writer, Name name, long bytes, InputStream body)
      throws IOException {
    try {
      database.run(tx -> admit(tx, writer, name, bytes));
    } catch (RefusedException e) {
      long _ = copyInTime(body, OutputStream.nullOutputStream());
      throw e;
    }
  }

  private void upload(Writer writer, Name name, long bytes, InputStream body) throws IOException {
    Path file = objects.newUpload();
    try {
      store(writer, name, receive(name, writer.consumer(), body, file), file, bytes);
    } finally {
      Files.deleteIfExists(file);
    }
  }

  private void store(Writer writer, Name name, Claim claim, Path file, long bytes)
      throws IOException {
    Optional<StoredEntry> known = find(name);
    // restic gives up on a repository with a damaged key.
    boolean isFurtherKey =
        !writer.isOwner() && name.kind().equals("keys") && !list(name.volume(), "config").isEmpty();
    if (known.map(entry -> !entry.root().equals(claim.root())).orElse(isFurtherKey)) {
      throw RefusedException.forbidden(
          "APPEND_ONLY", "A volume's files and keys cannot be replaced.");
    }
    if (known.isEmpty() && !writer.isOwner() && name.kind().equals("keys")) {
      // An interrupted init has left a key that would not open the coming configuration.
      database.run(tx -> VolumeHistory.release(tx, name.volume(), "kind=?", "keys"));
    }
    if (known.isEmpty()) {
      objects.keep(claim, file, tx -> admit(tx, writer, name, claim.bytes()));
      database.run(tx -> insert(tx, writer, name, claim, bytes));
    }
  }

  private void admit(Transaction tx, Writer writer, Name name, long bytes) {
    long locks =
        tx.sql("SELECT count(*) FROM volume_files WHERE volume=? AND kind='locks'", name.volume())
            .query(Long.class)
            .single();
    if (!name.kind().equals("locks") || locks >= LOCKS_MAX || bytes > VolumeSpace.FILE_BYTES_MIN) {
      space.require(tx, writer, name.kind(), bytes);
    }
  }

  /** restic names every file but the configuration by its SHA-256. */
  private static Claim receive(Name name, Address consumer, InputStream body, Path file)
      throws IOException {
    MessageDigest sha256 = sha256();
    long bytes = copyInTime(new DigestInputStream(body, sha256), Files.newOutputStream(file));
    if (!name.kind().equals("config")
        && !HexFormat.of().formatHex(sha256.digest()).equals(name.name())) {
      throw RefusedException.malformed("OBJECT_ROOT_MISMATCH", "The upload has another SHA-256.");
    }
    ContentHasher hasher = new ContentHasher();
    long _ = Files.copy(file, hasher);
    return new Claim(
        name.holder(), hasher.root(), consumer, Math.max(VolumeSpace.FILE_BYTES_MIN, bytes));
  }

  private static long copyInTime(InputStream body, OutputStream out) throws IOException {
    long startNs = System.nanoTime();
    long bytes = 0;
    byte[] buffer = new byte[64 << 10];
    try (out) {
      for (int read = body.read(buffer); read >= 0; read = body.read(buffer)) {
        out.write(buffer, 0, read);
        bytes += read;
        if (Duration.ofNanos(System.nanoTime() - startNs).toSeconds()
            > 60 + bytes / UPLOAD_BYTES_PER_S_MIN) {
          throw RefusedException.unavailable(
              "TOO_BUSY", "An upload needs at least " + UPLOAD_BYTES_PER_S_MIN + " bytes/s.");
        }
      }
    }
    return bytes;
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every Java has SHA-256.", e);
    }
  }

  private static void insert(Transaction tx, Writer writer, Name name, Claim claim, long bytes) {
    tx.sql(
            "INSERT INTO volume_files(volume, kind, name, holder, root, bytes, writer)"
                + " VALUES (?,?,?,?,?,?,?) ON CONFLICT DO NOTHING",
            name.volume(),
            name.kind(),
            name.name(),
            claim.holder(),
            claim.root(),
            bytes,
            writer.order())
        .update();
    VolumeSpace.alignExpiry(tx, name.volume());
  }

  void delete(Writer writer, Name name) {
    find(name)
        .ifPresent(entry -> database.run(tx -> VolumeHistory.delete(tx, writer, name, entry)));
  }
}
