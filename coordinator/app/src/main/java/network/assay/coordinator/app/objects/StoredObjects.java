package network.assay.coordinator.app.objects;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Transaction;

/**
 * Manages objects: the large files of consumers and jobs. An object's size is checked before its
 * upload, and its content hash before it is served. It is deleted once it has no holder (an owner
 * such as an order or a job). Metadata is in the database, and content in the {@link ObjectStore}.
 */
public final class StoredObjects implements AutoCloseable {
  /** The most bytes in one upload request. A larger object is sent in several parts. */
  public static final long PART_BYTES_MAX = 64L << 20;

  /**
   * An SQL subquery for the objects that count against quotas. A complete object counts once for a
   * consumer, however many of its orders use it. Each unfinished upload counts separately.
   */
  public static final String COUNTED =
      """
      (SELECT consumer, holder, bytes FROM holdings WHERE holder LIKE 'volume/%'
       UNION ALL
       SELECT consumer, min(holder), max(bytes) FROM holdings JOIN objects USING (root)
       WHERE holder NOT LIKE 'volume/%' GROUP BY consumer, root, CASE WHEN NOT whole THEN holder END) AS counted
      """;

  private static final int DROPPED_AT_ONCE = 20;

  /**
   * The least new data that an unfinished upload must have before it is copied to the shared store
   * for other replicas. Each copy costs a stored object and a database row.
   */
  private static final int SHARED_PART_BYTES_MIN = 1 << 20;

  /** How long an idle partial upload stays on local disk. Another replica may have finished it. */
  private static final Duration LOCAL_COPY_AGE_MAX = Duration.ofMinutes(30);

  private final Database database;
  private final ObjectStore store;
  private final Path folder;
  private final Staging staging;
  private final Limits limits;
  private final SharedParts parts;
  private final boolean sharesParts;
  private final Set<Bytes32> writing = ConcurrentHashMap.newKeySet();
  private final Sha256Cache hashes = new Sha256Cache();

  /**
   * The storage limits, in bytes.
   *
   * @param bytesMax the limit for the whole store; uploads without an order may use half of it
   * @param consumerBytesMax the limit for one consumer's inputs and results
   * @param keepUnordered how long an upload is kept if no order uses it
   * @param volumeBytesPerDollar the storage that a rental may use per dollar paid
   */
  public record Limits(
      long bytesMax,
      long consumerBytesMax,
      long objectBytesMax,
      Duration keepUnordered,
      long volumeBytesPerDollar) {}

  public Limits limits() {
    return limits;
  }

  /** Returns the limits, with the total capped at the stored bytes plus the free disk space. */
  public Limits limitsOnDisk(long storedBytes) {
    return new Limits(
        storedBytes + Math.min(limits.bytesMax() - storedBytes, store.freeBytes()),
        limits.consumerBytesMax(),
        limits.objectBytesMax(),
        limits.keepUnordered(),
        limits.volumeBytesPerDollar());
  }

  /** Takes the storage quota lock until the transaction ends. */
  public static void lock(Transaction tx) {
    Holdings.lock(tx);
  }

  public StoredObjects(Database database, ObjectStore store, Path folder, Limits limits)
      throws IOException {
    this(database, store, folder, limits, false);
  }

  /**
   * Creates the manager.
   *
   * @param folder the folder for incomplete uploads
   * @param sharesParts whether those are copied to the store, so that any replica can resume them
   */
  public StoredObjects(
      Database database, ObjectStore store, Path folder, Limits limits, boolean sharesParts)
      throws IOException {
    this.sharesParts = sharesParts;
    this.database = database;
    this.store = store;
    this.folder = folder;
    this.staging = new Staging(folder);
    this.limits = limits;
    this.parts = new SharedParts(database, store);
  }

  /**
   * Reserves space for an object. Repeating the call only restarts the expiry timer.
   *
   * @throws RefusedException if a limit would be exceeded; nothing is reserved then
   */
  public void reserve(Claim claim) {
    if (claim.bytes() > limits.objectBytesMax()) {
      throw RefusedException.tooLarge(
          "OBJECT_TOO_LARGE",
          "The object has %s bytes, but the limit is %s."
              .formatted(claim.bytes(), limits.objectBytesMax()));
    }
    boolean waits = claim.holder().equals(Claim.consumerHolder(claim.consumer()));
    database.run(tx -> {
      Holdings.lock(tx);
      long known = Holdings.bytes(tx, claim.holder(), claim.root()).orElse(0L);
      if (known == 0) {
        requireRoom(tx, claim, waits);
      } else if (known != claim.bytes()) {
        throw RefusedException.conflict(
            "OTHER_LENGTH",
            "The object was declared with %s bytes, not %s.".formatted(known, claim.bytes()));
      }
      Holdings.put(tx, claim, waits ? limits.keepUnordered() : Duration.ZERO);
    });
  }

