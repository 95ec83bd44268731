package network.assay.oracle.models.vllm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.files.DiskSpace;
import network.assay.oracle.inference.manifest.ModelException;

/** Installs a pinned vLLM from PyPI into Assay's cache, without its GPU kernels. */
public final class RendererInstallation {
  /** What new listings name. The static methods without a version are about this one. */
  public static final String VERSION = RendererRelease.NEWEST.version();

  private static final Pattern UNUSED =
      Pattern.compile(
          "extra ==|^(torchaudio|torchcodec|PyNv|flashinfer|tilelang|nvidia-|nvtx|fastsafe|instant|quack|tokenspeed|humming)");
  private static final List<String> PYTHONS =
      List.of("python3.12", "python3.13", "python3.11", "python3.14", "python3");
  private static final String NEW_ENOUGH =
      "import sys, ensurepip; sys.exit(not (3, 11) <= sys.version_info[:2] <= (3, 14))";
  private static final long DISK_BYTES = 8L << 30;

  private final RendererRelease release;
  private final Path home;

  private RendererInstallation(RendererRelease release) {
    this.release = release;
    this.home = release.home();
  }

  /** The installation of the version that a manifest names. */
  static RendererInstallation of(String version) {
    return new RendererInstallation(RendererRelease.named(version));
  }

  public static Path home() {
    return of(VERSION).home;
  }

  /** Why the renderer is missing and cannot be installed here. */
  public static Optional<String> obstacle() {
    return of(VERSION).findObstacle();
  }

  public static Path require(Consumer<String> progress) {
    return of(VERSION).program(progress);
  }

  private boolean isInstalled() {
    return Files.exists(home.resolve("complete"));
  }

  private Optional<String> findObstacle() {
    String attach =
        " Or run \"./assay models render\" on another host, and set vllm.renderer to its URL.";
    if (isInstalled()) {
      return Optional.empty();
    }
    if (!System.getProperty("os.name", "").equals("Linux")) {
      return Optional.of("vLLM's renderer needs Linux." + attach);
    }
    if ("1".equals(System.getenv("ASSAY_NO_INSTALL"))) {
      return Optional.of(
          "vLLM's renderer is not installed, and ASSAY_NO_INSTALL is set. Unset it." + attach);
    }
    return python().isPresent()
        ? Optional.empty()
        : Optional.of("vLLM's renderer needs Python 3.11 to 3.14 with venv. Install it." + attach);
  }

  /** The {@code vllm} program. The first call downloads about 4 GB. */
  Path program(Consumer<String> progress) {
    findObstacle()
        .ifPresent(cause -> {
          throw new ModelException(cause);
        });
    try {
      return CacheFiles.locked(
          Path.of(home + ".lock"),
          () -> {
            if (!isInstalled()) {
              progress.accept(
                  "Installing the renderer of vLLM %s into %s (7 GB; log: %s)"
                      .formatted(release.version(), home, log()));
              install();
            }
            return home.resolve("bin/vllm");
          });
    } catch (IOException e) {
      throw new ModelException(
          "The renderer was not installed: %s. See %s.".formatted(e.getMessage(), log()), e);
    }
  }

  private void install() throws IOException {
    CacheFiles.deleteTree(home);
    DiskSpace.require(Files.createDirectories(home), DISK_BYTES);
    Files.deleteIfExists(log());
    String pip = home.resolve("bin/pip").toString();
    run(List.of(python().orElseThrow(), "-m", "venv", home.toString()));
    run(
        List.of(
            pip,
            "install",
            "--no-compile",
            "--no-cache-dir",
            "--no-deps",
            "vllm==" + release.version()));
    Path requirements = Files.write(home.resolve("requirements.txt"), requirements());
    run(
        List.of(
            pip,
            "install",
            "--no-compile",
            "--no-cache-dir",
            "--requirement",
            requirements.toString()));
    Files.createFile(home.resolve("complete"));
  }

  private List<String> requirements() throws IOException {
    String prefix = "Requires-Dist: ";
    try (Stream<Path> found =
        Files.find(
            home.resolve("lib"),
            4,
            (path, _) -> path.endsWith("vllm-" + release.version() + ".dist-info/METADATA"))) {
      Stream<String> own =
          Files.readAllLines(
                  found.findAny().orElseThrow(() -> new IOException("vLLM has no metadata")))
              .stream()
              .filter(line -> line.startsWith(prefix))
              .map(line -> line.substring(prefix.length()))
              .filter(UNUSED.asPredicate().negate());
      return Stream.concat(own, release.pins().stream()).toList();
    }
  }

  private static Optional<String> python() {
    return PYTHONS.stream()
        .filter(name -> {
          try {
            return new ProcessBuilder(name, "-c", NEW_ENOUGH).start().onExit().join().exitValue()
                == 0;
          } catch (IOException _) {
            return false;
          }
        })
        .findFirst();
  }

  private void run(List<String> command) throws IOException {
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
            .start();
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException("\"" + String.join(" ", command) + "\" failed");
    }
  }

  private Path log() {
    return Path.of(home + ".log");
  }
}
