package network.assay.agent.runtime.container.podman.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.IntStream;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.cgroup.CgroupCounters;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.Logs;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.ServiceOptions;
import network.assay.contracts.support.AtomicWriter;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The container of one service of a job.
 *
 * @param number its place in the setup; the main service comes last
 */
public record ServiceContainer(Podman podman, ContainerSpec job, RunFolder folder, int number) {
  private static final Path RUNC_ROOT = Path.of("/run/runc");

  /** All but the job's first container. */
  public static List<ServiceContainer> all(Podman podman, ContainerSpec job, RunFolder folder) {
    int count = job.options().setup().services().size() + (areSupervised(job) ? 1 : 0);
    return IntStream.range(0, count)
        .mapToObj(number -> new ServiceContainer(podman, job, folder, number))
        .toList();
  }

  public static String mainId(RunFolder folder) throws IOException {
    return Files.readString(Files.exists(folder.mainId()) ? folder.mainId() : folder.engineId())
        .strip();
  }

  /** The start of a command that runs a further process in a service, within the job's limits. */
  public static List<String> exec(RunFolder folder) {
    return Files.exists(folder.mainId())
        ? List.of(
            "nsenter", "--net=" + network(folder), "runc", "--root=" + folder.execRoot(), "exec")
        : List.of("runc", "exec");
  }

  /** A link to the holder's namespace. No service outlives the holder. */
  private static Path network(RunFolder folder) {
    return folder.path().resolve("holder-net");
  }

  private ContainerSetup setup() {
    return job.options().setup();
  }

  public boolean isMain() {
    return number == setup().services().size();
  }

  public String name() {
    return isMain() ? setup().name() : setup().services().get(number).name();
  }

  public ContainerSpec spec() {
    return isMain() ? job : job.of(setup().services().get(number));
  }

  public List<ContainerSetup.Mount> mounts() {
    return isMain() ? setup().mounts() : setup().services().get(number).mounts();
  }

  public ServiceOptions options() {
    return setup().optionsOf(name());
  }

  public Path idFile() {
    return isMain() ? folder.mainId() : folder.path().resolve("service-" + number);
  }

  public Path restartsFile() {
    return folder.path().resolve("restarts-" + number);
  }

  public String id() throws IOException {
    return Files.readString(idFile()).strip();
  }

  /** Sets it up without running its program. Podman prints its id to the log. */
  public Commands.Answer init() throws SandboxException, IOException, InterruptedException {
    List<String> init = podman.setup().command(List.of("init", id()));
    return Commands.run(podman.setup().environment(), Podman.TIMEOUT, Logs.joined(folder, init));
  }

  public void start(long jobPid) throws SandboxException, IOException, InterruptedException {
    join(jobPid);
    if (!areSupervised(job) || !Files.exists(folder.stopped())) {
      String _ = podman.must("start", id());
    }
  }

  /** Moves it into the job's control group, which limits and counts all services together. */
  public void join(long jobPid) throws SandboxException, IOException, InterruptedException {
    String jobGroup = "libpod-" + Files.readString(folder.engineId()).strip();
    long pid = podman.pid(id());
    String ownGroup = "libpod-" + id();
    boolean isOurs =
        CgroupCounters.groups(pid).stream()
            .anyMatch(group -> group.endsWith(ownGroup) || group.endsWith(jobGroup));
    List<Path> groups = CgroupCounters.groups(jobPid);
    if (!isOurs || groups.stream().noneMatch(group -> group.endsWith(jobGroup))) {
      throw new SandboxException("The service " + name() + " or its job has ended.");
    }
    for (Path group : groups) {
      Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
    }
    if (areSupervised(job)) {
      if (!Files.isSymbolicLink(network(folder))) {
        Files.createSymbolicLink(network(folder), Path.of("/proc/" + jobPid + "/ns/net"));
      }
      redirectExec(jobGroup);
    }
  }

  /**
   * runc puts further processes into the group that its state names, so it gets a changed copy. The
   * copy has no network namespace, which runc cannot enter from the service's user namespace.
   */
  private void redirectExec(String jobGroup) throws IOException {
    String state = Files.readString(RUNC_ROOT.resolve(id()).resolve("state.json"));
    Path copy = Files.createDirectories(folder.execRoot().resolve(id()));
    Files.setPosixFilePermissions(folder.execRoot(), PosixFilePermissions.fromString("rwx------"));
    JsonNode changed = JsonMapper.shared().readTree(state.replace("libpod-" + id(), jobGroup));
    changed
        .withArray("/config/namespaces")
        .removeIf(each -> each.path("type").asString("").equals("NEWNET"));
    AtomicWriter.STATE.write(copy.resolve("state.json"), changed.toString());
  }

  public static boolean areSupervised(ContainerSpec spec) {
    return !spec.options().setup().options().isEmpty();
  }
}
