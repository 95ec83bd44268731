package network.assay.agent.runtime.container.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.RunOptions;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.contracts.protocol.ContainerFeature;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The pod of a job, and what the Kubernetes engine refuses. No cluster is involved. */
class JobPodsTest {
  private static final List<String> TWO_GPUS = List.of("nvidia.com/gpu=0", "nvidia.com/gpu=1");
  private static final ContainerSpec JOB = job(ContainerLimits.small(), "train");

  private static ContainerSpec job(ContainerLimits limits, String... argv) {
    return ContainerSpec.of(
        new RunId("job-1"), new ImageDigest("sha256:" + "0".repeat(64)), limits, argv);
  }

  private static KubernetesSettings settings(Path kubeconfig) {
    return new KubernetesSettings(
        kubeconfig, "jobs", "gpu7", Path.of("unused"), Optional.of("nvidia"), Optional.empty());
  }

  private static Pod pod(ContainerSpec spec) {
    return new JobPods(settings(Path.of("unused")), "0".repeat(16))
        .pod(spec, "image", RunFolder.of(Path.of("/runs"), spec.run()));
  }

  private static Node node() {
    return new NodeBuilder()
        .withNewMetadata()
        .withName("gpu7")
        .endMetadata()
        .withNewStatus()
        .addToAllocatable("cpu", new Quantity("1500m"))
        .addToAllocatable("memory", new Quantity("1Gi"))
        .addToAllocatable("nvidia.com/gpu", new Quantity("2"))
        .withNewNodeInfo()
        .withBootID("boot")
        .withContainerRuntimeVersion("containerd://2.0.0")
        .endNodeInfo()
        .endStatus()
        .build();
  }

  @Test
  void aPodReservesTheJobsLimitsAndGpusOnItsNode() {
    Pod pod = pod(JOB.withDevices(TWO_GPUS));
    Container container = pod.getSpec().getContainers().getFirst();
    assertThat(container.getResources().getLimits())
        .isEqualTo(container.getResources().getRequests())
        .containsOnly(
            Map.entry("cpu", new Quantity("1")),
            Map.entry("memory", new Quantity("256Mi")),
            Map.entry("nvidia.com/gpu", new Quantity("2")));
    assertThat(container.getEnv()).as("the device plug-in sets the visible GPUs").isEmpty();
    assertThat(pod.getSpec().getRuntimeClassName()).isEqualTo("nvidia");
    assertThat(pod.getSpec().getAffinity().toString()).contains("metadata.name", "[gpu7]");
  }

  @Test
  void aPodCanWriteOnlyToItsDiskAndHoldsNothingOfTheJob() {
    Pod pod =
        pod(
            JOB.withOptions(
                new RunOptions(Set.of(ContainerFeature.SECRETS), Map.of("T", "s3cret"))));
    Container container = pod.getSpec().getContainers().getFirst();
    assertThat(container.getVolumeMounts())
        .filteredOn(mount -> mount.getReadOnly() == null)
        .extracting(VolumeMount::getMountPath)
        .containsExactly("/assay/out", "/tmp", "/dev/shm");
    assertThat(container.getSecurityContext().getReadOnlyRootFilesystem()).isTrue();
    assertThat(container.getEnv().getFirst().getValue()).isEqualTo("void");
    assertThat(pod.getSpec().getAutomountServiceAccountToken()).isFalse();
    assertThat(pod.toString()).doesNotContain("s3cret", "=[train]");
    assertThat(pod.getMetadata().getLabels())
        .containsKey(
            JobPods.networkPolicy()
                .getSpec()
                .getPodSelector()
                .getMatchExpressions()
                .getFirst()
                .getKey());
  }

  @Test
  void aPodThatAWebhookWeakenedIsRefused() {
    Pod sent = pod(JOB);
    Pod labelled = new PodBuilder(sent).editMetadata().addToLabels("a", "b").endMetadata().build();
    assertThat(JobPods.weakened(sent, labelled)).isEmpty();
    Pod meshed = new PodBuilder(sent).build();
    meshed.getSpec().setHostNetwork(true);
    meshed.getSpec().setInitContainers(List.of(new Container()));
    meshed.getSpec().getContainers().getFirst().getSecurityContext().setPrivileged(true);
    assertThat(JobPods.weakened(sent, meshed).orElse(""))
        .contains("(containers, namespaces, security context)");
  }

  @Test
  void whatTheNodeCannotGiveIsRefused() {
    ClusterNode node = new ClusterNode(node(), 2);
    assertThat(node.refusal(JOB.withDevices(TWO_GPUS))).isEmpty();
    assertThat(node.refusal(job(ContainerLimits.small().withCpuMillis(1_501))))
        .contains("Node gpu7 can allocate 1500 millicores, not 1501.");
    assertThat(node.refusal(job(ContainerLimits.small().withMemoryBytes(2L << 30))).orElse(""))
        .contains("1073741824 bytes of memory");
    for (String device :
        List.of("vendor.example/fpga=0", "nvidia.com/gpu=all", "nvidia.com/gpu=0:1")) {
      assertThat(node.refusal(JOB.withDevices(List.of(device))).orElse("")).contains("whole");
    }
    assertThat(new ClusterNode(node(), 1).refusal(JOB.withDevices(TWO_GPUS)).orElse(""))
        .contains("announces 2 GPUs, but only 1 are known");
  }

