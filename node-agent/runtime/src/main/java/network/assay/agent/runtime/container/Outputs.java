package network.assay.agent.runtime.container;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import network.assay.agent.execute.container.OutputFile;
import network.assay.agent.execute.container.OutputRule;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.files.Utf8Paths;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.FileNames;
import network.assay.contracts.protocol.content.ContentHasher;

/**
 * Collects a container's output files, accepting only regular files under declared paths. Each path
 * component is opened relative to an open directory without following links, so that a container
 * cannot pass off a host file as its result.
 */
final class Outputs {
  /** Thrown when the container's outputs do not match their declaration. */
  static final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    RefusedException(String message) {
      super(message);
    }
  }

  private final Path into;
  private final Set<ContainerFeature> features;
  private final List<OutputFile> taken = new ArrayList<>();

  private Outputs(Path into, Set<ContainerFeature> features) {
    this.features = features;
    this.into = into;
  }

  /**
   * Copies every declared output to {@code into}, naming each copy by its index in the result.
   *
   * @return the files, sorted by path
   */
  static List<OutputFile> collect(
      Path out, List<OutputRule> rules, Set<ContainerFeature> features, Path into)
      throws IOException, RefusedException {
    StateFiles.removeAll(into);
    Files.createDirectories(into);
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(out)) {
      return collect(secure(stream), rules, features, into);
    }
  }

  static List<OutputFile> collect(
      SecureDirectoryStream<Path> root,
      List<OutputRule> rules,
      Set<ContainerFeature> features,
      Path into)
      throws IOException, RefusedException {
    Outputs outputs = new Outputs(into, features);
    List<OutputRule> ordered =
        rules.stream().sorted(Comparator.comparing(OutputRule::path)).toList();
    for (OutputRule rule : ordered) {
      outputs.take(root, rule);
    }
    return List.copyOf(outputs.taken);
  }

  private static SecureDirectoryStream<Path> secure(DirectoryStream<Path> stream)
      throws IOException {
    if (stream instanceof SecureDirectoryStream<Path> secure) {
      return secure;
    }
    throw new IOException("this system cannot open a folder without following links");
  }

  /** The number of files and bytes that an output rule still allows. */
  private static final class Budget {
    final OutputRule rule;
    int files;
    long bytes;

    Budget(OutputRule rule) {
      this.rule = rule;
      this.files = rule.filesMax();
      this.bytes = rule.bytesMax();
    }
  }

  private void take(SecureDirectoryStream<Path> root, OutputRule rule)
      throws IOException, RefusedException {
    int before = taken.size();
    if (rule.path().equals(ContainerJob.Output.EVERYTHING)) {
      below(root, "", new Budget(rule));
    } else {
      descend(root, rule.path().split("/", -1), 0, new Budget(rule));
    }
    if (taken.size() == before && !features.contains(ContainerFeature.OPTIONAL_OUTPUTS)) {
      throw new RefusedException("The declared output " + rule.path() + " is missing.");
    }
  }

  private void descend(SecureDirectoryStream<Path> folder, String[] names, int at, Budget budget)
      throws IOException, RefusedException {
    Path name = Utf8Paths.of(names[at]);
    if (isMissing(folder, name)) {
      return;
    }
    if (at == names.length - 1) {
      entry(folder, name, budget.rule.path(), budget);
      return;
    }
    if (!attributes(folder, name, budget.rule.path()).isDirectory()) {
      throw new RefusedException(
          "Output %s cannot be read, because %s is not a folder."
              .formatted(budget.rule.path(), name));
    }
    try (SecureDirectoryStream<Path> next = open(folder, name, budget.rule.path())) {
      descend(next, names, at + 1, budget);
    }
  }

  private static boolean isMissing(SecureDirectoryStream<Path> folder, Path name)
      throws IOException {
    try {
      BasicFileAttributes _ = attributes(folder, name, "");
      return false;
    } catch (RefusedException _) {
      return true;
    }
  }

  /** Opens a subdirectory. Rejects it if it was replaced by a link after it was checked. */
  private static SecureDirectoryStream<Path> open(
      SecureDirectoryStream<Path> folder, Path name, String shown)
      throws IOException, RefusedException {
    try {
      return folder.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS);
    } catch (IOException e) {
      refuseLink(folder, name, shown);
      throw e;
    }
  }

  private static SeekableByteChannel openFile(
      SecureDirectoryStream<Path> folder, Path name, String shown)
      throws IOException, RefusedException {
    try {
      return folder.newByteChannel(
          name, Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
    } catch (IOException e) {
      refuseLink(folder, name, shown);
      throw e;
    }
  }

  private static void refuseLink(SecureDirectoryStream<Path> folder, Path name, String shown)
      throws IOException, RefusedException {
    if (attributes(folder, name, shown).isSymbolicLink()) {
      throw new RefusedException("Output " + shown + " was replaced by a symbolic link.");
    }
  }

  private static BasicFileAttributes attributes(
      SecureDirectoryStream<Path> folder, Path name, String shown)
      throws IOException, RefusedException {
    try {
      return folder
          .getFileAttributeView(name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
          .readAttributes();
    } catch (NoSuchFileException e) {
      throw new RefusedException("The declared output " + shown + " is missing.");
    }
  }

  private void entry(SecureDirectoryStream<Path> folder, Path name, String shown, Budget budget)
      throws IOException, RefusedException {
    BasicFileAttributes attributes = attributes(folder, name, shown);
    if (attributes.isRegularFile()) {
      file(folder, name, shown, attributes.size(), budget);
    } else if (attributes.isDirectory()) {
      try (SecureDirectoryStream<Path> next = open(folder, name, shown)) {
        below(next, shown + "/", budget);
      }
    } else {
      String got = attributes.isSymbolicLink() ? "a symbolic link" : "neither file nor folder";
      throw new RefusedException(
          "Output %s may contain only regular files, but %s is %s."
              .formatted(budget.rule.path(), shown, got));
    }
  }

  private void below(SecureDirectoryStream<Path> folder, String prefix, Budget budget)
      throws IOException, RefusedException {
    // Sort the entries, so that the same outputs are always listed in the same order.
    TreeMap<String, Path> paths = new TreeMap<>();
    for (Path child : folder) {
      if (paths.size() > budget.rule.filesMax() + FileNames.DEPTH_MAX) {
        throw tooMany(budget);
      }
      paths.put(validPath(prefix, child.getFileName()), child.getFileName());
    }
    for (var child : paths.entrySet()) {
      entry(folder, child.getValue(), child.getKey(), budget);
    }
  }

  /** Validates an output's path and returns it. The depth limit also bounds the traversal. */
  private String validPath(String prefix, Path name) throws RefusedException {
    String text = Utf8Paths.text(name);
    String path = prefix + text;
    Optional<String> rule = FileNames.violation(path);
    if (!features.contains(ContainerFeature.FILE_NAMES) && !FileNames.isPlain(path)) {
      rule = Optional.of("plain names (letters, digits, . _ -), at most 8 deep");
    } else if (rule.isEmpty() && !Utf8Paths.of(text).equals(name)) {
      rule = Optional.of("names in UTF-8");
    }
    if (rule.isPresent()) {
      throw new RefusedException(
          "The output path " + FileNames.quoted(path) + " is invalid. Use " + rule.get() + ".");
    }
    return path;
  }

  private static RefusedException tooMany(Budget budget) {
    return new RefusedException(
        "Output %s exceeds its limit of %s files."
            .formatted(budget.rule.path(), budget.rule.filesMax()));
  }

  private void file(
      SecureDirectoryStream<Path> folder, Path name, String shown, long size, Budget budget)
      throws IOException, RefusedException {
    budget.files--;
    budget.bytes -= size;
    if (budget.files < 0) {
      throw tooMany(budget);
    }
    if (budget.bytes < 0) {
      throw new RefusedException(
          "Output %s exceeds its limit of %s bytes at %s."
              .formatted(budget.rule.path(), budget.rule.bytesMax(), shown));
    }
    ContentHasher hasher = new ContentHasher();
    try (SeekableByteChannel from = openFile(folder, name, shown);
        InputStream in = Channels.newInputStream(from);
        OutputStream to = Files.newOutputStream(into.resolve(Integer.toString(taken.size())))) {
      byte[] buffer = new byte[64 * 1024];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        if (hasher.length() + read > size) {
          throw new RefusedException("Output " + shown + " grew while it was being read.");
        }
        hasher.write(buffer, 0, read);
        to.write(buffer, 0, read);
      }
    }
    if (features.contains(ContainerFeature.REPLAYED)) {
      // Sync to disk: oracles would treat an output lost in a power cut as withheld evidence.
      try (FileChannel kept = FileChannel.open(into.resolve(Integer.toString(taken.size())))) {
        kept.force(true);
      }
    }
    taken.add(new OutputFile(shown, hasher.length(), hasher.root()));
  }
}
