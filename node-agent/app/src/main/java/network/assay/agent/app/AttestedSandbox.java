package network.assay.agent.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import network.assay.agent.evidence.tee.AttestingTee;
import network.assay.agent.execute.Tee;
import network.assay.contracts.service.ConfigProblem;

/** Refuses settings with which the host could change a container that the TEE then attests. */
final class AttestedSandbox {
  /** These run as the agent's own processes. A daemon or a cluster may be outside the TEE. */
  private static final Set<String> LOCAL_ENGINES = Set.of("auto", "podman", "bubblewrap");

  private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");
  private static final Path BLOCK_DEVICES = Path.of("/sys/dev/block");

  private AttestedSandbox() {}

  /**
   * The TEE that quotes containers, if {@code tee.containers} asks for one.
   *
   * @throws ConfigProblem if the sandbox is not inside the TEE
   */
  static Optional<Tee> quoting(AgentSettings settings, Tee tee) {
    AgentTee.Choice choice = settings.tee().orElseThrow();
    if (!choice.containers() || !(tee instanceof AttestingTee attesting)) {
      return Optional.empty();
    }
    AgentContainers.Choice sandbox =
        settings.containers().orElseThrow(() -> problem("Set 'containers' as well."));
    requireLocal(sandbox.engine());
    if (!choice.kind().equals("simulator")) {
      requireProtected(sandbox.state(settings.dataFolder()));
    }
    return Optional.of(attesting.forContainers());
  }

  static void requireLocal(String engine) {
    if (!LOCAL_ENGINES.contains(engine)) {
      throw problem("The engine " + engine + " may run outside the TEE. Use podman or bubblewrap.");
    }
  }

  /** Unpacked images, inputs and outputs lie there, and are not verified again. */
  static void requireProtected(Path state) {
    try {
      Path folder = Files.createDirectories(state).toRealPath();
      long device = (Long) Files.getAttribute(folder, "unix:dev");
      requireProtected(folder, Files.getFileStore(folder).type(), device, BLOCK_DEVICES);
    } catch (IOException e) {
      throw new ConfigProblem("tee.containers: Cannot examine " + state + ": " + e, e);
    }
  }

  static void requireProtected(Path folder, String fileSystem, long device, Path blockDevices)
      throws IOException {
    // Linux's encoding of dev_t.
    long major = (device >>> 8) & 0xfff;
    long minor = (device & 0xff) | ((device >>> 12) & 0xfff00);
    Path uuid = blockDevices.resolve(major + ":" + minor).resolve("dm/uuid");
    boolean encrypted =
        Files.exists(uuid) && Files.readString(uuid).matches("(?s)CRYPT-(LUKS2|PLAIN)-.*");
    if (!encrypted && !IN_MEMORY.contains(fileSystem)) {
      throw problem(
          "The host could change images in %s (%s). Put containers.stateFolder on tmpfs, or directly on a dm-crypt volume."
              .formatted(folder, fileSystem));
    }
  }

  private static ConfigProblem problem(String message) {
    return new ConfigProblem("tee.containers: " + message);
  }
}
