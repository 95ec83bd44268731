package network.assay.agent.runtime.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.execute.container.NetworkRule;
import network.assay.agent.execute.container.RunOptions;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.kubernetes.KubernetesSettings;
import network.assay.agent.runtime.container.kubernetes.PodSupervisor;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.proxy.EgressPolicy;
import network.assay.contracts.protocol.ContainerFeature;
import org.junit.jupiter.api.Test;

/**
 * The contract of every engine, on a real kubelet. KubernetesEngineTest in test-chain/acceptance
 * runs it inside its cluster, and sets the two system properties.
 */
public class KubernetesContract extends SandboxContract {
  public static final String ADMIN_KUBECONFIG = "assay.test.adminKubeconfig";
  public static final String AGENT_KUBECONFIG = "assay.test.agentKubeconfig";
  public static final Path CONTAINERD = Path.of("/run/containerd/containerd.sock");

  private static final String GPU = "nvidia.com/gpu=0";
  private static final GpuPool.Card FIRST = new GpuPool.Card("GPU-a", GPU);
  private static final GpuPool.Card SECOND = new GpuPool.Card("GPU-b", "nvidia.com/gpu=1");
  private static final String UNTIL_GO = "until [ -e /tmp/go ]; do sleep 0.1; done";

  @Override
  Sandbox open(ContainerHome home) throws IOException, InterruptedException {
    try {
      return open("assay-jobs", Optional.of("gpu"), Optional.empty());
    } catch (SandboxException e) {
      throw new IOException(e);
    }
  }

  private Sandbox open(String namespace, Optional<String> runtime, Optional<EgressPolicy> egress)
      throws SandboxException, IOException, InterruptedException {
    return open(namespace, runtime, egress, new GpuPool(List.of(FIRST, SECOND)));
  }

  private Sandbox open(
      String namespace, Optional<String> runtime, Optional<EgressPolicy> egress, GpuPool cards)
      throws SandboxException, IOException, InterruptedException {
    Path kubeconfig = Path.of(System.getProperty(AGENT_KUBECONFIG));
    return Sandboxes.kubernetes(
        home,
        new KubernetesSettings(
            kubeconfig, namespace, "test", CONTAINERD, runtime, Optional.empty()),
        cards,
        egress);
  }

