package network.assay.coordinator.client.inference;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.NewFiles;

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
    return new Section(Files.createDirectories(root.resolve(name)));
  }

  record Section(Path folder) {
    Path file(Bytes32 id) {
      return folder.resolve(id.hex() + ".json");
    }

    /** Replaces the file in one step. Only its owner can read it. */
    void write(Bytes32 id, byte[] content) throws IOException {
      NewFiles.replace(file(id), content);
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
