package network.assay.agent.runtime.container.podman.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.contracts.protocol.internal.ContainerSetup;

/** Fills a container's empty volumes with what its image has at their paths, as Docker does. */
public record VolumeSeeds(RunFolder folder, List<ContainerSetup.Mount> empty) {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  /** Call it before the container is initialized, which creates mount points in the volumes. */
  public static VolumeSeeds of(
      RunFolder folder, List<ContainerSetup.Mount> mounts, List<String> noCopy) {
    return new VolumeSeeds(
        folder,
        mounts.stream()
            .filter(mount -> mount.source() == ContainerSetup.Source.VOLUME)
            .filter(mount -> !noCopy.contains(mount.target()))
            .filter(mount -> !hasFiles(folder.volumes().resolve(mount.name())))
            .toList());
  }

  /**
   * Copies the files, while no program of the job has run yet.
   *
   * @param upper the upper directory of the initialized container
   * @return why that failed; empty if it worked
   */
  Optional<String> copy(Path upper) throws SandboxException, IOException, InterruptedException {
    Set<String> filled = new HashSet<>();
    for (ContainerSetup.Mount mount : empty) {
      Path source =
          upper.resolveSibling("merged").toRealPath().resolve(mount.target().substring(1));
      // A link in the image, or in a volume that is filled already, would lead to the host's files.
      if (hasFiles(source) && source.toRealPath().equals(source) && filled.add(mount.name())) {
        String volume = folder.volumes().resolve(mount.name()).toString();
        if (!Commands.run(Map.of(), TIMEOUT, List.of("cp", "-aT", source.toString(), volume))
            .ok()) {
          return Optional.of(
              "the image's files in %s do not fit the disk; raise --disk or --files"
                  .formatted(mount.target()));
        }
      }
    }
    return Optional.empty();
  }

  private static boolean hasFiles(Path folder) {
    if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.findAny().isPresent();
    } catch (IOException _) {
      return false;
    }
  }
}