  private static String kubectl(String arguments) throws SandboxException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("kubectl", "--namespace", "assay-jobs"));
    command.addAll(List.of("--kubeconfig", System.getProperty(ADMIN_KUBECONFIG)));
    command.addAll(List.of(arguments.split(" ", -1)));
    return Commands.must(Duration.ofMinutes(3), command.toArray(String[]::new));
  }

  @Override
  List<String> leftovers() throws Exception {
    List<String> left = new ArrayList<>(kubectl("get pods --output name").lines().toList());
    ProcessHandle.allProcesses()
        .map(process -> process.info().commandLine().orElse(""))
        .filter(line -> line.contains("/.assay-") || line.matches(".*(sleep 4242|head -c).*"))
        .forEach(left::add);
    return left;
  }

  /** The cluster is removed with everything in it. */
  @Override
  void tearDown() {}

  /** As with Docker, no users are mapped: the job is the same unprivileged user inside. */
  @Test
  @Override
  void itHasNoPrivilegesAndIsNobodyOutside() throws Exception {
    ContainerSpec spec =
        shell(small(), "grep -E '^(Uid|CapEff|CapBnd|NoNewPrivs|Seccomp):' /proc/self/status");
    sandbox.run(spec, Sandbox.InputSource.none());
    String nobody = Integer.toString(ContainerUser.OWNER);
    assertThat(log(spec).strip().split("\\s+"))
        .containsSequence("Uid:", nobody, nobody, nobody, nobody)
        .containsSequence("CapEff:", "0000000000000000", "CapBnd:", "0000000000000000")
        .containsSequence("NoNewPrivs:", "1", "Seccomp:", "2");
  }

  @Test
  void aJobGetsNothingOfTheCluster() throws Exception {
    ContainerSpec spec =
        shell(
            small(),
            "env | grep KUBERNETES; ls /var/run/secrets 2>/dev/null;"
                + " for f in /.assay-*-message /etc/hosts /etc/hostname /etc/resolv.conf; do"
                + " [ -f $f ] && ! (echo >>$f) 2>/dev/null && echo read-only; done");
    sandbox.run(spec, Sandbox.InputSource.none());
    assertThat(log(spec)).isEqualTo("read-only\n".repeat(4));
    assertThat(kubectl("get networkpolicy assay-jobs --output jsonpath={.spec.policyTypes}"))
        .isEqualTo("[\"Ingress\",\"Egress\"]");
  }

  /** The node announces one GPU. Only the runtime class "gpu" adds a device, always the second. */
  @Test
  void aGpuIsRequestedFromTheClusterAndIdentifiedInside() throws Exception {
    ContainerSpec one = shell(small(), "ls /dev/nvidia*").withDevices(List.of(GPU));
    assertThat(sandbox.run(one, Sandbox.InputSource.none()).assignedGpus())
        .containsExactly("GPU-b");
    assertThat(log(one)).isEqualTo("/dev/nvidia1\n");
    assertThat(open(home).run(one, Sandbox.InputSource.none()).assignedGpus())
        .containsExactly("GPU-b");
    ContainerOutcome unknown =
        open("assay-jobs", Optional.of("gpu"), Optional.empty(), new GpuPool(List.of(FIRST)))
            .run(shell(small(), "true").withDevices(List.of(GPU)), Sandbox.InputSource.none());
    assertThat(unknown.detail()).isEqualTo("the pod got an unknown GPU, but requested 1");
    ContainerSpec two = shell(small(), "true").withDevices(List.of(GPU, "nvidia.com/gpu=1"));
    assertThat(sandbox.run(two, Sandbox.InputSource.none()).reason())
        .isEqualTo(EndReason.UNSUPPORTED);
    ContainerOutcome dropped =
        open("assay-jobs", Optional.empty(), Optional.empty())
            .run(shell(small(), "true").withDevices(List.of(GPU)), Sandbox.InputSource.none());
    assertThat(dropped.reason()).isEqualTo(EndReason.DEVICE_MISSING);
  }

  @Test
  void theSchedulerGivesAGpuToOnlyOneJob() throws Exception {
    ContainerSpec holder = shell(small(), "echo before; " + UNTIL_GO).withDevices(List.of(GPU));
    abandon(holder);
    ContainerSpec second = shell(small(), "true").withDevices(List.of(GPU));
    assertThatThrownBy(() -> sandbox.run(second, Sandbox.InputSource.none()))
        .hasMessageContaining("Insufficient nvidia.com/gpu");
    sandbox.forget(holder.run());
    assertThat(sandbox.run(second, Sandbox.InputSource.none()).succeeded()).isTrue();
  }

  @Test
  void aCordonedNodeStartsNoJob() throws Exception {
    kubectl("cordon test");
    try {
      assertThatThrownBy(() -> run(small(), "true"))
          .isInstanceOf(SandboxException.class)
          .hasMessageContaining("unschedulable");
    } finally {
      kubectl("uncordon test");
    }
  }

  @Test
  void missingPermissionsAndAdmissionRulesAreFoundBeforeAnyJob() throws Exception {
    assertThatThrownBy(() -> open("default", Optional.empty(), Optional.empty()))
        .hasMessageContainingAll("network policy", "forbidden");
    String level = "label --overwrite namespace assay-jobs pod-security.kubernetes.io/enforce=";
    kubectl(level + "baseline");
    try {
      await("the rule")
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThatThrownBy(() -> open(home)).hasMessageContainingAll("admit", "hostPath"));
    } finally {
      kubectl(level + "privileged");
      await("its end")
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .until(() -> open(home) != null);
    }
  }

  @Test
  void egressReachesOnlyWhatIsListed() throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    HttpServer server = HttpServer.create(new InetSocketAddress(loopback, 0), 8);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 7);
          exchange.getResponseBody().write("served\n".getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    try {
      int port = server.getAddress().getPort();
      EgressPolicy policy =
          new EgressPolicy(4, 1 << 20, Set.of("127.0.0.1:" + port), _ -> List.of(loopback));
      String script =
          "printf 'GET / HTTP/1.0\\r\\n\\r\\n' | nc -w 5 good.test PORT | tail -n 1;"
              + " nc -w 2 127.0.0.1 PORT </dev/null 2>/dev/null || echo closed";
      ContainerSpec spec =
          shell(small(), script.replace("PORT", Integer.toString(port)))
              .withNetwork(new NetworkRule.Egress(List.of("good.test:" + port)));
      open("assay-jobs", Optional.empty(), Optional.of(policy))
          .run(spec, Sandbox.InputSource.none());
      assertThat(log(spec)).isEqualTo("served\nclosed\n");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void aRestartedAgentResumesItsPodAndTheClusterNeverSeesItsSecret() throws Exception {
    ContainerSpec spec =
        shell(small(), "echo before; " + UNTIL_GO + "; echo $TOKEN; exit 3")
            .withOptions(
                new RunOptions(Set.of(ContainerFeature.SECRETS), Map.of("TOKEN", "s3cret")));
    abandon(spec);
    assertThat(kubectl("get pods,secrets --output json")).doesNotContain("s3cret", "before");
    // A service manager ends the agent's child processes too.
    for (ProcessHandle child : ProcessHandle.current().children().toList()) {
      if (PodSupervisor.isCopyingLog(files(spec), child.pid())) {
        child.destroyForcibly();
        child.onExit().join();
      }
    }
    Files.createFile(files(spec).tmp().resolve("go"));
    assertThat(open(home).run(spec, Sandbox.InputSource.none()).exitCode()).hasValue(3);
    assertThat(log(spec)).isEqualTo("before\ns3cret\n");
  }

  @Test
  void aJobThatEndsWithoutItsAgentKeepsItsExitCode() throws Exception {
    ContainerSpec spec = shell(small(), "echo before; " + UNTIL_GO + "; echo after");
    abandon(spec);
    Files.createFile(files(spec).tmp().resolve("go"));
    kubectl("wait pods --all --for jsonpath={.status.phase}=Succeeded --timeout 2m");
    assertThat(open(home).run(spec, Sandbox.InputSource.none()).succeeded()).isTrue();
    assertThat(log(spec)).isEqualTo("before\nafter\n");
  }

  @Test
  void aPodThatIsDeletedEndsItsJobAndASweepRemovesAnAbandonedOne() throws Exception {
    ContainerSpec deleted = shell(small(), "echo before; " + UNTIL_GO);
    abandon(deleted);
    kubectl("delete pods --all");
    assertThat(open(home).run(deleted, Sandbox.InputSource.none()).reason())
        .isEqualTo(EndReason.KILLED);
    ContainerSpec unwanted = shell(small(), "echo before; " + UNTIL_GO);
    abandon(unwanted);
    assertThat(open(home).sweep(Set.of())).contains(unwanted.run());
  }

  /** Starts the job with an agent that stops once the job has written its first line. */
  private void abandon(ContainerSpec spec) throws Exception {
    Sandbox first = open(home);
    Thread agent =
        Thread.ofPlatform()
            .start(new FutureTask<>(() -> first.run(spec, Sandbox.InputSource.none())));
    await("the job's first line")
        .atMost(Duration.ofMinutes(3))
        .until(() ->
            StateFiles.read(files(spec).log()).orElse("").contains("before")
                && !Files.exists(PodSupervisor.job(files(spec))));
    agent.interrupt();
    agent.join();
  }

  private RunFolder files(ContainerSpec spec) {
    return RunFolder.of(home.runs(), spec.run());
  }
}
