package network.assay.agent.runtime.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.HostFaultException;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.RunOptions;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.VolumeAccess;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.host.OptIns;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.podman.PowerFailure;
import network.assay.agent.runtime.container.podman.store.Podman;
import network.assay.agent.runtime.container.podman.store.PodmanSetup;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.ContainerSetup.Mount;
import network.assay.contracts.protocol.internal.ServiceOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rental on this machine's podman, OpenSSH, nftables and restic, without a network's roles. */
@Tag("integration")
@Tag("deep")
class RentalHostTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final String KEY = "ab".repeat(32);

  /** The address of the test's own network namespace, which has no other interface. */
  private static final String HOST = "198.51.100.7";

  @TempDir Path folder = Path.of("unset");
  private ImageDigest image;
  private ContainerHome home;
  private MemoryStore store;
  private Sandbox sandbox;

  @BeforeEach
  void open() throws Exception {
    Optional<String> unfit = Sandboxes.rentalsUnfit();
    assumeTrue(unfit.isEmpty(), () -> "SKIPPED: " + unfit.orElse(""));
    image = TestImage.busybox(folder.resolve("images/busybox"));
    shell("ssh-keygen -q -t ed25519 -N '' -C '' -f key");
    shell("touch net; unshare --net=net ip address add " + HOST + "/32 dev lo");
    store = new MemoryStore();
    OptIns.Network network =
        new OptIns.Network(
            1 << 20,
            false,
            List.of(),
            List.of(),
            Optional.of(folder.resolve("net")),
            Optional.of(1L << 30),
            Optional.of(64));
    home =
        ContainerHome.open(
                folder.resolve("state"), List.of(folder.resolve("images")), 64 << 20, 256 << 20)
            .offering(new OptIns(true, Optional.of(network), Optional.of(store.uri())));
    sandbox = Sandboxes.byName("podman", home);
  }

  @AfterEach
  void close() throws Exception {
    if (sandbox != null) {
      sandbox.sweep(Set.of());
      store.close();
      Disk.unmount(folder.resolve("net"));
      Sandboxes.removeTraces(home);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRenterLogsInUsesTheGpuAndKeepsTheVolume(boolean waitsForAService) throws Exception {
    try (StandInGpu gpu = new StandInGpu()) {
      ContainerSpec plain = rental("", "sleep 3600").withDevices(List.of(gpu.name));
      ContainerSpec spec = waitsForAService ? waiting(plain, "sleep", "3600") : plain;
      FutureTask<ContainerOutcome> running = new FutureTask<>(() -> run(spec));
      Thread runner = Thread.ofPlatform().start(running);
      try {
        await("the rental")
            .atMost(TIMEOUT)
            .until(() -> running.isDone() || sandbox.shell(spec.run()).isPresent());
        assertThat(running.isDone() ? running.get() : null).as("an early end").isNull();
        use(sandbox.shell(spec.run()).orElseThrow(), waitsForAService ? "KEY=a\nb\n" : "ASSAY_IN=");
      } finally {
        sandbox.end(spec.run());
        runner.join();
      }
      assertThat(running.get().reason()).isEqualTo(EndReason.ENDED);
      assertThat(running.get().limitsHit()).singleElement().asString().contains("was blocked");
      assertThat(save(spec)).isEmpty();
    }
    assertRestored("grep work /workspace/b");
  }

  @Test
  void aRestartedRentalKeepsItsGpuAndSavesWhenStopped() throws Exception {
    String script =
        """
        cd /workspace; test -e first || { touch first; exit 0; }
        trap 'cat /usr/lib/libcard.so >>bye; exit' TERM; echo >>ready; sleep 3600 & wait
        """;
    try (StandInGpu gpu = new StandInGpu()) {
      ContainerSpec spec = waiting(rental("", script).withDevices(List.of(gpu.name)), "true");
      Path work = RunFolder.of(home.runs(), spec.run()).volumes().resolve("work");
      FutureTask<ContainerOutcome> running = new FutureTask<>(() -> run(spec));
      Thread.ofPlatform().start(running);
      try {
        await()
            .atMost(TIMEOUT)
            .until(() -> running.isDone() || Files.exists(work.resolve("ready")));
      } finally {
        sandbox.end(spec.run());
      }
      String log = Files.readString(RunFolder.of(home.runs(), spec.run()).log());
      assertThat(running.get().reason()).as(log).isEqualTo(EndReason.ENDED);
      assertThat(work.resolve("bye")).hasContent("driver");
      assertThat(work.resolve("ready")).hasSize(1);
    }
  }

  @Test
  void runningRentalsAreRemovedAfterRentalsWereTurnedOff() throws Exception {
    for (int count = 0; count < 2; count++) {
      ContainerSpec spec = rental("", "sleep 3600");
      Thread runner = Thread.ofPlatform().start(new FutureTask<>(() -> run(spec)));
      await("the rental").atMost(TIMEOUT).until(() -> sandbox.shell(spec.run()).isPresent());
      runner.interrupt();
      runner.join();
    }

    assertThat(Sandboxes.byName("podman", home.offering(OptIns.NONE)).sweep(Set.of())).hasSize(2);
    assertThat(home.runs()).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPowerFailureEndsARentalAsKilled(boolean hasVolume) throws Exception {
    ContainerSpec rental = rental("", "sleep 60");
    ContainerSpec spec = hasVolume ? rental : withoutVolume(rental);
    startAndStopAgent(spec);
    assertThat(resumeAfterPowerFailure(spec).reason()).isEqualTo(EndReason.KILLED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRebootIsNotBilledAsTheJobsOwnEnd(boolean isKilledByShutdown) throws Exception {
    ContainerSpec spec = job("sleep 60");
    startAndStopAgent(spec);
    if (isKilledByShutdown) {
      Podman podman = new Podman(home, PodmanSetup.open(home));
      String _ = podman.must("stop", "--all", "--time=0");
    }
    ContainerOutcome outcome = resumeAfterPowerFailure(spec);
    assertThat(outcome.reason()).isEqualTo(EndReason.KILLED);
    assertThat(outcome.ran()).as("only a run can be billed").isFalse();
  }

  @Test
  void aShutdownIsNotReportedAsTheRentalsOwnExit() throws Exception {
    ContainerSpec spec = rental("", "trap 'exit 0' TERM; echo began; sleep 600 & wait");
    startAndStopAgent(spec);
    Path log = RunFolder.of(home.runs(), spec.run()).log();
    await("the trap").atMost(TIMEOUT).until(() -> Files.readString(log).contains("began"));
    String _ = new Podman(home, PodmanSetup.open(home)).must("stop", "--all", "--time=30");
    assertThat(resumeAfterPowerFailure(spec).reason()).isEqualTo(EndReason.KILLED);
  }

  @Test
  void aJobWhoseContainerWasRemovedDoesNotStartAgain() throws Exception {
    ContainerSpec spec = job("sleep 60");
    startAndStopAgent(spec);
    String _ = new Podman(home, PodmanSetup.open(home)).must("rm", "--all", "--force", "--time=0");
    ContainerOutcome outcome = run(spec);
    assertThat(outcome.reason()).isEqualTo(EndReason.KILLED);
    assertThat(outcome.ran()).as("only a run can be billed").isFalse();
  }

  private void startAndStopAgent(ContainerSpec spec) throws InterruptedException {
    Thread agent = Thread.ofPlatform().start(new FutureTask<>(() -> run(spec)));
    await("the start").atMost(TIMEOUT).until(() -> sandbox.runMs(spec.run()) > 0);
    agent.interrupt();
    agent.join();
  }

  private ContainerOutcome resumeAfterPowerFailure(ContainerSpec spec) throws Exception {
    PowerFailure.simulate(home);
    sandbox = Sandboxes.byName("podman", home);
    return run(spec);
  }

  private static ContainerSpec withoutVolume(ContainerSpec rental) {
    RunOptions old = rental.options();
    ContainerSetup setup =
        new ContainerSetup("main", workspace(), List.of(), old.setup().sshKeys(), "", 0);
    return rental.withOptions(new RunOptions(old.features(), Map.of(), setup, VolumeAccess.NONE));
  }

  /** Its main service waits until another has completed. */
  private ContainerSpec waiting(ContainerSpec rental, String... helperArgv) {
    ServiceOptions main =
        ServicesHostTest.options(
            """
            {"env":{"KEY":"a\\nb"}, "user":"1000", "restart":"ALWAYS",
             "dependsOn":[{"service":"helper","condition":"COMPLETED","required":true}]}
            """);
    RunOptions old = rental.options();
    List<ContainerSetup.Service> helper = withService(helperArgv).options().setup().services();
    ContainerSetup setup =
        new ContainerSetup(
            "main", workspace(), helper, old.setup().sshKeys(), KEY, 3600, Map.of("main", main));
    return rental.withOptions(new RunOptions(old.features(), Map.of(), setup, old.volume()));
  }

  private Optional<String> save(ContainerSpec spec) throws InterruptedException {
    return sandbox.rentals().orElseThrow().save(spec.run(), KEY, spec.options().volume(), TIMEOUT);
  }

  private void assertRestored(String script) throws Exception {
    ContainerOutcome next = run(rental(store.snapshots().getFirst(), script));
    assertThat(next.succeeded()).as(next.toString()).isTrue();
  }

  @Test
  void aSparseFileAboveTheDisksSizeIsRestoredAfterAReboot() throws Exception {
    String file = "'/workspace/a [b]/s*'";
    ContainerSpec spec =
        rental(
            "",
            "mkdir '/workspace/a [b]'; echo x >%1$s; busybox truncate -s 200M %1$s; busybox chown 7:8 %1$s; chmod 640 %1$s"
                .formatted(file));
    assertThat(run(spec).succeeded()).isTrue();
    Disk.unmount(RunFolder.of(home.runs(), spec.run()).disk());

    assertThat(save(spec)).isEmpty();

    assertRestored(
        "test \"$(head -c 1 %1$s)$(stat -c ' %%s %%u:%%g %%a' %1$s)\" = 'x 209715200 7:8 640'"
            .formatted(file));
  }

  private void use(Sandbox.Shell server, String variable) throws Exception {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofPlatform().daemon().start(() -> forward(listener, server));
      Files.writeString(folder.resolve("known"), "rental " + server.hostKey() + "\n");
      Files.writeString(
          folder.resolve("config"),
          """
          HostName 127.0.0.1
          Port %d
          User root
          HostKeyAlias rental
          UserKnownHostsFile known
          IdentityFile key
          IdentityAgent none
          BatchMode yes
          """
              .formatted(listener.getLocalPort()));
      assertThat(shell("ssh -F config rental 'cat /usr/lib/libcard.so; env'"))
          .startsWith("driver\n")
          .contains(variable)
          .doesNotContain("LD_LIBRARY_PATH", "NSS_WRAPPER");
      assertThat(shell("ssh -F config -tt rental 'test -t 0 && exit 7'; echo $?")).endsWith("7\n");
      shell("echo work >a; scp -F config a rental:/workspace/a");
      shell("rsync -e 'ssh -F config' a rental:/workspace/b");
      assertThat(shell("ssh -F config rental 'nc -w 1 " + HOST + " 80; cat /workspace/?'"))
          .isEqualTo("work\nwork\n");
    }
  }

  @Test
  void servicesShareAVolumeAndEndWithTheJob() throws Exception {
    ContainerOutcome outcome = run(withService("sh", "-c", "touch /workspace/up; sleep 3600"));
    assertThat(outcome.succeeded()).as(outcome.toString()).isTrue();
    assertThat(LeftProcesses.inCgroup("assay-" + home.journalId())).isEmpty();
    ContainerOutcome refused = run(withService("nothing"));
    assertThat(refused.reason()).isEqualTo(EndReason.NOT_STARTED);
    assertThat(refused.detail()).contains("the service helper", "nothing");
  }

  @Test
  void aBrokenSshdIsTheHostsFault() throws Exception {
    Path programs = home.state().resolve("tools/libexec");
    String last = Files.exists(programs.resolve("sshd-auth")) ? "sshd-auth" : "sshd";
    Files.writeString(programs.resolve(last), "");
    assertFault("a rental's SSH server");
  }

  @Test
  void noOpenNetworkStartsWithoutTheHostsAddresses() throws Exception {
    shell("nsenter --net=net ip address flush dev lo");
    assertFault("an open network");
  }

  private void assertFault(String part) {
    assertThatThrownBy(() -> run(rental("", "true")))
        .isInstanceOf(HostFaultException.class)
        .hasMessageContaining("cannot start " + part);
  }

  private static List<Mount> workspace() {
    return List.of(new Mount(ContainerSetup.Source.VOLUME, "work", "/workspace", false));
  }

  private ContainerSpec rental(String snapshot, String script) throws IOException {
    List<String> keys = List.of(Files.readString(folder.resolve("key.pub")).strip());
    ContainerSetup setup = new ContainerSetup("main", workspace(), List.of(), keys, KEY, 3600);
    VolumeAccess volume = new VolumeAccess(KEY, snapshot, true);
    return job(script).withOptions(new RunOptions(sandbox.optIns(), Map.of(), setup, volume));
  }

  private ContainerSpec withService(String... argv) {
    ContainerSetup.Service service =
        new ContainerSetup.Service(
            "helper", image.text(), List.of(argv), false, new TreeMap<>(), "", workspace());
    ContainerSetup setup =
        new ContainerSetup("main", workspace(), List.of(service), List.of(), "", 0);
    Set<ContainerFeature> features = Set.of(ContainerFeature.WRITABLE_ROOT);
    return job("until test -e /workspace/up; do sleep 1; done")
        .withOptions(new RunOptions(features, Map.of(), setup, VolumeAccess.NONE));
  }

  private ContainerSpec job(String script) {
    return ContainerSpec.of(
        SandboxContract.nextRun(), image, SandboxContract.small(), "sh", "-c", script);
  }

  private ContainerOutcome run(ContainerSpec spec) throws Exception {
    return sandbox.run(spec, Sandbox.InputSource.none());
  }

  @CanIgnoreReturnValue
  private String shell(String script) throws Exception {
    return Commands.must(TIMEOUT, "env", "--chdir=" + folder, "sh", "-c", script);
  }

  private static void forward(ServerSocket listener, Sandbox.Shell server) {
    while (!listener.isClosed()) {
      try (Socket client = listener.accept()) {
        Sandbox.Connection connection = server.connect();
        InputStream fromClient = client.getInputStream();
        Thread.ofPlatform().daemon().start(() -> copy(fromClient, connection.toServer()));
        copy(connection.fromServer(), client.getOutputStream());
      } catch (IOException _) {
        // The test is over, or its client reports the failure.
      }
    }
  }

  private static void copy(InputStream from, OutputStream to) {
    byte[] buffer = new byte[8192];
    try (to) {
      for (int read = from.read(buffer); read >= 0; read = from.read(buffer)) {
        to.write(buffer, 0, read);
        to.flush();
      }
    } catch (IOException _) {
      // The other side has closed the connection.
    }
  }
}
