package network.assay.coordinator.client.inference;

import static network.assay.contracts.support.AtomicWriter.Option.FLUSH_FILE;
import static network.assay.contracts.support.AtomicWriter.Option.OWNER_ONLY;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.GroupCommit;
import network.assay.contracts.support.AtomicWriter;
import org.jspecify.annotations.Nullable;

/** The client's private files. One process uses a folder at a time. */
final class DataFolder implements AutoCloseable {
  private static final Pattern ID_FILE = Pattern.compile("0x[0-9a-f]{64}\\.json");

  private final Path root;
  private final FileChannel lock;

  DataFolder(Path root) throws IOException {
    this.root = root;
    Files.createDirectories(root);
    lock =
        FileChannel.open(root.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (!tryLock()) {
      lock.close();
      throw new IOException("Another proxy uses " + root + ". Stop it, or choose another --data.");
    }
  }

  private boolean tryLock() throws IOException {
    try {
      return lock.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false;
    }
  }

  /** A subfolder with one JSON file for each id. */
  Section section(String name) throws IOException {
    Path folder = Files.createDirectories(root.resolve(name));
    return new Section(
        folder,
        new GroupCommit<>(
            Integer.MAX_VALUE,
            waiting -> {
              try {
                AtomicWriter.flush(folder);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
              return waiting;
            }),
        new AtomicReference<>());
  }

  record EmptyFile(Path path, Instant created) {}

  record Section(
      Path folder, GroupCommit<Path, Path> syncs, AtomicReference<@Nullable EmptyFile> newest) {
    Path file(Bytes32 id) {
      return folder.resolve(id.hex() + ".json");
    }

    /** Replaces the file in one step. Only its owner can read it. */
    void write(Bytes32 id, byte[] content) throws IOException {
      stage(id, content);
      sync();
    }

    /** The same, but a power cut before the next {@link #sync} may bring the old file back. */
    void stage(Bytes32 id, byte[] content) throws IOException {
      AtomicWriter.with(OWNER_ONLY, FLUSH_FILE).write(file(id), content);
    }

    /** Creates an empty file, whose time may be a few seconds early. */
    void touch(Bytes32 id) throws IOException {
      if (!link(file(id))) {
        newest.set(new EmptyFile(Files.createFile(file(id)), Instant.now()));
      }
      sync();
    }

    /** A hard link costs far less than a new inode. */
    private boolean link(Path file) {
      EmptyFile known = newest.get();
      if (known == null || known.created().plusSeconds(5).isBefore(Instant.now())) {
        return false;
      }
      try {
        Files.createLink(file, known.path());
        return true;
      } catch (IOException | UnsupportedOperationException _) {
        return false;
      }
    }

    /** Concurrent requests share one flush of the folder. */
    void sync() throws IOException {
      try {
        syncs.run(folder);
      } catch (UncheckedIOException e) {
        throw new IOException(e.getMessage(), e);
      }
    }

    void deleteOlder(Instant time, Predicate<Bytes32> mayGo) throws IOException {
      try (var files =
          Files.newDirectoryStream(
              folder, file -> ID_FILE.matcher(file.getFileName().toString()).matches())) {
        for (Path file : files) {
          Bytes32 id = Bytes32.fromHex(file.getFileName().toString().replace(".json", ""));
          if (mayGo.test(id) && modified(id).isBefore(time)) {
            Files.delete(file);
          }
        }
      }
    }

    List<Bytes32> ids() throws IOException {
      try (Stream<Path> files = Files.list(folder)) {
        return files
            .map(file -> file.getFileName().toString())
            .filter(ID_FILE.asMatchPredicate())
            .map(name -> Bytes32.fromHex(name.substring(0, name.indexOf('.'))))
            .toList();
      }
    }

    Instant modified(Bytes32 id) throws IOException {
      return Files.getLastModifiedTime(file(id)).toInstant();
    }
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