  private void requireRoom(Transaction tx, Claim claim, boolean waits) {
    if (claim.bytes() > 0
        && Holdings.counted(tx, claim.consumer(), claim.root()) == claim.bytes()) {
      return; // The file already counts against this consumer's quota.
    }
    long reserved = Holdings.reserved(tx, claim.consumer());
    long own = Holdings.ofConsumer(tx, claim.consumer()) + reserved;
    if (own + claim.bytes() > limits.consumerBytesMax()) {
      throw RefusedException.conflict(
          "QUOTA_EXCEEDED",
          "%s uses %d of its %d bytes, so %d more do not fit. Uploads that no order uses expire after %d s."
                  .formatted(
                      claim.consumer(),
                      own,
                      limits.consumerBytesMax(),
                      claim.bytes(),
                      limits.keepUnordered().toSeconds())
              + describeReserved(reserved));
    }
    long stored = Holdings.all(tx);
    long capacity = limitsOnDisk(stored).bytesMax();
    boolean full =
        stored + Holdings.reserved(tx) + claim.bytes() > capacity
            || (waits && Holdings.unordered(tx) + claim.bytes() > capacity / 2);
    if (full) {
      throw RefusedException.unavailable(
          "STORE_FULL", "The storage for large files is full. Try again later.");
    }
  }

  private static String describeReserved(long bytes) {
    return bytes == 0
        ? ""
        : " Its volumes have reserved %d of them. To lower that, run: assay rent volume NAME --size SIZE"
            .formatted(bytes);
  }

  /** Returns how many bytes of the object are durably stored. */
  public long received(Claim claim) throws IOException {
    boolean whole =
        database.transaction(tx -> Holdings.whole(tx, claim.holder(), claim.root())).orElse(false);
    if (whole) {
      return claim.bytes();
    }
    Bytes32 name = claim.stagingName();
    long local = staging.received(name);
    if (!sharesParts) {
      return local;
    }
    // If the local file is much longer than the copy that the replicas share, another replica has
    // discarded the upload. Ignore the local file in that case.
    long shared = parts.received(name);
    return local > shared && local - shared < SHARED_PART_BYTES_MIN ? local : shared;
  }

  /**
   * Opens the next part of an object whose space has been reserved.
   *
   * @param from the part's offset, which must equal the bytes received so far
   */
  public Incoming append(Claim claim, long from) throws IOException {
    long here = received(claim);
    if (from != here) {
      throw RefusedException.conflict(
          "WRONG_OFFSET", "Resume the upload at offset %s, not %s.".formatted(here, from));
    }
    if (!writing.add(claim.stagingName())) {
      throw RefusedException.conflict("SENT_TWICE", "Another request is uploading this object.");
    }
    try {
      if (sharesParts && from < claim.bytes()) {
        catchUp(claim.stagingName(), from);
      }
      return new Incoming(claim, staging.open(claim.stagingName()));
    } catch (IOException | RuntimeException e) {
      writing.remove(claim.stagingName());
      throw e;
    }
  }

  private void catchUp(Bytes32 name, long length) throws IOException {
    if (staging.received(name) > length) {
      staging.drop(name);
    }
    try (Staging.Part local = staging.open(name)) {
      parts.catchUp(name, local, length);
    }
  }

  private void share(Bytes32 name, long length) throws IOException {
    long from = parts.received(name);
    if (length - from >= SHARED_PART_BYTES_MIN) {
      parts.add(name, from, length, staging.copyFrom(name, from));
    }
  }

  /** A part being uploaded. Bytes that arrive before an interruption are kept. */
  public final class Incoming implements AutoCloseable {
    private final Claim claim;
    private final Staging.Part part;

    private Incoming(Claim claim, Staging.Part part) {
      this.claim = claim;
      this.part = part;
    }

    /** Appends bytes, or rejects them if they would exceed the object's declared size. */
    public void write(byte[] bytes, int offset, int count) throws IOException {
      if (part.received() + count > claim.bytes()) {
        throw RefusedException.malformed(
            "OBJECT_TOO_LONG", "The upload exceeds the declared " + claim.bytes() + " bytes.");
      }
      part.write(bytes, offset, count);
    }

    /** Makes the received bytes durable. After the last part, verifies and stores the object. */
    @Override
    public void close() throws IOException {
      try {
        part.close();
        if (part.received() == claim.bytes()) {
          end(claim, part.root());
        } else if (sharesParts) {
          share(claim.stagingName(), part.received());
        }
      } finally {
        writing.remove(claim.stagingName());
      }
    }
  }

  private void end(Claim claim, Bytes32 root) throws IOException {
    if (!root.equals(claim.root())) {
      staging.drop(claim.stagingName());
      parts.drop(claim.stagingName());
      throw RefusedException.malformed(
          "OBJECT_ROOT_MISMATCH",
          "Expected content root %s, but got %s. The upload was discarded."
              .formatted(claim.root(), root));
    }
    store.put(root, staging.whole(claim.stagingName()));
    staging.drop(claim.stagingName());
    database.run(tx -> Holdings.markWhole(tx, root));
    parts.drop(claim.stagingName());
  }

  /** Creates an empty temporary file, for the caller to fill and pass to {@link #keep}. */
  public Path newUpload() throws IOException {
    return Files.createTempFile(folder, "upload-", "");
  }

