package network.assay.coordinator.client.spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import network.assay.contracts.protocol.text.SavedText;
import network.assay.coordinator.client.ConsumerException;

/** The folder of a Compose file, which bounds what the file may read and send. */
record ProjectFolder(Path path, ComposeOptions options) {
  static final String OUTSIDE =
      "is outside the file's folder, or hidden in your home folder: move it, or add --allow-outside";

  static ProjectFolder of(Path file, ComposeOptions options) throws IOException {
    return new ProjectFolder(
        Objects.requireNonNull(file.toAbsolutePath().getParent()).toRealPath(), options);
  }

  /** Follows symbolic links. */
  boolean allows(Path file) {
    return options.allowOutside() || (real(file).startsWith(path) && !isHiddenInHome(real(file)));
  }

  /** Whether the path from this folder to the file, or to its link's target, has a hidden part. */
  boolean isHidden(Path file) {
    return Stream.of(file, real(file))
        .flatMap(each -> Stream.of(path.relativize(each).toString().split("/", -1)))
        .anyMatch(part -> part.startsWith(".") && !part.equals(".."));
  }

  /** A project in the home folder owns its .env, but not ~/.ssh or ~/.cache. */
  private boolean isHiddenInHome(Path file) {
    Path home = real(home());
    return home.startsWith(path)
        && file.startsWith(home)
        && home.relativize(file).toString().startsWith(".")
        && !file.equals(path.resolve(".env"));
  }

  private static Path real(Path file) {
    try {
      return Files.exists(file) ? file.toRealPath() : file.normalize();
    } catch (IOException e) {
      throw ConsumerException.unreadable(file, e);
    }
  }

  void require(Path file, String setting) {
    if (options.isPrivate().test(file)) {
      throw ComposeTool.problem(setting + ": " + file + " holds your keys, and is never sent.");
    }
    if (!allows(file)) {
      throw ComposeTool.problem(setting + ": " + file + " " + OUTSIDE + ".");
    }
  }

  Path home() {
    return Path.of(options.shell().getOrDefault("HOME", System.getProperty("user.home")));
  }

  Path resolve(String source) {
    return (source.matches("~(/.*)?")
            ? home().resolve("." + source.substring(1))
            : path.resolve(source))
        .normalize();
  }

  static String text(Path file) throws IOException {
    if (!Files.isRegularFile(file) || Files.size(file) > 4L * SpecText.BYTES_MAX) {
      throw ComposeTool.problem(file + " must be a local file of at most 256 KiB.");
    }
    try {
      return SavedText.decode(Files.readAllBytes(file), file.toString()).text();
    } catch (SavedText.NotTextException e) {
      throw ComposeTool.problem(String.valueOf(e.getMessage()));
    }
  }
}
