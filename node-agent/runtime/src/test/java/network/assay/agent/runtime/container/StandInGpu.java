package network.assay.agent.runtime.container;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.files.StateFiles;

/**
 * A second name of /dev/full, with a CDI file in the form that NVIDIA's toolkit 1.20 writes. Like
 * NVIDIA's hooks, its hook finds the container's root in the bundle and creates a link there.
 */
final class StandInGpu implements AutoCloseable {
  static final String HOOK =
      """
      set -e
      bundle=$(sed -E 's/.*"bundle":"([^"]*)".*/\\1/')
      root=$(sed -E 's/.*"root":[{]"path":"([^"]*)".*/\\1/' "$bundle/config.json")
      ln -sf libcard.so.1 "$root/usr/lib/libcard.so"
      """;

  private final String id = "card" + UUID.randomUUID().toString().substring(0, 8);
  private final Path driver = Files.createTempDirectory(Path.of("/tmp"), id);
  final String name = "assay.test/" + id + "=0";
  final Path node = Path.of("/dev/assay-" + id);
  final Path file = Path.of("/var/run/cdi/" + id + ".yaml");

  StandInGpu() throws IOException, SandboxException, InterruptedException {
    List<String> mknod = List.of("mknod", "-m", "666", node.toString(), "c", "1", "7");
    assumeTrue(
        Commands.run(Map.of(), Duration.ofMinutes(1), mknod).ok(),
        "SKIPPED: needs the right to make a device node");
    Disk.own(driver, 0, "rwxr-xr-x");
    Files.writeString(driver.resolve("libcard.so.1"), "driver\n");
    setHook(HOOK);
    Files.createDirectories(file.getParent());
    Files.writeString(file, cdi());
  }

  private String cdi() {
    return """
    cdiVersion: 0.7.0
    kind: assay.test/%1$s
    devices:
      - name: "0"
        containerEdits:
          deviceNodes:
            - {path: %2$s, major: 1, minor: 7, fileMode: 438, permissions: rwm, gid: 44}
          additionalGids: [44]
    containerEdits:
      env: [CARD=%2$s]
      hooks:
        - {hookName: createContainer, path: %3$s/hook, args: [hook], env: ["PATH=/usr/bin:/bin"]}
      mounts:
        - hostPath: %3$s/libcard.so.1
          containerPath: /usr/lib/libcard.so.1
          options: [ro, nosuid, nodev, rbind, rprivate]
    """
        .formatted(id, node, driver);
  }

  void setHook(String script) throws IOException {
    Disk.own(Files.writeString(driver.resolve("hook"), "#!/bin/sh\n" + script), 0, "rwxr-xr-x");
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(file);
    Files.delete(node);
    StateFiles.removeAll(driver);
  }
}
