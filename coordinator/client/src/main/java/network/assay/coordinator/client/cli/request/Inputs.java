package network.assay.coordinator.client.cli.request;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import network.assay.contracts.protocol.FileNames;
import network.assay.contracts.protocol.FilePackage;
import network.assay.coordinator.client.ConsumerException;

/** Finds the files that a container's inputs stand for, and lists them for the user. */
public final class Inputs {
  private final SortedMap<String, Path> files = new TreeMap<>();
  private final Predicate<Path> isPrivate;
  private final Consumer<String> say;

  private Inputs(Predicate<Path> isPrivate, Consumer<String> say) {
    this.isPrivate = isPrivate;
    this.say = say;
  }

  /**
   * Replaces each folder by its files.
   *
   * @param named files and folders, by path below /assay/in; the empty path is /assay/in itself
   * @param isPrivate tells the wallet's key and the folder of orders, which are never sent
   */
  static SortedMap<String, Path> expand(
      Map<String, Path> named, Predicate<Path> isPrivate, Consumer<String> say) {
    Inputs inputs = new Inputs(isPrivate, say);
    named.forEach((name, path) -> {
      try {
        inputs.add(name, path);
      } catch (IOException e) {
        throw ConsumerException.unreadable(path, e);
      }
    });
    return inputs.files;
  }

  static void list(SortedMap<String, Path> files, boolean sealed, Consumer<String> say) {
    if (files.isEmpty()) {
      return;
    }
    say.accept(
        "The job sends these files. "
            + (sealed
                ? "They are sealed to its device."
                : "The coordinator and the oracles can read them, unless you add --seal device."));
    files.forEach((name, file) ->
        say.accept(
            "  %s (%s) as /assay/in/%s".formatted(file, size(file.toFile().length()), name)));
  }

  /** Such as {@code 8 B} or {@code 1.5 GiB}. */
  public static String size(long bytes) {
    int power = Math.min(4, (63 - Long.numberOfLeadingZeros(Math.max(1, bytes))) / 10);
    return power == 0
        ? bytes + " B"
        : String.format(
                Locale.ROOT, "%.1f %ciB", bytes / Math.pow(1_024, power), "KMGT".charAt(power - 1))
            .replace(".0 ", " ");
  }

  private void add(String name, Path path) throws IOException {
    if (isPrivate.test(path)) {
      throw new ConsumerException(
          "PRIVATE_INPUT",
          path + " is your wallet's key or part of the --orders folder, and is never sent.");
    }
    if (!Files.readAttributes(path, BasicFileAttributes.class).isDirectory()) {
      put(name, path);
      return;
    }
    Folder folder = new Folder(name.isEmpty() ? "" : name + "/", path, path.toRealPath());
    Files.walkFileTree(folder.real, folder);
    if (folder.count == 0) {
      throw new ConsumerException("INPUT_COUNT", "The folder " + path + " has no file to send.");
    }
  }

  private void put(String name, Path file) {
    FileNames.require(name);
    files.put(name, file);
    if (files.size() > FilePackage.FILES_MAX_EXTENDED) {
      throw new ConsumerException(
          "INPUT_COUNT",
          "A job takes at most %d input files. Pack the rest into an archive."
              .formatted(FilePackage.FILES_MAX_EXTENDED));
    }
  }

  /** Leaves out hidden entries, such as .env and .git, and links to them or out of the folder. */
  private final class Folder extends SimpleFileVisitor<Path> {
    private final String prefix;
    private final Path given;
    private final Path real;
    private int count;

    Folder(String prefix, Path given, Path real) {
      this.prefix = prefix;
      this.given = given;
      this.real = real;
    }

    @Override
    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
      return folder.equals(real) || isSent(folder)
          ? FileVisitResult.CONTINUE
          : FileVisitResult.SKIP_SUBTREE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      if (!isSent(file)) {
        return FileVisitResult.CONTINUE;
      }
      if (!Files.isRegularFile(file) || !file.toRealPath().startsWith(real)) {
        leaveOut(file, "not a file inside the folder");
      } else if (("/" + real.relativize(file.toRealPath())).contains("/.")) {
        leaveOut(file, "a link to a hidden file; name it with --input to send it");
      } else {
        put(prefix + real.relativize(file), given.resolve(real.relativize(file)));
        count++;
      }
      return FileVisitResult.CONTINUE;
    }

    private boolean isSent(Path entry) {
      boolean secret = isPrivate.test(entry);
      if (secret || entry.getFileName().toString().startsWith(".")) {
        leaveOut(entry, secret ? "holds your keys" : "hidden; name it with --input to send it");
        return false;
      }
      return true;
    }

    private void leaveOut(Path entry, String why) {
      String shown = FileNames.quoted(given.resolve(real.relativize(entry)).toString());
      say.accept("Not sent: %s (%s).".formatted(shown, why));
    }
  }
}
