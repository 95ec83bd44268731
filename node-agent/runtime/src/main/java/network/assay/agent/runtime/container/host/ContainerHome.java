package network.assay.agent.runtime.container.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.image.PullRules;
import network.assay.contracts.support.AtomicWriter;

/**
 * The directories and size limits for an agent's containers.
 *
 * @param state a directory on disk that only this agent uses
 * @param journalId a random id, created once per state directory, that labels every container
 * @param imageFolders read-only directories with OCI layouts, as directories or tar archives
 * @param imageBytesMax the maximum unpacked size of one image
 * @param cacheBytesMax the maximum size of all loaded images, evicted least recently used first
 */
public record ContainerHome(
    Path state,
    String journalId,
    List<Path> imageFolders,
    long imageBytesMax,
    long cacheBytesMax,
    PullRules pulls,
    OptIns optIns) {
  private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");

  public ContainerHome {
    imageFolders = List.copyOf(imageFolders);
    if (!ID.matcher(journalId).matches() || imageBytesMax < 1 || cacheBytesMax < imageBytesMax) {
      throw new IllegalArgumentException(
          "expected a journal id of 16 hexadecimal digits and 1 ≤ imageBytesMax ≤ cacheBytesMax, got "
              + journalId
              + ", "
              + imageBytesMax
              + " and "
              + cacheBytesMax);
    }
  }

  public ContainerHome(
      Path state,
      String journalId,
      List<Path> imageFolders,
      long imageBytesMax,
      long cacheBytesMax) {
    this(state, journalId, imageFolders, imageBytesMax, cacheBytesMax, PullRules.ANY, OptIns.NONE);
  }

  public ContainerHome pulling(PullRules rules) {
    return new ContainerHome(
        state, journalId, imageFolders, imageBytesMax, cacheBytesMax, rules, optIns);
  }

  public ContainerHome offering(OptIns more) {
    return new ContainerHome(
        state, journalId, imageFolders, imageBytesMax, cacheBytesMax, pulls, more);
  }

  /** Opens or creates the state directory and its id. Also sets this process's {@link Umask}. */
  public static ContainerHome open(
      Path state, List<Path> imageFolders, long imageBytesMax, long cacheBytesMax)
      throws IOException {
    int _ = Umask.set(Umask.USUAL);
    Files.createDirectories(state.resolve("runs"));
    Path real = state.toRealPath();
    for (Path folder : List.of(real, real.resolve("runs"))) {
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    }
    Path file = real.resolve("journal-id");
    Optional<String> known = StateFiles.read(file);
    if (known.isEmpty()) {
      byte[] random = new byte[8];
      new SecureRandom().nextBytes(random);
      AtomicWriter.STATE.write(file, HexFormat.of().formatHex(random));
    }
    return new ContainerHome(
        real, Files.readString(file), imageFolders, imageBytesMax, cacheBytesMax);
  }

  /**
   * Returns the folder for the agent's own image, which {@code ControlRuns} tests the host with.
   */
  public Path controlImages() {
    return state.resolve("control-images");
  }

  public Path runs() {
    return state.resolve("runs");
  }
}
