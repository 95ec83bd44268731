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
import java.util.NavigableMap;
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
  private final Map<String, Change> changes = new TreeMap<>();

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

  /** What an upload did to one path. */
  enum Change {
    CREATED,
    CREATED_FOLDER,
    REPLACED,
    /** It was replaced, and {@link OverwrittenFiles} has its earlier content. */
    OVERWRITTEN,
    /** The volume had this content already, so only the record changed. */
    MATCHED;

    /** The effect of both. Replacing a file does not change where it came from. */
    Change followedBy(Change later) {
      return later == CREATED || later == CREATED_FOLDER ? later : this;
    }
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
    Set<String> edited = new TreeSet<>();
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
    boolean isKnown = record.isPresent() || isEmpty(saved);
    Collection<String> conflicts = isKnown ? changedByMachine(edited, uploaded) : edited;
    if (!overwrites && !conflicts.isEmpty()) {
      conflicts.forEach(obstacles);
      return isKnown ? Outcome.CONFLICT : Outcome.NO_RECORD;
    }
    for (var file : local.entrySet()) {
      if (!file.getValue().equals(uploaded.put(file.getKey(), file.getValue()))) {
        changes.putIfAbsent(
            file.getKey(), edited.contains(file.getKey()) ? Change.REPLACED : Change.MATCHED);
      }
    }
    copy(edited, uploaded);
    return Outcome.COPIED;
  }

  /** What {@link #seed} or {@link #update} has done, by path. */
  Map<String, Change> changes() {
    return changes;
  }

  /** Deletes what earlier uploads created, unless a machine has changed it. */
  void withdraw(NavigableMap<String, Change> earlier) throws IOException {
    Map<String, UploadedFile> uploaded = new TreeMap<>(record(earlier.keySet()).orElse(Map.of()));
    // In descending order, a folder follows its files.
    for (var entry : earlier.descendingMap().entrySet()) {
      String path = entry.getKey();
      if (entry.getValue() == Change.CREATED_FOLDER && isEmptyFolder(path)) {
        Files.delete(inVolume(path));
      } else if (entry.getValue() == Change.CREATED && isAsUploaded(path, uploaded)) {
        Files.delete(inVolume(path));
        uploaded.remove(path);
      }
    }
    writeRecord(uploaded);
  }

  /** Brings back this order's version of each replaced file, unless a machine has written it. */
  void revert(Map<String, Change> earlier) throws IOException {
    Map<String, UploadedFile> uploaded = new TreeMap<>(record(earlier.keySet()).orElse(Map.of()));
    for (var file : local().entrySet()) {
      Change change = earlier.get(file.getKey());
      if (change == Change.REPLACED && isAsUploaded(file.getKey(), uploaded)) {
        copyFile(file.getKey());
      }
      if (change == Change.REPLACED || change == Change.MATCHED) {
        uploaded.put(file.getKey(), file.getValue());
      }
    }
    restoreOverwritten(earlier, uploaded);
    writeRecord(uploaded);
  }

  private void restoreOverwritten(Map<String, Change> earlier, Map<String, UploadedFile> uploaded)
      throws IOException {
    Map<String, UploadedFile> before = overwritten().earlierUploads();
    for (var entry : earlier.entrySet()) {
      String path = entry.getKey();
      if (entry.getValue() == Change.OVERWRITTEN
          && !isBlocked(path)
          && Files.isDirectory(Objects.requireNonNull(inVolume(path).getParent()))
          && overwritten().restore(path, inVolume(path))) {
        uploaded.compute(path, (_, _) -> before.get(path));
      }
    }
  }

  OverwrittenFiles overwritten() {
    return new OverwrittenFiles(sibling(".overwritten."), owner);
  }

  /** Keeps a copy of each file that an update with {@code overwrites} would replace. */
  void keepOverwritten() throws IOException {
    Map<String, UploadedFile> uploaded = record(local().keySet()).orElse(Map.of());
    overwritten().begin(uploaded);
    for (var file : local().entrySet()) {
      String path = file.getKey();
      if (!file.getValue().equals(uploaded.get(path))
          && !isBlocked(path)
          && Files.exists(inVolume(path), NOFOLLOW_LINKS)) {
        overwritten().keep(path, inVolume(path));
        changes.put(path, Change.OVERWRITTEN);
      }
    }
  }

  private boolean isAsUploaded(String path, Map<String, UploadedFile> uploaded) throws IOException {
    UploadedFile last = uploaded.get(path);
    return last != null && !isBlocked(path) && last.isAt(inVolume(path));
  }

  private boolean isEmptyFolder(String path) throws IOException {
    boolean hasOnlyFolders = !isBlocked(path + "/any");
    return hasOnlyFolders && Files.isDirectory(inVolume(path)) && isEmpty(inVolume(path));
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

  private static boolean isEmpty(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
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

  private List<String> changedByMachine(Set<String> paths, Map<String, UploadedFile> uploaded)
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
      copyFile(path);
    }
    writeRecord(record);
  }

  private void writeRecord(Map<String, UploadedFile> record) throws IOException {
    if (!Files.isDirectory(recordFile(), NOFOLLOW_LINKS)) {
      UploadedFile.write(recordFile(), record);
      ownRecord(recordFile());
    }
  }

  void ownRecord(Path file) throws IOException {
    Disk.own(file, owner, "rw-r--r--");
  }

  /** A replaced file keeps its owner and mode. MySQL ignores a file that anybody may change. */
  private void copyFile(String path) throws IOException {
    Path file = inVolume(path);
    createFolder(Objects.requireNonNull(file.getParent()));
    boolean isNew = Files.notExists(file, NOFOLLOW_LINKS);
    try (OutputStream out = Files.newOutputStream(file)) {
      long _ = Files.copy(given.resolve(Utf8Paths.of(path)), out);
    }
    if (isNew) {
      Disk.own(file, owner, "rwxr-xr-x");
      changes.put(path, Change.CREATED);
    }
  }

  private void createFolder(Path folder) throws IOException {
    if (Files.notExists(folder, NOFOLLOW_LINKS)) {
      createFolder(Objects.requireNonNull(folder.getParent()));
      Disk.share(folder, owner);
      changes.put(Utf8Paths.text(saved.relativize(folder)), Change.CREATED_FOLDER);
    }
  }
}
