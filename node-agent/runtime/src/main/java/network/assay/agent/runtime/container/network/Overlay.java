package network.assay.agent.runtime.container.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.cgroup.CgroupCounters;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.agent.runtime.container.host.RentalTools;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.cluster.internal.NebulaConfig;
import network.assay.contracts.protocol.cluster.internal.RelayRoute;

/**
 * The network of a cluster's node. Stock Nebula runs outside the container, but in its network
 * namespace, so its packets pass the same {@link Firewall}. It outlives the agent, like the
 * container.
 */
public final class Overlay {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
  private static final int SHOWN_CHARS_MAX = 200;
  private static final int SOCKETS_READ_MAX = 4_096;

  /** Port 22 and the state LISTEN, in the kernel's table of sockets. */
  private static final Pattern SSH_LISTENER = Pattern.compile(":0016 0+:0000 0A ");

  /** The interface outlives Nebula, so programs keep their connections when it restarts. */
  private static final String INTERFACE =
      """
      ip=$1
      "$ip" tuntap add dev "$2" mode tun && "$ip" address add "$3" dev "$2" && "$ip" link set "$2" mtu "$4" up
      """;

  /**
   * Nebula parses packets that the renter controls. It therefore runs as an unprivileged user of
   * the container's user namespace, whose one capability reaches only this network namespace. The
   * folder with all runs is hidden from it, and its memory and log are limited.
   */
  private static final String LAUNCH =
      """
      config=$1 runs=$2 users=$3 owner=$4 nebula=$5
      set -e
      mount -t tmpfs -o mode=755,size=1m none /dev/net
      mknod -m 666 /dev/net/tun c 10 200
      install -m 400 -o "$owner" "$config" /dev/net/nebula.yml
      mount -t tmpfs -o ro none "$runs"
      cd /
      exec nsenter --user="$users" \\
        setpriv --reuid=65534 --regid=65534 --clear-groups --no-new-privs \\
          --bounding-set=-all,+net_admin --inh-caps=-all,+net_admin --ambient-caps=+net_admin \\
        prlimit --data=536870912 --fsize=1048576 --core=0 \\
        env -i GOMAXPROCS=2 "$nebula" -config /dev/net/nebula.yml
      """;

  private static final String DETACH =
      "file=$1; shift; \"$@\" >\"$file.log\" 2>&1 </dev/null & echo $! >\"$file\"";

  /** The user that {@link #LAUNCH} names, as the host sees it. */
  private static final int NOBODY = ContainerUser.OWNER + 65_534;

  private final RunFolder folder;
  private final ContainerSpec spec;
  private final ClusterTerms terms;

  /** 0 while no container runs. */
  private long containerPid;

  Overlay(RunFolder folder, ContainerSpec spec, ClusterTerms terms) {
    this.folder = folder;
    this.spec = spec;
    this.terms = terms;
  }

  /** Why this host cannot run nodes; empty if it can. */
  public static Optional<String> unfit() {
    return Stream.of("nebula", "setpriv", "prlimit")
        .filter(program -> Commands.find(program).isEmpty())
        .map(program ->
            "%s is missing: clusters need the packages nebula and util-linux".formatted(program))
        .findFirst();
  }

  /** Gives a container its address before its program starts. */
  void open(long pid) throws SandboxException, InterruptedException {
    List<String> words = new ArrayList<>(Firewall.inside(Optional.of(folder.netns()), "sh"));
    words.addAll(
        List.of(
            "-c",
            INTERFACE,
            "sh",
            RentalTools.find("ip").toString(),
            ClusterTerms.INTERFACE,
            ClusterTerms.address(terms.rank()) + ClusterTerms.PREFIX_LENGTH,
            Integer.toString(NebulaConfig.MTU)));
    String _ = Commands.must(TIMEOUT, words.toArray(String[]::new));
    reopen(pid);
  }

  /** Takes over the network of a container that is already running. */
  synchronized void reopen(long pid) {
    containerPid = pid;
  }

  /** A report that is still on its way must not start Nebula for a container that has ended. */
  public synchronized void close() {
    containerPid = 0;
  }

  /**
   * Starts Nebula unless it runs with this route. A restart closes all tunnels, also those to
   * revoked nodes and through a relay that has forgotten them.
   *
   * @throws IOException also if Nebula had ended by itself; it has then been started again
   */
  public synchronized void join(RelayRoute route) throws IOException, InterruptedException {
    if (containerPid == 0) {
      return;
    }
    String config = NebulaConfig.ofNode(terms, spec.options().setup().node().orElseThrow(), route);
    boolean runs = process(folder).isPresent();
    if (runs && StateFiles.read(configFile(folder)).filter(config::equals).isPresent()) {
      chargeToContainer();
      return;
    }
    Optional<String> failure = runs ? Optional.empty() : lastWords();
    stop(folder);
    start(config);
    if (failure.isPresent()) {
      throw new IOException("Nebula ended: " + failure.get());
    }
  }

