package network.assay.agent.runtime.container.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.host.OptIns;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.files.StateFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Outgoing traffic to public addresses, through slirp4netns and a {@link Firewall}. Both outlive
 * the agent, like the container. Nothing changes in the host's own firewall or routes.
 */
public final class OpenNetwork implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OpenNetwork.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration REFRESH = Duration.ofSeconds(10);

  /** Starts a daemon, notes its id in {@code $1}, and waits until it writes to descriptor 3. */
  private static final String DETACH =
      """
      file=$1; shift
      ready=$( ("$@" 3>&1 >/dev/null 2>"$file.log" </dev/null & echo $! >"$file") | head -c 1)
      [ "$ready" = 1 ] || { cat "$file.log" >&2; exit 1; }
      """;

  private final RunFolder folder;
  private final OptIns.Network rules;
  private final Firewall firewall;
  private final CountDownLatch closed = new CountDownLatch(1);

  OpenNetwork(RunFolder folder, OptIns.Network rules, boolean inCluster) {
    this.folder = folder;
    this.rules = rules;
    this.firewall = new Firewall(folder, rules, inCluster);
  }

  /** The content of the container's {@code resolv.conf}. */
  public static String resolvConf(OptIns.Network rules) {
    List<String> servers = rules.dns().isEmpty() ? List.of(Firewall.RESOLVER) : rules.dns();
    return servers.stream().map(each -> "nameserver " + each + "\n").collect(Collectors.joining());
  }

  /** Connects a container whose program has not started yet. */
  void open(long pid) throws SandboxException, IOException, InterruptedException {
    Files.createFile(folder.netns());
    Disk.bind(Path.of("/proc", Long.toString(pid), "ns/net"), folder.netns());
    List<String> words = new ArrayList<>(List.of("setsid", "sh", "-c", DETACH, "sh"));
    words.add(folder.slirp().toString());
    // Its sandbox unmounts everything, which must not propagate to the host's shared mounts.
    words.addAll(List.of("unshare", "--mount", "--propagation=private"));
    words.addAll(Firewall.inside(rules.namespace(), "slirp4netns"));
    words.addAll(
        List.of(
            "--configure",
            "--mtu=65520",
            "--disable-host-loopback",
            "--enable-sandbox",
            "--enable-seccomp",
            "--ready-fd=3",
            "--netns-type=path",
            folder.netns().toString(),
            "tap0"));
    Commands.Answer answer = Commands.run(Map.of(), TIMEOUT, words);
    if (!answer.ok()) {
      throw new SandboxException("slirp4netns failed: " + answer.complaint());
    }
    firewall.install();
    follow();
  }

  /** Keeps the firewall current until {@link #close}. */
  void follow() {
    Thread.ofVirtual().name("firewall-" + folder.run()).start(this::refresh);
  }

  private void refresh() {
    try {
      while (!closed.await(REFRESH.toSeconds(), TimeUnit.SECONDS)) {
        try {
          firewall.refresh();
        } catch (SandboxException | IOException e) {
          LOG.warn("The firewall of run {} was not updated: {}", folder.run(), e.getMessage());
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** After a reboot the namespace is gone, and its counters with it. */
  List<String> limitsHit() throws SandboxException, IOException, InterruptedException {
    return Disk.isMounted(folder.netns()) ? firewall.limitsHit() : List.of();
  }

  /** Ends the run's Nebula and slirp4netns, if it has them, and releases the namespace. */
  public static void remove(RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    Overlay.stop(folder);
    String pid = StateFiles.read(folder.slirp()).orElse("").strip();
    // Another process may have the id by now.
    if (pid.matches("[0-9]+")
        && StateFiles.read(Path.of("/proc", pid, "cmdline"))
            .filter(command -> command.contains(folder.netns().toString()))
            .isPresent()) {
      ProcessHandle.of(Long.parseLong(pid)).ifPresent(ProcessHandle::destroyForcibly);
    }
    Disk.unmount(folder.netns());
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
