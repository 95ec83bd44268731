package network.assay.agent.runtime.container.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.UUID;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.support.AtomicWriter;
import network.assay.contracts.support.UploadedFile;

/**
 * Copies of the files that an update has replaced with {@code --overwrite}. The owner has no other
 * copy of what a machine wrote, so a rollback needs these. They are in the volume, and may be
 * forged.
 */
record OverwrittenFiles(Path folder, int owner) {
  /** Keeps the record of uploads as it was before the first such update. */
  void begin(Map<String, UploadedFile> uploaded) throws IOException {
    if (!exists()) {
      clear();
      Disk.share(folder, owner);
      UploadedFile.write(recordFile(), uploaded);
      Disk.own(recordFile(), owner, "rw-r--r--");
    }
  }

  /** Keeps only a file's first version. Call {@link #begin} first. */
  void keep(String path, Path file) throws IOException {
    if (Files.notExists(copyOf(path), NOFOLLOW_LINKS)) {
      Files.copy(file, copyOf(path), StandardCopyOption.COPY_ATTRIBUTES);
    }
  }

  /** Returns whether there was a copy. */
  boolean restore(String path, Path file) throws IOException {
    boolean hasCopy = exists() && Files.isRegularFile(copyOf(path), NOFOLLOW_LINKS);
    if (hasCopy) {
      AtomicWriter.UNFLUSHED.publish(copyOf(path), file);
    }
    return hasCopy;
  }

  Map<String, UploadedFile> earlierUploads() throws IOException {
    return exists() ? UploadedFile.read(recordFile()).orElse(Map.of()) : Map.of();
  }

  void clear() throws IOException {
    StateFiles.removeAll(folder);
  }

  private boolean exists() {
    return Files.isDirectory(folder, NOFOLLOW_LINKS);
  }

  private Path recordFile() {
    return folder.resolve("uploads");
  }

  /** The names are flat, so that no path leads through a link. */
  private Path copyOf(String path) {
    return folder.resolve(UUID.nameUUIDFromBytes(path.getBytes(UTF_8)).toString());
  }
}
