package network.assay.agent.runtime.container.engine;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import network.assay.agent.runtime.container.engine.LocalFolder.Change;
import network.assay.contracts.support.UploadedFile;

/** Takes back the changes that an {@link UpdateJournal} lists. */
record UpdateUndo(LocalFolder local, SavedFolder saved) {
  /** Keeps a copy of each file that an update with {@code --overwrite} would replace. */
  void keepOverwritten() throws IOException {
    Map<String, UploadedFile> files = local.files();
    Map<String, UploadedFile> uploaded = saved.uploads(files.keySet()).orElse(Map.of());
    saved.overwritten().begin(uploaded);
    for (var file : files.entrySet()) {
      String path = file.getKey();
      if (!file.getValue().equals(uploaded.get(path))
          && !saved.isBlocked(path)
          && Files.exists(saved.file(path), NOFOLLOW_LINKS)) {
        saved.overwritten().keep(path, saved.file(path));
        local.changes().put(path, Change.OVERWRITTEN);
      }
    }
  }

  /** Deletes what earlier uploads created, unless a machine has changed it. */
  void withdraw(NavigableMap<String, Change> earlier) throws IOException {
    Map<String, UploadedFile> uploaded = uploads(earlier);
    // In descending order, a folder follows its files.
    for (var entry : earlier.descendingMap().entrySet()) {
      String path = entry.getKey();
      if (entry.getValue() == Change.CREATED_FOLDER && isEmptyFolder(path)) {
        Files.delete(saved.file(path));
      } else if (entry.getValue() == Change.CREATED && isAsUploaded(path, uploaded)) {
        Files.delete(saved.file(path));
        uploaded.remove(path);
      }
    }
    saved.writeUploads(uploaded);
  }

  /** Brings back this order's version of each replaced file, unless a machine has written it. */
  void revert(Map<String, Change> earlier) throws IOException {
    Map<String, UploadedFile> uploaded = uploads(earlier);
    for (var file : local.files().entrySet()) {
      Change change = earlier.get(file.getKey());
      if (change == Change.REPLACED && isAsUploaded(file.getKey(), uploaded)) {
        local.copyFile(file.getKey());
      }
      if (change == Change.REPLACED || change == Change.MATCHED) {
        uploaded.put(file.getKey(), file.getValue());
      }
    }
    restoreOverwritten(earlier, uploaded);
    saved.writeUploads(uploaded);
  }

  private void restoreOverwritten(Map<String, Change> earlier, Map<String, UploadedFile> uploaded)
      throws IOException {
    Map<String, UploadedFile> before = saved.overwritten().earlierUploads();
    for (var entry : earlier.entrySet()) {
      String path = entry.getKey();
      if (entry.getValue() == Change.OVERWRITTEN
          && !saved.isBlocked(path)
          && Files.isDirectory(Objects.requireNonNull(saved.file(path).getParent()))
          && saved.overwritten().restore(path, saved.file(path))) {
        uploaded.compute(path, (_, _) -> before.get(path));
      }
    }
  }

  private Map<String, UploadedFile> uploads(Map<String, Change> earlier) throws IOException {
    return new TreeMap<>(saved.uploads(earlier.keySet()).orElse(Map.of()));
  }

  private boolean isAsUploaded(String path, Map<String, UploadedFile> uploaded) throws IOException {
    UploadedFile last = uploaded.get(path);
    return last != null && !saved.isBlocked(path) && last.isAt(saved.file(path));
  }

  private boolean isEmptyFolder(String path) throws IOException {
    Path folder = saved.file(path);
    boolean hasOnlyFolders = !saved.isBlocked(path + "/any");
    return hasOnlyFolders && Files.isDirectory(folder) && SavedFolder.isEmpty(folder);
  }
}
