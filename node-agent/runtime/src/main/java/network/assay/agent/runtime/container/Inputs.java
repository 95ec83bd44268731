package network.assay.agent.runtime.container;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.InputFile;
import network.assay.agent.execute.container.Sandbox.InputSource;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.files.Utf8Paths;
import network.assay.contracts.protocol.content.ContentHasher;

/** Copies a run's input files into place, and checks each against its content root. */
final class Inputs {
  private Inputs() {}

  /** Writes the inputs. Returns a description of the first mismatch, or empty if all match. */
  static Optional<String> lay(ContainerSpec spec, InputSource source, Path into)
      throws IOException {
    StateFiles.removeAll(into);
    Files.createDirectories(into);
    readable(into);
    for (InputFile input : spec.inputs()) {
      Path file = into.resolve(Utf8Paths.of(input.path()));
      Path parent = file.getParent();
      if (parent != null) {
        Files.createDirectories(parent);
      }
      Optional<Path> verified = source.verified(input).map(Path::of);
      if (verified.isPresent()) {
        link(verified.get(), file);
        continue;
      }
      Optional<String> wrong = copy(input, source, file);
      if (wrong.isPresent()) {
        return wrong;
      }
    }
    try (var all = Files.walk(into)) {
      for (Path path : all.toList()) {
        readable(path);
      }
    }
    return Optional.empty();
  }

  private static void link(Path existing, Path file) throws IOException {
    try {
      Files.createLink(file, existing);
    } catch (FileSystemException _) {
      // Hard links can fail, for example across file systems, so copy the file.
      Files.copy(existing, file);
    }
  }

  private static void readable(Path path) throws IOException {
    String mode = Files.isDirectory(path) ? "rwxr-xr-x" : "r-xr-xr-x";
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
  }

  private static Optional<String> copy(InputFile input, InputSource source, Path file)
      throws IOException {
    ContentHasher hasher = new ContentHasher();
    try (InputStream in = source.open(input);
        OutputStream out = Files.newOutputStream(file)) {
      byte[] buffer = new byte[64 * 1024];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        hasher.write(buffer, 0, read);
        if (hasher.length() > input.bytes()) {
          return Optional.of(
              "Input %s is longer than the declared %s bytes."
                  .formatted(input.path(), input.bytes()));
        }
        out.write(buffer, 0, read);
      }
    }
    long length = hasher.length();
    var root = hasher.root();
    if (length != input.bytes() || !root.equals(input.root())) {
      return Optional.of(
          "Input %s must have %d bytes with content root %s, but has %d bytes with %s."
              .formatted(input.path(), input.bytes(), input.root(), length, root));
    }
    return Optional.empty();
  }
}
