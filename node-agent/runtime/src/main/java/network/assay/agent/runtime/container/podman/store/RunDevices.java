package network.assay.agent.runtime.container.podman.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Cdi;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.contracts.support.AtomicWriter;
import tools.jackson.databind.json.JsonMapper;

/**
 * A run's devices as one device in a CDI file of version 0.5.0, which exists while services may
 * start. Podman ignores a file that is newer than its CDI library, and cannot be given another
 * folder.
 */
public record RunDevices(ContainerHome home, RunId run) {

  /**
   * The edits of that version. GPUs add only {@code additionalGids}, which grants nothing here,
   * because none of the host's groups is mapped into a container.
   */
  private static final List<String> EDITS = List.of("env", "deviceNodes", "hooks", "mounts");

  /** The value of podman's {@code --device}. */
  public String name() {
    return Cdi.RUN_KIND + "=" + id();
  }

  private String id() {
    return run + "-" + home.journalId();
  }

  private Path file() {
    return Cdi.DYNAMIC.resolve("assay-" + id() + ".json");
  }

  public void write(Cdi cdi, List<String> devices) throws SandboxException, IOException {
    if (devices.isEmpty()) {
      return;
    }
    List<Map<?, ?>> sources = cdi.edits(devices);
    Map<String, List<?>> edits = new TreeMap<>();
    for (String key : EDITS) {
      edits.put(key, sources.stream().flatMap(each -> Cdi.list(each.get(key)).stream()).toList());
    }
    Map<String, Object> device = Map.of("name", id(), "containerEdits", edits);
    Map<String, Object> spec =
        Map.of("cdiVersion", "0.5.0", "kind", Cdi.RUN_KIND, "devices", List.of(device));
    Files.createDirectories(Cdi.DYNAMIC);
    AtomicWriter.STATE.write(file(), JsonMapper.shared().writeValueAsString(spec));
  }

  public void remove() throws IOException {
    Files.deleteIfExists(file());
  }

  /**
   * A job could not use a device whose nodes all belong to a group of the host. One node is enough,
   * since NVIDIA's files also list graphics nodes that CUDA does not open.
   */
  public static void requireUsable(Cdi cdi, String device)
      throws SandboxException, IOException, InterruptedException {
    List<Path> nodes = cdi.ownNodes(device).stream().map(Cdi.Node::outside).toList();
    for (Path node : nodes) {
      if (canOpen(node)) {
        return;
      }
    }
    if (!nodes.isEmpty()) {
      throw new SandboxException(
          "A container's user cannot open any of %s. Give them mode 0666 with a udev rule."
              .formatted(nodes));
    }
  }

  private static boolean canOpen(Path node) throws SandboxException, InterruptedException {
    List<String> test =
        List.of(
            "setpriv",
            "--reuid=" + ContainerUser.OWNER,
            "--regid=" + ContainerUser.OWNER,
            "--clear-groups",
            "test",
            "-r",
            node.toString());
    return Commands.run(Map.of(), Duration.ofMinutes(1), test).ok();
  }
}
