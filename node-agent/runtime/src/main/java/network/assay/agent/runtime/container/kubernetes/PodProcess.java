package network.assay.agent.runtime.container.kubernetes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.cgroup.ManualCgroup;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerUser;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A pod's {@link PodSupervisor} as the node's kernel shows it. Through it the agent checks what
 * Kubernetes promised, and enforces what Kubernetes cannot.
 *
 * @param containerId part of its control group's name
 * @param startTicks tells it from a later process with the same id
 */
record PodProcess(long pid, String containerId, String startTicks) {
  private static final int START_TICKS_FIELD = 19;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final List<String> UNPRIVILEGED =
      List.of(
          "Uid:" + (" " + ContainerUser.OWNER).repeat(4),
          "CapBnd: 0000000000000000",
          "NoNewPrivs: 1",
          "Seccomp: 2");

  /** The container's supervisor, once it waits for the agent. */
  static Optional<PodProcess> find(String containerId) {
    try (Stream<ProcessHandle> processes = ProcessHandle.allProcesses()) {
      return processes
          .map(process -> new PodProcess(process.pid(), containerId, ""))
          .filter(
              process -> PodSupervisor.WAITING.contains(process.report()) && process.isInCgroup())
          .findFirst()
          .flatMap(found ->
              found.runningSince().map(ticks -> new PodProcess(found.pid(), containerId, ticks)));
    }
  }

  /** A first process becomes a zombie only after every other process of its container is gone. */
  boolean isAlive() {
    return runningSince().filter(startTicks::equals).isPresent();
  }

  /** Under cgroup v1, this ends as soon as the process begins to exit. */
  boolean isInCgroup() {
    return read("cgroup").contains(containerId);
  }

  private Optional<String> runningSince() {
    String stat = read("stat");
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
    return fields.length > START_TICKS_FIELD && !fields[0].matches("[ZX]")
        ? Optional.of(fields[START_TICKS_FIELD])
        : Optional.empty();
  }

  String report() {
    return read("comm").strip();
  }

  /** Ends the whole container. */
  void kill() {
    ProcessHandle.of(pid).filter(_ -> isInCgroup()).ifPresent(ProcessHandle::destroyForcibly);
  }

  /**
   * Gives the container the limits and the network of every other engine's containers.
   *
   * @param messagePath the kubelet's termination message, a writable file without a size limit
   * @throws SandboxException if the container is not isolated as its pod asked
   */
  void confine(ContainerLimits limits, String messagePath)
      throws SandboxException, IOException, InterruptedException {
    List<String> missing = missingIsolation(read("status"));
    for (String namespace : List.of("net", "pid", "ipc")) {
      Path own = Files.readSymbolicLink(proc("ns/" + namespace));
      if (own.equals(Files.readSymbolicLink(Path.of("/proc/self/ns", namespace)))) {
        missing.add("its own " + namespace + " namespace");
      }
    }
    if (!missing.isEmpty()) {
      throw new SandboxException("The node started the pod without " + missing + ".");
    }
    cgroup().limit(limits);
    Files.setPosixFilePermissions(
        proc("root" + messagePath), PosixFilePermissions.fromString("r--r--r--"));
    disconnect();
  }

  static List<String> missingIsolation(String status) {
    List<String> missing = new ArrayList<>(UNPRIVILEGED);
    status.lines().map(line -> line.strip().replaceAll("\\s+", " ")).forEach(missing::remove);
    return missing;
  }

  /** Many network plug-ins ignore policies, and all of them let the node itself in. */
  private void disconnect() throws SandboxException, InterruptedException {
    for (JsonNode link : JsonMapper.shared().readTree(ip("-json link show up"))) {
      String name = link.path("ifname").asString("lo");
      if (!name.equals("lo")) {
        String _ = ip("link delete dev " + name);
      }
    }
  }

  private String ip(String arguments) throws SandboxException, InterruptedException {
    String ip = Commands.find("ip").map(Path::toString).orElse("ip");
    return Commands.must(
        TIMEOUT,
        Stream.concat(
                Stream.of("nsenter", "--net=" + proc("ns/net"), ip),
                Stream.of(arguments.split(" ", -1)))
            .toArray(String[]::new));
  }

  ManualCgroup cgroup() throws IOException {
    String path =
        read("cgroup")
            .lines()
            .filter(line -> line.contains(containerId))
            .map(line -> line.substring(line.indexOf('/') + 1))
            .findFirst()
            .orElseThrow(() -> new IOException("The pod's container has ended."));
    int slash = path.lastIndexOf('/');
    return ManualCgroup.of(path.substring(0, Math.max(0, slash)), path.substring(slash + 1));
  }

  /** The container's {@code /dev}. */
  Path devices() {
    return proc("root/dev");
  }

  private Path proc(String name) {
    return Path.of("/proc/" + pid, name);
  }

  /** Empty once the process is gone. */
  private String read(String name) {
    try {
      return Files.readString(proc(name), ISO_8859_1);
    } catch (IOException _) {
      return "";
    }
  }
}
