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
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.files.Utf8Paths;
import network.assay.contracts.support.UploadedFile;

/** Copies a consumer's edits into a folder of its volume, before any program runs. */
final class LocalFolder {
  private final Path given;
  private final SavedFolder saved;
  private final Map<String, Change> changes = new TreeMap<>();

  /** Pairs the files that came with the order with their copy in the volume. */
  LocalFolder(Path given, SavedFolder saved) {
    this.given = given;
    this.saved = saved;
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
    Map<String, UploadedFile> local = files();
    copy(local.keySet(), local);
  }

  /**
   * Copies all edits or none, because the folder may hold a database.
   *
   * @param overwrites whether an edit also replaces what a machine wrote to that file
   * @param obstacles receives the paths because of which nothing is copied
   */
  Outcome update(boolean overwrites, Consumer<String> obstacles) throws IOException {
    Map<String, UploadedFile> local = files();
    Optional<Map<String, UploadedFile>> record = saved.uploads(local.keySet());
    Map<String, UploadedFile> uploaded = new TreeMap<>(record.orElse(Map.of()));
    Set<String> edited = new TreeSet<>();
    for (var file : local.entrySet()) {
      String path = file.getKey();
      if (file.getValue().equals(uploaded.get(path))) {
        continue;
      }
      if (saved.isBlocked(path)) {
        obstacles.accept(path);
        return Outcome.BLOCKED;
      }
      if (!file.getValue().isAt(saved.file(path))) {
        edited.add(path);
      }
    }
    boolean isKnown = record.isPresent() || SavedFolder.isEmpty(saved.root());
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

  SavedFolder saved() {
    return saved;
  }

  Map<String, UploadedFile> files() throws IOException {
    Map<String, UploadedFile> files = new TreeMap<>();
    if (Files.isDirectory(given)) {
      UploadedFile.allIn(given).forEach((path, file) -> files.put(Utf8Paths.text(path), file));
    }
    return files;
  }

  private List<String> changedByMachine(Set<String> paths, Map<String, UploadedFile> uploaded)
      throws IOException {
    List<String> changed = new ArrayList<>();
    for (String path : paths) {
      UploadedFile last = uploaded.get(path);
      Path file = saved.file(path);
      if (last == null ? Files.exists(file, NOFOLLOW_LINKS) : !last.isAt(file)) {
        changed.add(path);
      }
    }
    return changed;
  }

  private void copy(Collection<String> paths, Map<String, UploadedFile> record) throws IOException {
    for (String path : paths) {
      copyFile(path);
    }
    saved.writeUploads(record);
  }

  /** A replaced file keeps its owner and mode. MySQL ignores a file that anybody may change. */
  void copyFile(String path) throws IOException {
    Path file = saved.file(path);
    createFolder(Objects.requireNonNull(file.getParent()));
    boolean isNew = Files.notExists(file, NOFOLLOW_LINKS);
    try (OutputStream out = Files.newOutputStream(file)) {
      long _ = Files.copy(given.resolve(Utf8Paths.of(path)), out);
    }
    if (isNew) {
      Disk.own(file, saved.owner(), "rwxr-xr-x");
      changes.put(path, Change.CREATED);
    }
  }

  private void createFolder(Path folder) throws IOException {
    if (Files.notExists(folder, NOFOLLOW_LINKS)) {
      createFolder(Objects.requireNonNull(folder.getParent()));
      Disk.share(folder, saved.owner());
      changes.put(Utf8Paths.text(saved.root().relativize(folder)), Change.CREATED_FOLDER);
    }
  }
}