  @Test
  void anotherMachineOrRuntimeIsRefused() {
    Node node = node();
    assertThat(new ClusterNode(node, 0).unfit("boot")).isEmpty();
    assertThat(new ClusterNode(node, 0).unfit("other").orElse("")).contains("another machine");
    node.getStatus().getNodeInfo().setContainerRuntimeVersion("cri-o://1.34.0");
    assertThat(new ClusterNode(node, 0).unfit("boot").orElse("")).contains("cri-o", "containerd");
  }

  @Test
  void aContainerWithoutItsSystemCallFilterIsRefused() {
    String status =
        "Uid:" + "\t1879048192".repeat(4) + "\nCapBnd:\t0000000000000000\nNoNewPrivs:\t1\n";
    assertThat(PodProcess.missingIsolation(status + "Seccomp:\t2\n")).isEmpty();
    assertThat(PodProcess.missingIsolation(status + "Seccomp:\t0\n")).containsExactly("Seccomp: 2");
  }

  @Test
  void anImageLosesItsVolumesInAnySpelling() {
    JsonNode configuration =
        JsonMapper.shared()
            .readTree(
                """
                {"rootfs": {"diff_ids": []}, "Config": {"Volumes": {"/a": {}}},
                 "config": {"Cmd": ["run"], "Volumes": {"/b": {}}, "VOLUMES": {"/c": {}}}}
                """);
    assertThat(ContainerdImages.reduced(configuration, "id").toString())
        .contains("[\"run\"]")
        .doesNotContainIgnoringCase("volumes");
  }

  @Test
  void argumentsAndSecretsStayTextInTheSupervisorsShell() throws Exception {
    String text = "it's $(echo a) `echo b` \\n \"$HOME\"";
    ContainerSpec spec =
        job(ContainerLimits.small(), text, "")
            .withOptions(new RunOptions(Set.of(ContainerFeature.SECRETS), Map.of("T", text)));
    String code = PodSupervisor.job(spec, JsonMapper.shared().createObjectNode());
    assertThat(
            Commands.must(Duration.ofMinutes(1), "sh", "-c", code + "printf '[%s]' \"$T\" \"$@\""))
        .isEqualTo("[" + text + "][.][" + text + "][]");
  }

  @Test
  void aKubeconfigWithoutAServerIsRefusedInsteadOfGuessed(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("kubeconfig");
    assertThatThrownBy(() -> Cluster.config(file)).hasMessageContaining("is not a file");
    String context = "contexts: [{name: c, context: {cluster: c}}]\ncurrent-context: c\n";
    String noServer = context + "clusters: [{name: c, cluster: {}}]";
    for (String text : List.of("", "kind: Config\n", context, noServer, "token: [s3cret")) {
      Files.writeString(file, text);
      assertThatThrownBy(() -> Cluster.config(file))
          .hasMessageContaining(file.toString())
          .hasMessageNotContaining("s3cret");
    }
  }

  /** This also shows that the client works without the libraries that the build excludes. */
  @Test
  void theConfiguredServersRefusalIsReported(@TempDir Path folder) throws Exception {
    List<String> requests = new CopyOnWriteArrayList<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 8);
    server.createContext(
        "/",
        exchange -> {
          requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath());
          exchange.getRequestBody().readAllBytes();
          byte[] body =
              "{\"apiVersion\":\"v1\",\"kind\":\"Status\",\"code\":403,\"message\":\"forbidden\"}"
                  .getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(403, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    String kubeconfig =
        """
        clusters: [{name: c, cluster: {server: "http://127.0.0.1:%d"}}]
        contexts: [{name: c, context: {cluster: c, namespace: other}}]
        current-context: c
        """
            .formatted(server.getAddress().getPort());
    try (Cluster cluster =
        Cluster.connect(settings(Files.writeString(folder.resolve("kubeconfig"), kubeconfig)))) {
      assertThatThrownBy(() -> cluster.dryRun(pod(JOB)))
          .hasMessage("Kubernetes failed to admit a job's pod: forbidden");
      assertThatThrownBy(() -> cluster.apply(JobPods.networkPolicy()))
          .hasMessageContaining("forbidden");
      assertThatThrownBy(() -> cluster.node("gpu7")).hasMessageContaining("forbidden");
      assertThatThrownBy(() -> cluster.pods("a", "b")).hasMessageContaining("forbidden");
      assertThatThrownBy(() -> cluster.delete("a")).hasMessageContaining("forbidden");
    } finally {
      server.stop(0);
    }
    assertThat(requests)
        .containsExactly(
            "POST /api/v1/namespaces/jobs/pods",
            "PATCH /apis/networking.k8s.io/v1/namespaces/jobs/networkpolicies/assay-jobs",
            "GET /api/v1/nodes/gpu7",
            "GET /api/v1/namespaces/jobs/pods",
            "DELETE /api/v1/namespaces/jobs/pods/a");
  }
}
