package network.assay.agent.runtime.container.podman;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.podman.store.Podman;
import network.assay.agent.runtime.container.podman.store.PodmanSetup;

/** Leaves one sandbox as a power failure would: with its stored files, and nothing else. */
public final class PowerFailure {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private PowerFailure() {}

  public static void simulate(ContainerHome home) throws Exception {
    Podman podman = new Podman(home, PodmanSetup.open(home));
    for (String id : podman.must("ps", "--quiet", "--no-trunc").lines().toList()) {
      // Conmon goes first, so that nothing records the container's end.
      long pid = Long.parseLong(podman.inspect(id, "{{.State.ConmonPid}}"));
      ProcessHandle conmon = ProcessHandle.of(pid).orElseThrow();
      conmon.destroyForcibly();
      await("conmon's end").atMost(TIMEOUT).until(() -> !SupervisedService.runs(conmon));
      String _ = Commands.must(TIMEOUT, "runc", "delete", "--force", id);
    }
    for (Path mount : mountsUnder(home.state().toRealPath()).reversed()) {
      Disk.unmount(mount);
    }
    // Podman recognises a reboot by its missing files under /run.
    Sandboxes.removeTraces(home);
  }

  private static List<Path> mountsUnder(Path folder) throws IOException {
    return Files.readAllLines(Path.of("/proc/self/mounts")).stream()
        .map(line -> Path.of(line.split(" ", -1)[1]))
        .filter(mount -> mount.startsWith(folder))
        .toList();
  }
}
