package network.assay.testchain.devnet;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.CacheFiles;

/**
 * The pinned Hardhat in the user's cache, and a Node.js that can run it.
 *
 * @param folder has the npm packages
 * @param node the program
 */
record HardhatInstallation(Path folder, Path node) {
  private static final List<String> PINS = List.of("package.json", "package-lock.json");
  private static final long STEP_TIMEOUT_MINUTES = 15;

  /** Hardhat needs Node.js 22.13, and the rest of the project only 20. */
  private static final String VERSION_TEST =
      "const [a, b] = process.versions.node.split('.').map(Number); process.exit(a * 100 + b < 2213 ? 1 : 0)";

  /**
   * Installs what is missing.
   *
   * @throws DevnetException if that is not possible here
   */
  static HardhatInstallation get() {
    Path cache = CacheFiles.cacheHome(System.getenv()).resolve("assay/hardhat");
    try {
      Files.createDirectories(cache);
      return CacheFiles.locked(cache.resolve("lock"), () -> install(cache, node(cache)));
    } catch (IOException e) {
      throw new DevnetException("Cannot install Hardhat in " + cache + ": " + e.getMessage(), e);
    }
  }

  /** A command that finds this Node.js first on its PATH and sends no telemetry. */
  ProcessBuilder command(List<String> words) {
    ProcessBuilder command = new ProcessBuilder(words).directory(folder.toFile());
    command
        .environment()
        .merge(
            "PATH", String.valueOf(node.getParent()), (old, bin) -> bin + File.pathSeparator + old);
    command.environment().put("HARDHAT_DISABLE_TELEMETRY", "true");
    return command;
  }

  private static HardhatInstallation install(Path cache, Path node) throws IOException {
    Path pins = AssayHome.find().resolve("test-chain/devnet/hardhat");
    String version = Keccak.hash(Files.readAllBytes(pins.resolve(PINS.getLast()))).hex();
    Path folder = cache.resolve(version.substring(2, 18));
    HardhatInstallation hardhat = new HardhatInstallation(folder, node);
    if (Files.notExists(folder.resolve("complete"))) {
      Files.createDirectories(folder);
      for (String pin : PINS) {
        Files.copy(pins.resolve(pin), folder.resolve(pin), StandardCopyOption.REPLACE_EXISTING);
      }
      // npm leaves out Hardhat's native engine when an older Node.js runs it.
      require(hardhat.command(List.of("npm", "ci", "--ignore-scripts", "--no-audit")), cache);
      Files.createFile(folder.resolve("complete"));
    }
    return hardhat;
  }

  private static Path node(Path cache) throws IOException {
    Path prefix = cache.resolve("node");
    Path own = prefix.resolve("bin/node");
    for (Path node : Stream.concat(onPath("node").stream(), Stream.of(own)).toList()) {
      if (Files.isExecutable(node)
          && succeeds(new ProcessBuilder(node.toString(), "-e", VERSION_TEST), cache)) {
        return node;
      }
    }
    Optional<Path> conda =
        Stream.of("micromamba", "mamba", "conda")
            .flatMap(name -> onPath(name).stream())
            .findFirst();
    if (conda.isEmpty()) {
      throw new DevnetException(
          "Hardhat needs Node.js 22.13 or later. Put it, or micromamba, on the PATH.");
    }
    List<String> create = new ArrayList<>(List.of(conda.get().toString(), "create", "-y", "-p"));
    create.addAll(
        List.of(prefix.toString(), "--override-channels", "-c", "conda-forge", "nodejs>=22.13"));
    require(new ProcessBuilder(create), cache);
    return own;
  }

  private static Optional<Path> onPath(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .map(folder -> Path.of(folder, program).toAbsolutePath())
        .filter(Files::isExecutable)
        .findFirst();
  }

  private static void require(ProcessBuilder command, Path cache) throws IOException {
    if (!succeeds(command, cache)) {
      String output = Files.readString(cache.resolve("install.log"), StandardCharsets.ISO_8859_1);
      throw new IOException(
          String.join(" ", command.command())
              + " failed: "
              + output.substring(Math.max(0, output.length() - 500)));
    }
  }

  private static boolean succeeds(ProcessBuilder command, Path cache) throws IOException {
    Process process =
        command
            .redirectErrorStream(true)
            .redirectOutput(cache.resolve("install.log").toFile())
            .start();
    try {
      process.getOutputStream().close();
      return process.waitFor(STEP_TIMEOUT_MINUTES, TimeUnit.MINUTES) && process.exitValue() == 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      process.destroyForcibly();
    }
  }
}
