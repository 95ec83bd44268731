package network.assay.agent.runtime.container.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.support.UploadedFile;

/**
 * Lists the files that a service's updates have added to a folder since its last healthy revision.
 * One such file, such as a broken configuration, could keep that revision from starting again.
 *
 * @param fallback the id of the last healthy revision; empty if there is none
 * @param isUpdate whether the order is for another revision than that
 */
record AddedFiles(LocalFolder folder, String fallback, boolean isUpdate) {
  static AddedFiles of(LocalFolder folder, Map<String, String> env) {
    String fallback = env.getOrDefault(ServiceTerms.FALLBACK_VARIABLE, "");
    String revision = env.getOrDefault(ServiceTerms.REVISION_VARIABLE, fallback);
    return new AddedFiles(folder, fallback, !fallback.isEmpty() && !revision.equals(fallback));
  }

  /** Removes those that this order lacks. Call it before the order's files are copied. */
  void withdraw() throws IOException {
    Map<String, UploadedFile> added = read();
    if (added.keySet().removeAll(folder.withdraw(added.keySet()))) {
      write(added);
    }
  }

  /** Adds the files that an update has just created. */
  void recordCreated() throws IOException {
    if (isUpdate && !folder.created().isEmpty()) {
      Map<String, UploadedFile> added = read();
      added.putAll(folder.created());
      write(added);
    }
  }

  /** Entries under another id belong to an update that has succeeded since. */
  private Map<String, UploadedFile> read() throws IOException {
    String prefix = fallback + "/";
    Map<String, UploadedFile> added = new TreeMap<>();
    for (var entry : UploadedFile.read(file()).orElse(Map.of()).entrySet()) {
      if (entry.getKey().startsWith(prefix) && isUploadPath(entry.getKey())) {
        added.put(entry.getKey().substring(prefix.length()), entry.getValue());
      }
    }
    return added;
  }

  /** The list comes from a snapshot, so it may name a path outside the folder. */
  private static boolean isUploadPath(String path) {
    return path.indexOf('\0') < 0
        && Arrays.stream(path.split("/", -1))
            .noneMatch(name -> name.isEmpty() || name.startsWith("."));
  }

  private void write(Map<String, UploadedFile> added) throws IOException {
    Map<String, UploadedFile> entries = new TreeMap<>();
    added.forEach((path, file) -> entries.put(fallback + "/" + path, file));
    folder.writeRecord(file(), entries);
  }

  private Path file() {
    return folder.sibling(".added.");
  }
}
