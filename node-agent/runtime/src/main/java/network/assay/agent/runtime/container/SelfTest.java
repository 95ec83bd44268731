package network.assay.agent.runtime.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.RunOptions;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.execute.container.VolumeAccess;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.internal.ContainerSetup;
import org.jspecify.annotations.Nullable;

/**
 * Runs a container of our own in the same way as a job, one at a time. Nothing in it comes from a
 * consumer, so a failure is the host's.
 */
public final class SelfTest {
  private static final RunId RUN = new RunId("self-test");
  private static final ContainerLimits LIMITS =
      ContainerLimits.small()
          .withCpuMillis(500)
          .withPidsMax(512)
          .withDisk(8 << 20, 1_000)
          .withTimeMs(120_000);
  private static final int LOG_BYTES_MAX = 500;
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Duration END_WAIT = Duration.ofSeconds(3);

  /**
   * The driver initialises a GPU when its node is opened, and CUDA also needs nvidia-uvm. WSL (dxg)
   * and Jetson (nvmap) have other nodes. The codes 12, 126 and 127 mean that this small image lacks
   * nvidia-smi or a library, which says nothing about the GPU.
   */
  static final String TEST_NVIDIA =
      """
      if [ ! -e /dev/dxg ] && [ ! -e /dev/nvmap ]; then
        for node in /dev/nvidiactl /dev/nvidia-uvm /dev/nvidia[0-9]*; do
          [ -e "$node" ] || { echo "The container has no $node."; exit 1; }
          : <>"$node"
        done
        /usr/bin/nvidia-smi -L || case $? in 12|126|127) ;; *) exit 1 ;; esac
      fi
      """;

  /** The login waits for the other tests, because the rental is ended after it. */
  private static final String LOG_IN = "until [ -e /tmp/tested ]; do sleep 0.05; done";

  /** A rental has no time limit, so this one ends by itself if the agent is killed. */
  private static final String AWAIT_LOGIN = ": >/tmp/tested; sleep 120; exit 1";

  private final Sandbox sandbox;
  private final Path state;
  private final SelfTestLogin login;
  private @Nullable ImageDigest image;

  /** The sandbox must have {@link #imageFolder} of this state folder among its image folders. */
  public SelfTest(Sandbox sandbox, Path state) {
    this.sandbox = sandbox;
    this.state = state;
    this.login = new SelfTestLogin(state.resolve("self-test/ssh"));
  }

  public static Path imageFolder(Path state) {
    return state.resolve("self-test/images");
  }

  /** Why a container with these features and CDI devices failed; empty if it worked. */
  public Optional<String> failure(Set<ContainerFeature> features, List<String> devices)
      throws InterruptedException {
    // The firewall's test packet goes to this port, so it could not reach any other program.
    try (DatagramSocket target = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      // The outcome of an earlier test would be returned without a new run.
      if (Files.exists(RunFolder.of(state.resolve("runs"), RUN).path())) {
        sandbox.forget(RUN);
      }
      ContainerSpec spec = spec(features, devices, target.getLocalPort()).withDevices(devices);
      try {
        return judge(spec, features.contains(ContainerFeature.RENTAL) ? rent(spec) : run(spec));
      } finally {
        sandbox.forget(RUN);
      }
    } catch (SandboxException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (IOException | RuntimeException e) {
      return Optional.of(e.toString());
    }
  }

  private ContainerSpec spec(Set<ContainerFeature> features, List<String> devices, int port)
      throws SandboxException, IOException, InterruptedException {
    if (image == null) {
      image = SelfTestImage.write(imageFolder(state).resolve("bash"));
    }
    ContainerSetup setup = ContainerSetup.NONE;
    String script = script(features, devices, port);
    if (features.contains(ContainerFeature.RENTAL)) {
      setup = new ContainerSetup("assay", List.of(), List.of(), List.of(login.newKey()), "", 0);
    }
    return ContainerSpec.of(RUN, image, LIMITS, "/bin/bash", "-ec", script)
        .withOptions(new RunOptions(features, Map.of(), setup, VolumeAccess.NONE));
  }

  private static String script(Set<ContainerFeature> features, List<String> devices, int port) {
    List<String> lines = new ArrayList<>(List.of("echo test >/tmp/test"));
    if (devices.stream().anyMatch(device -> device.contains("nvidia.com/gpu="))) {
      lines.add(TEST_NVIDIA);
    }
    if (features.contains(ContainerFeature.WRITABLE_ROOT)) {
      lines.add("echo test >/etc/test");
    }
    if (features.contains(ContainerFeature.OPEN_NETWORK)) {
      // 10.0.2.2 is the container's own slirp4netns, which never forwards it to another machine.
      lines.add("if (echo >/dev/udp/10.0.2.2/" + port + ") 2>/dev/null; then");
      lines.add("echo 'The firewall let a packet to a private address pass.'; exit 1; fi");
    }
    if (features.contains(ContainerFeature.RENTAL)) {
      lines.add(AWAIT_LOGIN);
    }
    return String.join("\n", lines);
  }

  private ContainerOutcome run(ContainerSpec spec) throws SandboxException, InterruptedException {
    return sandbox.run(spec, Sandbox.InputSource.none());
  }

  private ContainerOutcome rent(ContainerSpec spec)
      throws SandboxException, IOException, InterruptedException {
    FutureTask<ContainerOutcome> rental = new FutureTask<>(() -> run(spec));
    Thread runner = Thread.ofVirtual().name("self-test-rental").start(rental);
    try {
      while (!runner.join(POLL)) {
        Optional<Sandbox.Shell> shell = sandbox.shell(RUN);
        if (shell.isPresent()) {
          logInAndEnd(shell.get(), runner, rental);
          break;
        }
      }
      return rental.get();
    } catch (ExecutionException e) {
      throw new SandboxException(String.valueOf(rental.exceptionNow().getMessage()), e);
    } finally {
      runner.interrupt();
      runner.join();
    }
  }

  private void logInAndEnd(Sandbox.Shell shell, Thread runner, FutureTask<ContainerOutcome> rental)
      throws ExecutionException, SandboxException, IOException, InterruptedException {
    try {
      login.run(shell, LOG_IN);
    } catch (SandboxException e) {
      // A failed script ends the rental and with it the login. Its outcome has the real cause.
      if (runner.join(END_WAIT) && !rental.get().delivered()) {
        return;
      }
      throw e;
    }
    sandbox.end(RUN);
  }

  private Optional<String> judge(ContainerSpec spec, ContainerOutcome outcome) throws IOException {
    if (!outcome.delivered()) {
      return Optional.of(outcome.detail() + log(outcome));
    }
    // Without a network the packet fails too, but then no rule has counted it.
    return spec.options().has(ContainerFeature.OPEN_NETWORK) && outcome.limitsHit().isEmpty()
        ? Optional.of("The test packet did not reach the firewall.")
        : Optional.empty();
  }

  private String log(ContainerOutcome outcome) throws IOException {
    if (outcome.log().bytes() == 0) {
      return "";
    }
    try (InputStream log = sandbox.log(RUN)) {
      return ": " + new String(log.readNBytes(LOG_BYTES_MAX), UTF_8);
    }
  }
}
