package network.assay.agent.runtime.container.engine;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.files.Utf8Paths;
import network.assay.contracts.support.UploadedFile;

/**
 * A local folder's copy in a volume, with the record of its uploads. A restored snapshot may be
 * hostile, so no link in it is followed.
 *
 * @param owner of the files that are created in it
 */
record SavedFolder(Path root, int owner, long diskBytes) {
  Path file(String path) {
    return root.resolve(Utf8Paths.of(path));
  }

  /** Whether a link or a folder is where this file belongs, or a file where its folder does. */
  boolean isBlocked(String path) {
    Path step = root;
    for (Path name : Utf8Paths.of(path)) {
      if (!Files.isDirectory(step, NOFOLLOW_LINKS)) {
        return Files.exists(step, NOFOLLOW_LINKS);
      }
      step = step.resolve(name);
    }
    return Files.exists(step, NOFOLLOW_LINKS) && !Files.isRegularFile(step, NOFOLLOW_LINKS);
  }

  static boolean isEmpty(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.findAny().isEmpty();
    }
  }

  /** A mount's name never starts with a dot, so no program sees a file whose prefix does. */
  Path sibling(String prefix) {
    return root.resolveSibling(prefix + root.getFileName());
  }

  OverwrittenFiles overwritten() {
    return new OverwrittenFiles(sibling(".overwritten."), owner);
  }

  /**
   * The record of uploads, unless the compared files exceed the disk. A forged record could have
   * this host hash terabytes of sparse files.
   */
  Optional<Map<String, UploadedFile>> uploads(Set<String> compared) throws IOException {
    return UploadedFile.read(recordFile()).filter(files -> fitsDisk(files, compared));
  }

  void writeUploads(Map<String, UploadedFile> uploads) throws IOException {
    if (!Files.isDirectory(recordFile(), NOFOLLOW_LINKS)) {
      UploadedFile.write(recordFile(), uploads);
      ownRecord(recordFile());
    }
  }

  void ownRecord(Path file) throws IOException {
    Disk.own(file, owner, "rw-r--r--");
  }

  private Path recordFile() {
    return sibling(".uploads.");
  }

  private boolean fitsDisk(Map<String, UploadedFile> files, Set<String> compared) {
    long leftBytes = diskBytes;
    for (var file : files.entrySet()) {
      if (compared.contains(file.getKey())) {
        leftBytes -= file.getValue().bytes();
      }
      if (leftBytes < 0) {
        return false;
      }
    }
    return true;
  }
}