  /** The node's address, if its container runs and nothing listens for SSH there. */
  public synchronized Optional<String> addressWithoutSsh() throws IOException {
    boolean listens = containerPid == 0 || listensForSsh("tcp") || listensForSsh("tcp6");
    return listens ? Optional.empty() : Optional.of(ClusterTerms.address(terms.rank()));
  }

  /** The kernel lists the listening sockets first. */
  private boolean listensForSsh(String table) throws IOException {
    Path file = Path.of("/proc", Long.toString(containerPid), "net", table);
    if (!Files.exists(file)) {
      return false;
    }
    try (Stream<String> sockets = Files.lines(file)) {
      return sockets.limit(SOCKETS_READ_MAX).anyMatch(SSH_LISTENER.asPredicate());
    } catch (UncheckedIOException e) {
      throw new IOException("Cannot read the node's sockets.", e);
    }
  }

  /**
   * Moves Nebula into the container's control group, or a renter could make it use other renters'
   * CPU time. That waits for the next report, because the group may forbid opening the tun device.
   */
  private void chargeToContainer() throws IOException {
    List<Path> groups = CgroupCounters.groups(containerPid);
    String own = "libpod-" + Files.readString(folder.engineId()).strip();
    Optional<Long> pid = process(folder).map(ProcessHandle::pid);
    if (pid.isPresent()
        && groups.stream().anyMatch(group -> group.endsWith(own))
        && !groups.equals(CgroupCounters.groups(pid.get()))) {
      for (Path group : groups) {
        Files.writeString(group.resolve("cgroup.procs"), pid.get().toString());
      }
    }
  }

  private void start(String config) throws IOException, InterruptedException {
    Path file =
        Files.createFile(
            configFile(folder),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(file, config);
    List<String> words =
        new ArrayList<>(List.of("setsid", "sh", "-c", DETACH, "sh", folder.nebula().toString()));
    words.addAll(Firewall.inside(Optional.of(folder.netns()), "unshare"));
    words.addAll(List.of("--mount", "--propagation=private", "sh", "-c", LAUNCH, "sh"));
    try {
      words.addAll(
          List.of(
              file.toString(),
              String.valueOf(folder.path().getParent()),
              "/proc/" + containerPid + "/ns/user",
              Integer.toString(NOBODY),
              RentalTools.find("nebula").toString()));
      String _ = Commands.must(TIMEOUT, words.toArray(String[]::new));
    } catch (SandboxException e) {
      throw new IOException("Nebula cannot be started.", e);
    }
  }

  /** Empty if it has never run. */
  private Optional<String> lastWords() throws IOException {
    return StateFiles.read(Path.of(folder.nebula() + ".log"))
        .map(log -> log.strip().lines().reduce("", (_, later) -> later))
        .map(line -> line.substring(0, Math.min(line.length(), SHOWN_CHARS_MAX)));
  }

  private static Path configFile(RunFolder folder) {
    return Path.of(folder.nebula() + ".yml");
  }

  /** Ends the run's Nebula, if it has one, and erases its key. SIGTERM lets it tell its peers. */
  static void stop(RunFolder folder) throws IOException, InterruptedException {
    Optional<ProcessHandle> running = process(folder);
    if (running.isPresent()) {
      boolean _ = running.get().destroy();
      long endNs = System.nanoTime() + STOP_TIMEOUT.toNanos();
      while (process(folder).isPresent() && System.nanoTime() - endNs < 0) {
        Thread.sleep(20);
      }
      process(folder).ifPresent(ProcessHandle::destroyForcibly);
    }
    Files.deleteIfExists(configFile(folder));
  }

  /**
   * Another process may have the id by now. Nebula has the run's namespace, and its launcher names
   * the run.
   */
  private static Optional<ProcessHandle> process(RunFolder folder) throws IOException {
    String pid = StateFiles.read(folder.nebula()).orElse("").strip();
    return pid.matches("[0-9]+") && isOf(folder, Path.of("/proc", pid))
        ? ProcessHandle.of(Long.parseLong(pid))
        : Optional.empty();
  }

  private static boolean isOf(RunFolder folder, Path process) {
    try {
      return StateFiles.read(process.resolve("cmdline"))
              .orElse("")
              .contains(configFile(folder).toString())
          || Files.isSameFile(process.resolve("ns/net"), folder.netns());
    } catch (IOException _) {
      return false; // It has ended.
    }
  }
}
