package network.assay.agent.runtime.cgroup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.Counters;

/**
 * A cgroup that the agent creates itself, without a container engine. Supports both version 1 (one
 * directory per controller) and version 2 (a single directory).
 */
public final class ManualCgroup {
  private static final Path ROOT = Path.of("/sys/fs/cgroup");
  private static final List<String> NEEDED = List.of("memory", "cpu", "pids");
  private static final List<String> USEFUL = List.of("cpuacct", "blkio", "freezer");
  private static final int PERIOD_US = 100_000;
  private static final int KILL_ROUNDS = 100;

  private final Path root;
  private final String parent;
  private final String name;

  private ManualCgroup(Path root, String parent, String name) {
    this.root = root;
    this.parent = parent;
    this.name = name;
  }

  public static ManualCgroup of(String parent, String name) {
    return new ManualCgroup(ROOT, parent, name);
  }

  /** Returns a cgroup under the given root directory. Tests pass a directory of their own. */
  public static ManualCgroup below(Path root, String parent, String name) {
    return new ManualCgroup(root, parent, name);
  }

  /** Returns why cgroup limits cannot be enforced here, or empty if they can. */
  public static Optional<String> unfit(Path root) {
    if (isUnified(root)) {
      try {
        List<String> got =
            List.of(Files.readString(root.resolve("cgroup.controllers")).strip().split(" ", -1));
        return got.containsAll(NEEDED)
            ? Optional.empty()
            : Optional.of(
                "the cgroup controllers %s are required, but only %s are available"
                    .formatted(NEEDED, got));
      } catch (IOException e) {
        return Optional.of("the control groups cannot be read: " + e.getMessage());
      }
    }
    return NEEDED.stream().allMatch(name -> Files.isWritable(root.resolve(name)))
        ? Optional.empty()
        : Optional.of("some of the cgroup controllers " + NEEDED + " are missing below " + root);
  }

  public static Optional<String> unfit() {
    return unfit(ROOT);
  }

  private static boolean isUnified(Path root) {
    return Files.exists(root.resolve("cgroup.controllers"));
  }

  public List<Path> folders() throws IOException {
    Set<Path> folders = new LinkedHashSet<>();
    if (isUnified(root)) {
      folders.add(root.resolve(parent).resolve(name));
      return List.copyOf(folders);
    }
    for (String controller : Stream.concat(NEEDED.stream(), USEFUL.stream()).toList()) {
      Path hierarchy = root.resolve(controller);
      if (Files.isDirectory(hierarchy)) {
        // cpu and cpuacct are often links to the same hierarchy.
        folders.add(hierarchy.toRealPath().resolve(parent).resolve(name));
      }
    }
    return List.copyOf(folders);
  }

  public void make(ContainerLimits limits) throws IOException {
    if (isUnified(root)) {
      Files.createDirectories(root.resolve(parent));
      Files.writeString(root.resolve("cgroup.subtree_control"), "+memory +cpu +pids");
      Files.writeString(
          root.resolve(parent).resolve("cgroup.subtree_control"), "+memory +cpu +pids");
    }
    for (Path folder : folders()) {
      Files.createDirectories(folder);
    }
    limit(limits);
  }

  public void limit(ContainerLimits limits) throws IOException {
    long quotaUs = Math.max(1_000, (long) limits.cpuMillis() * PERIOD_US / 1_000);
    String memory = Long.toString(limits.memoryBytes());
    String pids = Integer.toString(limits.pidsMax());
    if (isUnified(root)) {
      Path group = root.resolve(parent).resolve(name);
      Files.writeString(group.resolve("memory.max"), memory);
      optional(group.resolve("memory.swap.max"), "0");
      Files.writeString(group.resolve("pids.max"), pids);
      Files.writeString(group.resolve("cpu.max"), quotaUs + " " + PERIOD_US);
      return;
    }
    set("memory", "memory.limit_in_bytes", memory);
    optional(group("memory").resolve("memory.memsw.limit_in_bytes"), memory);
    set("pids", "pids.max", pids);
    set("cpu", "cpu.cfs_period_us", Integer.toString(PERIOD_US));
    set("cpu", "cpu.cfs_quota_us", Long.toString(quotaUs));
  }

  public void limitProcesses(int pidsMax) throws IOException {
    Path group = isUnified(root) ? root.resolve(parent).resolve(name) : group("pids");
    Files.writeString(group.resolve("pids.max"), Integer.toString(pidsMax));
  }

  private Path group(String controller) {
    return root.resolve(controller).resolve(parent).resolve(name);
  }

  private void set(String controller, String file, String value) throws IOException {
    Files.writeString(group(controller).resolve(file), value);
  }

  /** Writes the file only if it exists. A machine without swap has no swap limit files. */
  private static void optional(Path file, String value) throws IOException {
    if (Files.exists(file)) {
      Files.writeString(file, value);
    }
  }

  public Counters counters() throws IOException {
    return CgroupCounters.read(folders());
  }

  private static List<Long> processes(List<Path> folders) throws IOException {
    List<Long> found = new ArrayList<>();
    for (Path folder : folders) {
      try {
        Files.readAllLines(folder.resolve("cgroup.procs")).stream()
            .map(Long::parseLong)
            .forEach(found::add);
      } catch (NoSuchFileException e) {
        // The cgroup does not exist, so it has no processes.
      }
    }
    return found.stream().distinct().toList();
  }

  public void kill() throws IOException, InterruptedException {
    killIn(folders());
  }

  /** Kills the processes in these cgroup directories repeatedly until none is left. */
  static void killIn(List<Path> folders) throws IOException, InterruptedException {
    for (int round = 0; round < KILL_ROUNDS; round++) {
      List<Long> processes = processes(folders);
      if (processes.isEmpty()) {
        return;
      }
      for (long process : processes) {
        ProcessHandle.of(process).ifPresent(ProcessHandle::destroyForcibly);
      }
      Thread.sleep(20);
    }
    throw new IOException("some processes in " + folders + " cannot be killed");
  }

  public void remove() throws IOException {
    for (Path folder : folders()) {
      Files.deleteIfExists(folder);
    }
  }

  /** Returns the names of a cgroup's direct children. */
  public static Set<String> below(String parent) throws IOException {
    Path folder = (isUnified(ROOT) ? ROOT : ROOT.resolve("memory")).resolve(parent);
    Set<String> names = new LinkedHashSet<>();
    if (Files.isDirectory(folder)) {
      try (Stream<Path> children = Files.list(folder)) {
        children
            .filter(Files::isDirectory)
            .map(child -> child.getFileName().toString())
            .forEach(names::add);
      }
    }
    return names;
  }
}
