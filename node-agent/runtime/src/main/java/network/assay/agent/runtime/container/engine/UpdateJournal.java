package network.assay.agent.runtime.container.engine;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Properties;
import java.util.TreeMap;
import network.assay.agent.runtime.container.engine.LocalFolder.Change;
import network.assay.contracts.protocol.service.internal.ServiceTerms;

/**
 * Lists what a service's updates have changed in a folder since its last healthy revision. One such
 * file, for example a broken configuration, could keep that revision from starting again.
 *
 * @param fallback the id of the last healthy revision; empty if there is none
 * @param isFallback whether this order runs that revision
 */
record UpdateJournal(LocalFolder folder, String fallback, boolean isFallback) {
  /** No uploaded path starts with a dot. */
  private static final String FALLBACK_KEY = ".fallback";

  private static final long BYTES_MAX = 32 << 20;

  static UpdateJournal of(LocalFolder folder, Map<String, String> env) {
    return new UpdateJournal(
        folder,
        env.getOrDefault(ServiceTerms.FALLBACK_VARIABLE, ""),
        ServiceTerms.runsFallback(env));
  }

  /** Takes back what failed updates left. Call it before the order's files are copied. */
  void undoFailedUpdates() throws IOException {
    NavigableMap<String, Change> changes = read();
    if (changes.isEmpty()) {
      folder.saved().overwritten().clear();
      return;
    }
    undo().withdraw(changes);
    if (isFallback) {
      undo().revert(changes);
      folder.saved().overwritten().clear();
      Files.delete(file());
    }
  }

  /**
   * Prepares an order with {@code --overwrite}, and returns whether that applies. A revision keeps
   * the option, although it is meant for its first start.
   */
  boolean allowOverwriting() throws IOException {
    if (!fallback.isEmpty() && !isFallback) {
      undo().keepOverwritten();
    }
    return !isFallback;
  }

  /** Adds what this order has changed, if it is an update. */
  void recordChanges() throws IOException {
    if (fallback.isEmpty() || isFallback || Files.isDirectory(file(), NOFOLLOW_LINKS)) {
      return;
    }
    NavigableMap<String, Change> changes = read();
    folder.changes().forEach((path, change) -> changes.merge(path, change, Change::followedBy));
    Properties lines = new Properties();
    lines.setProperty(FALLBACK_KEY, fallback);
    changes.forEach((path, change) -> lines.setProperty(path, change.name()));
    Files.deleteIfExists(file());
    try (OutputStream out = Files.newOutputStream(file(), StandardOpenOption.CREATE_NEW)) {
      lines.store(out, "What updates have changed since the last healthy revision");
    }
    folder.saved().ownRecord(file());
  }

  /** A journal with another fallback belongs to an update that has succeeded since. */
  private NavigableMap<String, Change> read() throws IOException {
    Properties lines = load();
    NavigableMap<String, Change> changes = new TreeMap<>();
    if (fallback.isEmpty() || !fallback.equals(lines.getProperty(FALLBACK_KEY))) {
      return changes;
    }
    for (String path : lines.stringPropertyNames()) {
      Arrays.stream(Change.values())
          .filter(change -> isUploadPath(path) && change.name().equals(lines.getProperty(path)))
          .forEach(change -> changes.put(path, change));
    }
    return changes;
  }

  /** Empty if the file is missing or damaged. */
  private Properties load() throws IOException {
    Properties lines = new Properties();
    if (Files.isRegularFile(file(), NOFOLLOW_LINKS) && Files.size(file()) <= BYTES_MAX) {
      try (InputStream in = Files.newInputStream(file())) {
        lines.load(in);
      } catch (IllegalArgumentException _) {
        lines.clear();
      }
    }
    return lines;
  }

  /** The journal comes from a snapshot, so it may name a path outside the folder. */
  private static boolean isUploadPath(String path) {
    return path.indexOf('\0') < 0
        && Arrays.stream(path.split("/", -1))
            .noneMatch(name -> name.isEmpty() || name.startsWith("."));
  }

  private UpdateUndo undo() {
    return new UpdateUndo(folder, folder.saved());
  }

  private Path file() {
    return folder.saved().sibling(".updates.");
  }
}
