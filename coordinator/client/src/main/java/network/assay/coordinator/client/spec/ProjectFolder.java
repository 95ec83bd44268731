package network.assay.coordinator.client.spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import network.assay.contracts.protocol.text.SavedText;
import network.assay.coordinator.client.ConsumerException;

/** The folder of a Compose file, which bounds what the file may read and send. */
record ProjectFolder(Path path, ComposeOptions options) {
  static final String OUTSIDE =
      "is outside the file's folder: move it there, or add --allow-outside";

  static ProjectFolder of(Path file, ComposeOptions options) throws IOException {
    return new ProjectFolder(
        Objects.requireNonNull(file.toAbsolutePath().getParent()).toRealPath(), options);
  }

  /** Follows symbolic links. */
  boolean allows(Path file) {
    try {
      return options.allowOutside()
          || (Files.exists(file) ? file.toRealPath() : file.normalize()).startsWith(path);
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
