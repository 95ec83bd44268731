package network.assay.contracts.service;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;

/** Writes small files that are complete or absent after a crash or a power cut. */
public final class NewFiles {
  private NewFiles() {}

  /**
   * Creates a file that only its owner can read.
   *
   * @throws ConfigProblem if it exists or cannot be written
   */
  public static void create(Path file, byte[] content) {
    try {
      Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
      Files.createDirectories(folder);
      Path part = Files.createTempFile(folder, ".assay-", ".part"); // mode 600
      try {
        Files.write(part, content, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        link(part, file);
      } finally {
        Files.deleteIfExists(part);
      }
    } catch (FileAlreadyExistsException e) {
      throw new ConfigProblem(
          "The file " + e.getFile() + " exists and is not overwritten. Move it first.", e);
    } catch (IOException e) {
      throw new ConfigProblem("Cannot write " + file + ": " + e.getMessage(), e);
    }
  }

  /** Creates or replaces a file that only its owner can read. It is on disk when this returns. */
  public static void replace(Path file, byte[] content) throws IOException {
    replace(file, content, "rw-------");
  }

  /** The same for a file without secrets, whose permissions follow the umask. */
  public static void replaceReadable(Path file, byte[] content) throws IOException {
    replace(file, content, "rw-rw-rw-");
  }

  private static void replace(Path file, byte[] content, String permissions) throws IOException {
    Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
    Files.createDirectories(folder);
    stage(file, content, permissions);
    sync(folder);
  }

  /**
   * Like {@link #replace} in a folder that exists, but the caller must {@link #sync} that folder.
   */
  public static void stage(Path file, byte[] content) throws IOException {
    stage(file, content, "rw-------");
  }

  private static void stage(Path file, byte[] content, String permissions) throws IOException {
    Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
    var mode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    Path part = Files.createTempFile(folder, ".assay-", ".part", mode);
    try {
      Files.write(part, content);
      sync(part);
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      Files.deleteIfExists(part);
      throw e;
    }
  }

  /** Flushes a file or a folder. Unlike a FileChannel, this also works in an interrupted thread. */
  public static void sync(Path path) throws IOException {
    try (var channel = AsynchronousFileChannel.open(path)) {
      channel.force(true);
    }
  }

  /** A hard link fails atomically if the name is taken, but not every file system has links. */
  private static void link(Path part, Path file) throws IOException {
    try {
      Files.createLink(file, part);
    } catch (UnsupportedOperationException | FileSystemException e) {
      Files.move(part, file);
    }
  }

  /**
   * Creates the missing files in order, so a repeated call completes an interrupted one.
   *
   * @throws ConfigProblem before anything is written, if a file exists with other content
   */
  public static void createAll(SequencedMap<Path, byte[]> files) {
    List<String> conflicts =
        files.entrySet().stream()
            .filter(file -> differs(file.getKey(), file.getValue()))
            .map(file -> file.getKey().toString())
            .toList();
    if (!conflicts.isEmpty()) {
      throw new ConfigProblem(
          "These files exist with other content and are not overwritten: %s. Move them away and run the command again."
              .formatted(String.join(", ", conflicts)));
    }
    files.forEach((file, content) -> {
      if (!Files.exists(file)) {
        create(file, content);
      }
    });
  }

  private static boolean differs(Path file, byte[] content) {
    try {
      return Files.exists(file)
          && (Files.size(file) != content.length
              || !Arrays.equals(Files.readAllBytes(file), content));
    } catch (IOException e) {
      throw new ConfigProblem("Cannot read " + file + ": " + e.getMessage(), e);
    }
  }
}
