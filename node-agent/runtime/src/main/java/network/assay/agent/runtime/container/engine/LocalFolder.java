package network.assay.agent.runtime.container.engine;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.files.Utf8Paths;
import network.assay.contracts.support.UploadedFile;

/**
 * Copies a consumer's edits into a folder of its volume, before any program runs. A restored
 * snapshot may be hostile, so no link in it is followed.
 */
final class LocalFolder {
  private final Path given;
  private final Path saved;
  private final int owner;
  private final long diskBytes;
  private final Map<String, UploadedFile> created = new TreeMap<>();

  /**
   * Pairs a local folder with its copy in the volume.
   *
   * @param given the files that came with the order
   * @param saved the folder in the volume
   * @param owner of the files that it creates
   */
  LocalFolder(Path given, Path saved, int owner, long diskBytes) {
    this.given = given;
    this.saved = saved;
    this.owner = owner;
    this.diskBytes = diskBytes;
  }

  /** What became of the edits. */
  enum Outcome {
    COPIED,
    /** Nothing was copied, because a file has changed on both sides. */
    CONFLICT,
    /** Nothing was copied, because files differ and it is unknown which side changed them. */
    NO_RECORD,
    /** Nothing was copied, because a link or a folder is where a file belongs, or the reverse. */
    BLOCKED
  }

  /** Fills a folder that the volume did not have. */
  void seed() throws IOException {
    Map<String, UploadedFile> local = local();
    copy(local.keySet(), local);
  }

  /**
   * Copies all edits or none, because the folder may hold a database.
   *
   * @param overwrites whether an edit also replaces what a machine wrote to that file
   * @param obstacles receives the paths because of which nothing is copied
   */
  Outcome update(boolean overwrites, Consumer<String> obstacles) throws IOException {
    Map<String, UploadedFile> local = local();
    Optional<Map<String, UploadedFile>> record = record(local.keySet());
    Map<String, UploadedFile> uploaded = new TreeMap<>(record.orElse(Map.of()));
    List<String> edited = new ArrayList<>();
    for (var file : local.entrySet()) {
      String path = file.getKey();
      if (file.getValue().equals(uploaded.get(path))) {
        continue;
      }
      if (isBlocked(path)) {
        obstacles.accept(path);
        return Outcome.BLOCKED;
      }
      if (!file.getValue().isAt(inVolume(path))) {
        edited.add(path);
      }
    }
    boolean isKnown = record.isPresent() || isEmpty();
    List<String> conflicts = isKnown ? changedByMachine(edited, uploaded) : edited;
    if (!overwrites && !conflicts.isEmpty()) {
      conflicts.forEach(obstacles);
      return isKnown ? Outcome.CONFLICT : Outcome.NO_RECORD;
    }
    uploaded.putAll(local);
    copy(edited, uploaded);
    return Outcome.COPIED;
  }

  /** The files that were copied and did not exist in the volume before. */
  Map<String, UploadedFile> created() {
    return created;
  }

  /** Deletes and returns those uploads that the order lacks, unless a machine has changed them. */
  Set<String> withdraw(Set<String> paths) throws IOException {
    Map<String, UploadedFile> uploaded = new TreeMap<>(record(paths).orElse(Map.of()));
    Set<String> deleted = new TreeSet<>();
    for (String path : paths) {
      UploadedFile last = uploaded.get(path);
      boolean isWanted = Files.isRegularFile(given.resolve(Utf8Paths.of(path)));
      if (last != null && !isWanted && !isBlocked(path) && last.isAt(inVolume(path))) {
        Files.delete(inVolume(path));
        deleted.add(path);
      }
    }
    if (uploaded.keySet().removeAll(deleted)) {
      writeRecord(recordFile(), uploaded);
    }
    return deleted;
  }

  private Map<String, UploadedFile> local() throws IOException {
    Map<String, UploadedFile> files = new TreeMap<>();
    if (Files.isDirectory(given)) {
      UploadedFile.allIn(given).forEach((path, file) -> files.put(Utf8Paths.text(path), file));
    }
    return files;
  }

  private Path inVolume(String path) {
    return saved.resolve(Utf8Paths.of(path));
  }

  private boolean isEmpty() throws IOException {
    try (Stream<Path> entries = Files.list(saved)) {
      return entries.findAny().isEmpty();
    }
  }

  /** A mount's name never starts with a dot, so no program sees a file whose prefix does. */
  Path sibling(String prefix) {
    return saved.resolveSibling(prefix + saved.getFileName());
  }

  private Path recordFile() {
    return sibling(".uploads.");
  }

  /** A forged record could have this host hash terabytes of sparse files. */
  private Optional<Map<String, UploadedFile>> record(Set<String> compared) throws IOException {
    return UploadedFile.read(recordFile()).filter(files -> fitsDisk(files, compared));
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

  private List<String> changedByMachine(List<String> paths, Map<String, UploadedFile> uploaded)
      throws IOException {
    List<String> changed = new ArrayList<>();
    for (String path : paths) {
      UploadedFile last = uploaded.get(path);
      Path file = inVolume(path);
      if (last == null ? Files.exists(file, NOFOLLOW_LINKS) : !last.isAt(file)) {
        changed.add(path);
      }
    }
    return changed;
  }

  private boolean isBlocked(String path) {
    Path file = inVolume(path);
    Path step = saved;
    for (Path name : Utf8Paths.of(path)) {
      if (!Files.isDirectory(step, NOFOLLOW_LINKS)) {
        return Files.exists(step, NOFOLLOW_LINKS);
      }
      step = step.resolve(name);
    }
    return Files.exists(file, NOFOLLOW_LINKS) && !Files.isRegularFile(file, NOFOLLOW_LINKS);
  }

  private void copy(Collection<String> paths, Map<String, UploadedFile> record) throws IOException {
    for (String path : paths) {
      copyFile(path, Objects.requireNonNull(record.get(path)));
    }
    writeRecord(recordFile(), record);
  }

  void writeRecord(Path file, Map<String, UploadedFile> files) throws IOException {
    if (!Files.isDirectory(file, NOFOLLOW_LINKS)) {
      UploadedFile.write(file, files);
      Disk.own(file, owner, "rw-r--r--");
    }
  }

  /** A replaced file keeps its owner and mode. MySQL ignores a file that anybody may change. */
  private void copyFile(String path, UploadedFile content) throws IOException {
    Path file = inVolume(path);
    createFolder(Objects.requireNonNull(file.getParent()));
    boolean isNew = Files.notExists(file, NOFOLLOW_LINKS);
    try (OutputStream out = Files.newOutputStream(file)) {
      long _ = Files.copy(given.resolve(Utf8Paths.of(path)), out);
    }
    if (isNew) {
      Disk.own(file, owner, "rwxr-xr-x");
      created.put(path, content);
    }
  }

  private void createFolder(Path folder) throws IOException {
    if (Files.notExists(folder, NOFOLLOW_LINKS)) {
      createFolder(Objects.requireNonNull(folder.getParent()));
      Disk.share(folder, owner);
    }
  }
}
