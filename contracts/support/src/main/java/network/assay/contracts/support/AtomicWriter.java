package network.assay.contracts.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/**
 * Writes a file by filling a draft beside it and renaming that. Readers see the old content or the
 * new. A write that fails keeps the old file and deletes the draft.
 */
public final class AtomicWriter {
  /**
   * Without options, permissions follow the umask, the folder must exist and nothing is flushed.
   */
  public enum Option {
    /** The file has mode 600 from its first byte. */
    OWNER_ONLY,
    CREATE_FOLDERS,
    /** After a power cut the file is complete, but it may be the old one. */
    FLUSH_FILE,
    /** With {@link #FLUSH_FILE}, the new file survives a power cut. */
    FLUSH_FOLDER,
    /** An existing file causes a {@link FileAlreadyExistsException}. */
    NEVER_REPLACE
  }

  /** Fills a draft, and may reject it by throwing. */
  @FunctionalInterface
  public interface Content<E extends Exception> {
    void writeTo(Path draft) throws IOException, E;
  }

  /** For a file that must be on disk when the write returns. */
  public static final AtomicWriter DURABLE =
      with(Option.CREATE_FOLDERS, Option.FLUSH_FILE, Option.FLUSH_FOLDER);

  /** Like {@link #DURABLE}, for a file that only its owner may read. */
  public static final AtomicWriter PRIVATE =
      with(Option.OWNER_ONLY, Option.CREATE_FOLDERS, Option.FLUSH_FILE, Option.FLUSH_FOLDER);

  /** For a file whose last write may be lost in a power cut. */
  public static final AtomicWriter CACHE = with(Option.CREATE_FOLDERS, Option.FLUSH_FILE);

  /** Like {@link #CACHE}, but a late write cannot bring back a folder that was removed. */
  public static final AtomicWriter STATE = with(Option.FLUSH_FILE);

  /** For a file that need not survive a power cut. */
  public static final AtomicWriter UNFLUSHED = with();

  private final Set<Option> options;

  private AtomicWriter(Set<Option> options) {
    this.options = options;
  }

  public static AtomicWriter with(Option... options) {
    return new AtomicWriter(Set.of(options));
  }

  /** Writes text as UTF-8. */
  public void write(Path file, String text) throws IOException {
    write(file, text.getBytes(UTF_8));
  }

  public void write(Path file, byte[] bytes) throws IOException {
    write(file, draft -> Files.write(draft, bytes));
  }

  /** The draft has a random, hidden name, so several writers may write one file at once. */
  public <E extends Exception> void write(Path file, Content<E> content) throws IOException, E {
    writeThrough(file.resolveSibling(".assay-" + UUID.randomUUID() + ".part"), file, content);
  }

  /**
   * Uses a draft of the caller's choice, for one writer at a time. The next attempt replaces what a
   * killed process left there, so large drafts do not pile up.
   */
  public <E extends Exception> void writeThrough(Path draft, Path file, Content<E> content)
      throws IOException, E {
    prepareFolder(file);
    Files.deleteIfExists(draft);
    try {
      if (options.contains(Option.OWNER_ONLY)) {
        var mode = PosixFilePermissions.fromString("rw-------");
        Files.createFile(draft, PosixFilePermissions.asFileAttribute(mode));
      }
      content.writeTo(draft);
      rename(draft, file);
    } catch (Throwable failure) {
      discard(draft, failure);
      throw failure;
    }
  }

  /**
   * Gives a finished file, such as a resumable download, its final name on the same file system. It
   * keeps its permissions, and stays where it is if it cannot be renamed.
   */
  public void publish(Path finished, Path file) throws IOException {
    prepareFolder(file);
    rename(finished, file);
  }

  /** Flushes a file or a folder. Unlike a FileChannel, this also works in an interrupted thread. */
  public static void flush(Path path) throws IOException {
    try (var channel = AsynchronousFileChannel.open(path)) {
      channel.force(true);
    }
  }

  private void prepareFolder(Path file) throws IOException {
    if (options.contains(Option.CREATE_FOLDERS) && !Files.isDirectory(folderOf(file))) {
      Files.createDirectories(folderOf(file));
    }
  }

  private void rename(Path draft, Path file) throws IOException {
    if (options.contains(Option.FLUSH_FILE)) {
      flush(draft);
    }
    if (options.contains(Option.NEVER_REPLACE)) {
      renameIfAbsent(draft, file);
    } else {
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    }
    if (options.contains(Option.FLUSH_FOLDER)) {
      flush(folderOf(file));
    }
  }

  /** A hard link fails atomically if the name is taken, but not every file system has links. */
  private static void renameIfAbsent(Path draft, Path file) throws IOException {
    try {
      Files.createLink(file, draft);
    } catch (UnsupportedOperationException | FileSystemException e) {
      Files.move(draft, file);
    }
    Files.deleteIfExists(draft);
  }

  private static void discard(Path draft, Throwable failure) {
    try {
      Files.deleteIfExists(draft);
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  private static Path folderOf(Path file) {
    return Objects.requireNonNull(file.toAbsolutePath().getParent());
  }
}
