package network.assay.coordinator.client.cli.request;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A container's command, such as {@code python job.py}. Arguments that name files below the current
 * folder are uploaded, and replaced by their paths in the container. An argument that names a
 * folder is replaced only if that folder is an input.
 *
 * @param argv the command inside the container
 * @param files the files to upload, by path below /assay/in
 */
record ContainerArguments(List<String> argv, SortedMap<String, Path> files) {
  private static final String FOLDER = "/assay/in/";

  /**
   * @param inputs the explicit inputs, by path below /assay/in
   * @param here the folder against which arguments are resolved
   */
  static ContainerArguments of(List<String> words, Map<String, Path> inputs, Path here) {
    SortedMap<String, Path> files = new TreeMap<>(inputs);
    List<String> argv =
        words.stream()
            .map(word -> isSent(here, word, inputs) ? sent(files, here, word) : word)
            .toList();
    return new ContainerArguments(argv, files);
  }

  private static String sent(SortedMap<String, Path> files, Path here, String word) {
    String name = Path.of(word).normalize().toString();
    files.putIfAbsent(name, here.resolve(name));
    return FOLDER + name;
  }

  /** Whether an argument names a file to upload. Paths outside the folder are never uploaded. */
  private static boolean isSent(Path here, String word, Map<String, Path> inputs) {
    if (word.isBlank() || word.indexOf('\0') >= 0 || word.length() > 255) {
      return false;
    }
    Path path = Path.of(word).normalize();
    if (path.isAbsolute() || path.startsWith("..")) {
      return false;
    }
    boolean isInput = !path.toString().isEmpty() && inputs.containsKey(path.toString());
    return Files.isRegularFile(here.resolve(path))
        || (isInput && Files.isDirectory(here.resolve(path)));
  }
}
