package network.assay.testchain.devnet.besu;

import java.io.File;
import java.io.FileNotFoundException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.service.CacheFiles;

/** Finds Besu in BESU_HOME, on the PATH, among the downloads, or as a Docker image. */
public final class BesuLocator {
  private BesuLocator() {}

  /**
   * Returns the first Besu found. Nothing is downloaded or pulled.
   *
   * @throws FileNotFoundException with a message that says how to get Besu
   */
  public static BesuProgram find(Map<String, String> environment) throws FileNotFoundException {
    String home = environment.getOrDefault("BESU_HOME", "");
    if (!home.isBlank()) {
      return release(Path.of(home))
          .orElseThrow(() ->
              new FileNotFoundException(
                  "BESU_HOME is "
                      + home
                      + ", which has no executable bin/besu. Set it to an unpacked Besu release,"
                      + " or unset it."));
    }
    return onPath("besu", environment)
        .<BesuProgram>map(BesuProgram.Local::new)
        .or(() -> release(downloadFolder(environment)))
        .or(() ->
            onPath("docker", environment)
                .map(BesuProgram.Docker::new)
                .filter(BesuProgram.Docker::hasImage))
        .orElseThrow(() ->
            new FileNotFoundException(
                "Besu is not installed. Run './assay devnet install-besu' or 'docker pull "
                    + BesuProgram.Docker.IMAGE
                    + "', or set BESU_HOME to an unpacked release."));
  }

  /** Where a downloaded release is kept. */
  public static Path downloadFolder(Map<String, String> environment) {
    return CacheFiles.cacheHome(environment).resolve("assay/besu-" + BesuProgram.VERSION);
  }

  static Optional<BesuProgram> release(Path home) {
    return Optional.of(home.resolve("bin/besu"))
        .filter(BesuLocator::isProgram)
        .map(BesuProgram.Local::new);
  }

  private static Optional<Path> onPath(String name, Map<String, String> environment) {
    return Arrays.stream(environment.getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .filter(folder -> !folder.isEmpty())
        .map(folder -> Path.of(folder, name))
        .filter(BesuLocator::isProgram)
        .findFirst();
  }

  private static boolean isProgram(Path file) {
    return Files.isRegularFile(file) && Files.isExecutable(file);
  }
}
