package network.assay.oracle.collateral;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.oracle.verify.attest.Collateral;

/**
 * A thread-safe disk cache of collateral. Each item is a file named by the SHA-256 of its kind, key
 * and content. An in-memory index is built from the files' headers.
 *
 * <p>Files are written atomically (temporary file, fsync, rename, directory fsync), and temporary
 * files left by a crash are removed on the next open. Every read checks the content's hash, and a
 * corrupt item is deleted. Several processes may share a folder; a lock file serialises their
 * writes.
 */
public final class CollateralCache implements AutoCloseable {
  private static final String SUFFIX = ".item";

  private static final Object IN_THIS_PROCESS = new Object();

  private final Path folder;
  private final Limits limits;
  private final FileChannel lock;
  private final Map<String, Entry> index = new TreeMap<>();
  private long bytes;

  private CollateralCache(Path folder, Limits limits, FileChannel lock) {
    this.folder = folder;
    this.limits = limits;
    this.lock = lock;
  }

  /**
   * The cache's size limits. To stay within them, expired items are evicted first, then those that
   * expire soonest.
   */
  public record Limits(int itemsMax, long bytesMax) {
    public Limits {
      if (itemsMax < 1 || bytesMax < CollateralItem.BYTES_MAX) {
        throw new IllegalArgumentException(
            "expected room for at least one item, got " + itemsMax + " and " + bytesMax + " bytes");
      }
    }

    public static Limits defaults() {
      return new Limits(20_000, 512L * 1024 * 1024);
    }
  }

  public record Entry(
      Collateral.Kind kind,
      String key,
      Validity validity,
      String source,
      String sha256,
      int length,
      String identity) {
    String fileName() {
      return identity + SUFFIX;
    }

    static Entry of(CollateralItem item) {
      return new Entry(
          item.kind(),
          item.key(),
          item.validity(),
          item.source(),
          item.sha256(),
          item.length(),
          item.identity());
    }
  }

  /** Opens the cache in a folder, creating the folder if necessary. */
  public static CollateralCache open(Path folder, Limits limits) {
    try {
      Files.createDirectories(folder);
      FileChannel lock =
          FileChannel.open(
              folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      CollateralCache cache = new CollateralCache(folder, limits, lock);
      cache.locked(() -> cache.load(true));
      return cache;
    } catch (IOException e) {
      throw new CollateralException(
          "CACHE_UNUSABLE", e.toString(), "a folder to keep collateral in, at " + folder, e);
    }
  }

  /** Rebuilds the index from the folder, to pick up changes by other processes. */
  public synchronized void refresh() {
    run("read", () -> load(false));
  }

  private void load(boolean clean) throws IOException {
    index.clear();
    bytes = 0;
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : files) {
        String name = String.valueOf(file.getFileName());
        if (name.endsWith(SUFFIX)) {
          ItemFile.readHeader(file)
              .filter(entry -> entry.fileName().equals(name))
              .ifPresent(this::remember);
        } else if (clean && name.endsWith(ItemFile.UNFINISHED)) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  private void remember(Entry entry) {
    Entry before = index.put(entry.fileName(), entry);
    bytes += entry.length() - (before == null ? 0 : before.length());
  }

  private void forget(Entry entry) throws IOException {
    Files.deleteIfExists(folder.resolve(entry.fileName()));
    if (index.remove(entry.fileName()) != null) {
      bytes -= entry.length();
    }
  }

  /**
   * Stores an item durably, unless the cache already has it.
   *
   * @param now the time that decides which items count as expired during eviction
   */
  public synchronized Entry put(CollateralItem item, Instant now) {
    Entry entry = Entry.of(item);
    run("write", () -> locked(() -> store(item, entry, now)));
    return entry;
  }

  private void store(CollateralItem item, Entry entry, Instant now) throws IOException {
    Path target = folder.resolve(entry.fileName());
    if (index.containsKey(entry.fileName()) && ItemFile.read(target).isPresent()) {
      return;
    }
    makeRoom(entry, now);

    ItemFile.writeAtomically(target, ItemFile.encode(item));
    remember(entry);
  }

  private void makeRoom(Entry fresh, Instant now) throws IOException {
    if (index.size() < limits.itemsMax() && bytes + fresh.length() <= limits.bytesMax()) {
      return;
    }
    Comparator<Entry> leastUseful =
        Comparator.comparing((Entry entry) -> !entry.validity().until().isBefore(now))
            .thenComparing(entry -> entry.validity().until())
            .thenComparing(Entry::sha256);
    for (Entry entry : index.values().stream().sorted(leastUseful).toList()) {
      forget(entry);
      if (index.size() < limits.itemsMax() && bytes + fresh.length() <= limits.bytesMax()) {
        return;
      }
    }
  }

  /** Returns all entries, sorted by kind and key. */
  public synchronized List<Entry> list() {
    return index.values().stream()
        .sorted(
            Comparator.comparing(Entry::kind)
                .thenComparing(Entry::key)
                .thenComparing(entry -> entry.validity().from())
                .thenComparing(Entry::sha256))
        .toList();
  }

  /** Reads an item, or returns empty if its file is missing or corrupt. */
  public synchronized Optional<CollateralItem> read(Entry entry) {
    Path file = folder.resolve(entry.fileName());
    Optional<CollateralItem> item = ItemFile.read(file);
    if (item.isEmpty() && index.containsKey(entry.fileName()) && !ItemFile.isUnreadable(file)) {
      run("write", () -> locked(() -> forget(entry)));
    }
    return item;
  }

  public synchronized long bytes() {
    return bytes;
  }

  @FunctionalInterface
  private interface Work {
    void run() throws IOException;
  }

  /**
   * Runs the work under the folder's file lock. Threads also synchronize on a static monitor,
   * because locking a file twice within one JVM throws instead of waiting.
   */
  private void locked(Work work) throws IOException {
    synchronized (IN_THIS_PROCESS) {
      try (FileLock held = lock.lock()) {
        if (!held.isValid()) {
          throw new IOException("the lock of " + folder + " was taken away");
        }
        work.run();
      }
    }
  }

  private void run(String what, Work work) {
    try {
      work.run();
    } catch (IOException e) {
      throw new CollateralException(
          "CACHE_UNUSABLE", e.toString(), "to " + what + " the collateral in " + folder, e);
    }
  }

  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException e) {
      throw new CollateralException("CACHE_UNUSABLE", e.toString(), "to close " + folder, e);
    }
  }
}
