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
 * Large files of consumers and jobs: bounded before a byte is read, checked against their content
 * root before anybody is given them, gone when nobody holds them. The database says what there is;
 * the bytes lie in the {@link ObjectStore}.
 */
public final class StoredObjects implements AutoCloseable {
  /** Of one request; a whole object comes in as many as it needs. */
  public static final long PART_BYTES_MAX = 64L << 20;

  /**
   * SQL for the holdings that count against quotas. A whole object counts once for a consumer,
   * however many of its orders hold it. Unfinished uploads each take their own space.
   */
  public static final String COUNTED =
      """
      (SELECT consumer, holder, bytes FROM holdings WHERE holder LIKE 'volume/%'
       UNION ALL
       SELECT consumer, min(holder), max(bytes) FROM holdings JOIN objects USING (root)
       WHERE holder NOT LIKE 'volume/%' GROUP BY consumer, root, CASE WHEN NOT whole THEN holder END) AS counted
      """;

  private static final int DROPPED_AT_ONCE = 20;

  /** Each shared part costs an object and a row, so smaller ones wait for more bytes. */
  private static final int SHARED_PART_BYTES_MIN = 1 << 20;

  /** Another replica may have finished the upload. */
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
   * How much may be kept, in bytes.
   *
   * @param bytesMax of everything; what was sent and not ordered with may take half of it
   * @param consumerBytesMax of one consumer's inputs and results
   * @param objectBytesMax of one object
   * @param keepUnordered how long what was sent waits for an order
   * @param volumeBytesPerDollar how far a dollar of rent lets its volume grow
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

  /** The limits of a store that holds this many bytes, and whose disk may be below its limit. */
  public Limits limitsOnDisk(long storedBytes) {
    return new Limits(
        storedBytes + Math.min(limits.bytesMax() - storedBytes, store.freeBytes()),
        limits.consumerBytesMax(),
        limits.objectBytesMax(),
        limits.keepUnordered(),
        limits.volumeBytesPerDollar());
  }

  /** Until the transaction ends, no other one admits an object or reserves space. */
  public static void lock(Transaction tx) {
    Holdings.lock(tx);
  }

  /**
   * @param folder for what is still coming
   */
  public StoredObjects(Database database, ObjectStore store, Path folder, Limits limits)
      throws IOException {
    this(database, store, folder, limits, false);
  }

  /** With {@code sharesParts}, other replicas can continue an upload, at the cost of a copy. */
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
   * Takes room for an object. Again is the same, and lets it wait anew.
   *
   * @throws RefusedException where there is none, by name: nothing was taken then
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
      return; // One more order of the same file needs no space.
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

  /** How many bytes of it are here for good; all of them where it is whole. */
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
    // A longer local copy is that of an upload which another replica has discarded.
    long shared = parts.received(name);
    return local > shared && local - shared < SHARED_PART_BYTES_MIN ? local : shared;
  }

  /**
   * Opens the next part of an object for which room was taken.
   *
   * @param from where the part begins: behind what is here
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

  /** A part on its way. Whatever came before it broke off counts. */
  public final class Incoming implements AutoCloseable {
    private final Claim claim;
    private final Staging.Part part;

    private Incoming(Claim claim, Staging.Part part) {
      this.claim = claim;
      this.part = part;
    }

    /** Takes bytes; refuses the first that the object cannot have. */
    public void write(byte[] bytes, int offset, int count) throws IOException {
      if (part.received() + count > claim.bytes()) {
        throw RefusedException.malformed(
            "OBJECT_TOO_LONG", "The upload exceeds the declared " + claim.bytes() + " bytes.");
      }
      part.write(bytes, offset, count);
    }

    /** Effects: what came is durable; with the last byte the object is checked and there. */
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

  /** A new file in the folder of unfinished uploads, for {@link #keep}. */
  public Path newUpload() throws IOException {
    return Files.createTempFile(folder, "upload-", "");
  }

  /**
   * Stores a whole file whose content root the caller has computed, and takes the file over.
   *
   * @param admission refuses it if there is no room, while no other object is admitted
   */
  public void keep(Claim claim, Path file, Consumer<Transaction> admission) throws IOException {
    database.run(tx -> {
      Holdings.lock(tx);
      admission.accept(tx);
      // It expires even if storing it fails.
      Holdings.put(tx, claim, limits.keepUnordered());
    });
    store.put(claim.root(), file);
    database.run(tx -> Holdings.markWhole(tx, claim.root()));
  }

  /** Refuses an order with an object that its consumer did not send whole. */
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

  /** Keeps what an order was made with, as long as the order. */
  public void keepFor(Address consumer, Bytes32 orderHash, List<Bytes32> roots) {
    database.run(tx -> {
      Holdings.lock(tx);
      for (Bytes32 root : roots) {
        Holdings.move(tx, Claim.consumerHolder(consumer), Claim.orderHolder(orderHash), root);
      }
    });
  }

  /**
   * Keeps a registrar's upload for good, as the model file with this hash. It stays within the
   * registrar's quota.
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

  /** How long an object is that this holder holds whole. */
  public long bytes(String holder, Bytes32 root) {
    return database.transaction(tx -> {
      if (!Holdings.whole(tx, holder, root).orElse(false)) {
        throw RefusedException.notFound(
            "NO_SUCH_OBJECT", "Object %s of %s was not found.".formatted(root, holder));
      }
      return Holdings.bytes(tx, holder, root).orElseThrow();
    });
  }

  /** So many bytes of it; ask {@link #bytes} first. */
  public InputStream open(Bytes32 root, long from, long length) throws IOException {
    try {
      return store.open(root, from, length);
    } catch (NoSuchFileException e) {
      throw RefusedException.unavailable(
          "OBJECT_ELSEWHERE",
          "Object " + root + " is not in this coordinator's store. Another one may have it.");
    }
  }

  /** Lets go of all that this holder held, in a transaction of the caller's. */
  public static void release(Transaction tx, String holder) {
    Holdings.release(tx, holder);
  }

  /** One round: drops what nobody holds any more. */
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

  /** One round of each coordinator: drops what was begun here and is not gone on with. */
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

  /** How full it is, with the space that volumes have reserved. */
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