  /**
   * Moves a complete file into the store. The caller must have computed its content root.
   *
   * @param admission runs under the quota lock, and throws if there is no space
   */
  public void keep(Claim claim, Path file, Consumer<Transaction> admission) throws IOException {
    database.run(tx -> {
      Holdings.lock(tx);
      admission.accept(tx);
      // Record the claim first, so that the object expires even if storing it fails.
      Holdings.put(tx, claim, limits.keepUnordered());
    });
    store.put(claim.root(), file);
    database.run(tx -> Holdings.markWhole(tx, claim.root()));
  }

  /** Rejects an order that names an object which its consumer has not fully uploaded. */
  public void requireWhole(Address consumer, Bytes32 orderHash, List<Bytes32> roots) {
    for (Bytes32 root : roots) {
      boolean here =
          database.transaction(tx ->
              Holdings.whole(tx, Claim.consumerHolder(consumer), root).orElse(false)
                  || Holdings.whole(tx, Claim.orderHolder(orderHash), root).orElse(false));
      if (!here) {
        throw RefusedException.conflict(
            "OBJECT_MISSING",
            "%s must finish uploading object %s before ordering.".formatted(consumer, root));
      }
    }
  }

  /** Transfers the consumer's uploads to the order, which keeps them for its lifetime. */
  public void keepFor(Address consumer, Bytes32 orderHash, List<Bytes32> roots) {
    database.run(tx -> {
      Holdings.lock(tx);
      for (Bytes32 root : roots) {
        Holdings.move(tx, Claim.consumerHolder(consumer), Claim.orderHolder(orderHash), root);
      }
    });
  }

  /**
   * Keeps an upload permanently as the model file with this SHA-256. The file still counts against
   * the quota of {@code registrar}, the account that uploaded it.
   */
  public void publish(Address registrar, Bytes32 root, String sha256) throws IOException {
    long length = bytes(Claim.consumerHolder(registrar), root);
    if (!hashes.of(root, length, () -> open(root, 0, length)).equals(sha256)) {
      throw RefusedException.malformed("OBJECT_ROOT_MISMATCH", "The upload has another SHA-256.");
    }
    database.run(tx -> {
      Holdings.lock(tx);
      Holdings.move(tx, Claim.consumerHolder(registrar), "model/" + sha256, root);
    });
  }

  public InputStream openPublished(String sha256) throws IOException {
    String holder = "model/" + sha256;
    Bytes32 root = database.transaction(tx -> Holdings.rootOf(tx, holder)).orElse(Bytes32.ZERO);
    return open(root, 0, bytes(holder, root));
  }

  /** Returns the size of a complete object of this holder, or throws NO_SUCH_OBJECT. */
  public long bytes(String holder, Bytes32 root) {
    return database.transaction(tx -> {
      if (!Holdings.whole(tx, holder, root).orElse(false)) {
        throw RefusedException.notFound(
            "NO_SUCH_OBJECT", "Object %s of %s was not found.".formatted(root, holder));
      }
      return Holdings.bytes(tx, holder, root).orElseThrow();
    });
  }

  /** Opens a byte range of an object. Call {@link #bytes} first to check its holder and size. */
  public InputStream open(Bytes32 root, long from, long length) throws IOException {
    try {
      return store.open(root, from, length);
    } catch (NoSuchFileException e) {
      throw RefusedException.unavailable(
          "OBJECT_ELSEWHERE",
          "Object " + root + " is not in this coordinator's store. Another one may have it.");
    }
  }

  public static void release(Transaction tx, String holder) {
    Holdings.release(tx, holder);
  }

  /** Removes expired ownership records, and deletes a batch of objects that have no owner. */
  public void sweep() {
    database.run(tx -> {
      Holdings.lock(tx);
      int _ = Holdings.expire(tx);
      for (Bytes32 root : Holdings.unheld(tx, DROPPED_AT_ONCE)) {
        delete(root);
        Holdings.drop(tx, root);
      }
    });
  }

  /** Deletes abandoned uploads. Every coordinator must run this for its own folder. */
  public void sweepIncoming() {
    try {
      staging.sweep(sharesParts ? LOCAL_COPY_AGE_MAX : limits.keepUnordered());
      parts.sweep(limits.keepUnordered());
    } catch (IOException e) {
      throw new UncheckedIOException("unfinished uploads cannot be removed", e);
    }
  }

  private void delete(Bytes32 root) {
    try {
      store.delete(root);
    } catch (IOException e) {
      throw new UncheckedIOException("object " + root + " cannot be deleted", e);
    }
  }

  /** Reports how full the store is, including the space reserved for volumes. */
  public HealthReading health() {
    long stored = database.transaction(Holdings::all);
    long bytes = stored + database.transaction(tx -> Holdings.reserved(tx));
    long capacity = limitsOnDisk(stored).bytesMax();
    String text = "objects: %d of %d bytes in %s".formatted(bytes, capacity, store.describe());
    return bytes > capacity / 10 * 9 ? HealthReading.degraded(text) : HealthReading.up(text);
  }

  @Override
  public void close() {
    store.close();
  }
}
