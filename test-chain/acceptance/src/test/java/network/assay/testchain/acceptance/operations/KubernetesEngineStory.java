package network.assay.testchain.acceptance.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import network.assay.agent.app.AgentCommand;
import network.assay.agent.runtime.container.KubernetesContract;
import network.assay.agent.runtime.container.TestImage;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.testchain.acceptance.Steps;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TestChain;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.LoggingListener;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The part of KubernetesEngineTest that runs on the cluster's node. The agent has only the
 * permissions that the manual gives it.
 */
final class KubernetesEngineStory {
  private static final String ADMIN_KUBECONFIG = "/run/cluster/kubeconfig";
  private static final BigInteger PRICE = BigInteger.valueOf(50_000);
  private static final PrintWriter OUT = new PrintWriter(System.out, true, UTF_8);

  private final Path folder = Path.of("").toAbsolutePath();
  private final Path kubeconfig = folder.resolve("agent.kubeconfig");
  private final Shell shell = new Shell(folder).with("KUBECONFIG", ADMIN_KUBECONFIG);

  private KubernetesEngineStory() {}

  public static void main(String[] args) {
    KubernetesEngineStory story = new KubernetesEngineStory();
    try {
      story.prepareCluster();
      story.runContract();
      story.sellAJob();
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      System.exit(1);
    }
    System.exit(0);
  }

  private void prepareCluster() throws Exception {
    assertThat(Path.of(ADMIN_KUBECONFIG)).as("Run KubernetesEngineTest instead.").exists();
    Path manifest = AssayHome.find().resolve("docs/helm/job-namespace.yaml");
    shell.run("kubectl", "apply", "--filename", manifest);
    TestCluster.apply(
        shell,
        "apiVersion: node.k8s.io/v1\nkind: RuntimeClass\nmetadata: {name: gpu}\nhandler: gpu");
    String oneGpu = "{\"status\": {\"capacity\": {\"nvidia.com/gpu\": \"1\"}}}";
    shell.run("kubectl", "patch", "node/test", "--subresource=status", "--patch", oneGpu);
    Steps.until("the node's GPU", () -> read("node/test", ".status.allocatable").contains("gpu"));
    Steps.until("a schedulable node", () -> read("node/test", ".spec.taints").isEmpty());
    Steps.until("the token", () -> !read("secret/assay-agent", ".data.token").isEmpty());
    byte[] token = Base64.getDecoder().decode(read("secret/assay-agent", ".data.token"));
    Files.writeString(
        kubeconfig,
        """
        clusters:
          - name: test
            cluster:
              server: https://localhost:6443
              certificate-authority: /run/cluster/certificates/apiserver.crt
        users: [{name: agent, user: {token: "%s"}}]
        contexts: [{name: test, context: {cluster: test, user: agent}}]
        current-context: test
        """
            .formatted(new String(token, UTF_8)));
  }

  private String read(String object, String field) throws Exception {
    return shell.run(
        "kubectl", "get", "--namespace=assay-jobs", object, "--output=jsonpath={" + field + "}");
  }

  private void runContract() {
    System.setProperty(KubernetesContract.ADMIN_KUBECONFIG, ADMIN_KUBECONFIG);
    System.setProperty(KubernetesContract.AGENT_KUBECONFIG, kubeconfig.toString());
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(KubernetesContract.class))
                .build(),
            listener,
            LoggingListener.forBiConsumer((_, line) -> OUT.println(line.get())));
    TestExecutionSummary summary = listener.getSummary();
    summary.printFailuresTo(OUT, 20);
    summary.printTo(OUT);
    assertThat(summary.getTotalFailureCount()).isZero();
    assertThat(summary.getTestsSucceededCount())
        .isPositive()
        .isEqualTo(summary.getTestsFoundCount());
  }

  private void sellAJob() throws Exception {
    Path images = folder.resolve("images");
    String image = TestImage.busybox(images.resolve("busybox")).text();
    var containers = new ProviderSetup.ContainerSetup("kubernetes", folder.resolve("pods"), images);
    var provider = ProviderSetup.honest("pods", "cpu/pods", PRICE, 1).withContainers(containers);
    try (Devnet devnet =
        Devnet.prepare(
            TestChain.Kind.ANVIL, folder.resolve("net"), List.of(provider), new Progress(OUT))) {
      Path config = nameCluster(devnet.layout().agentConfig("pods"));
      tryLocally(config, images, image);
      devnet.startRoles(true);
      buy(devnet, image);
    }
  }

  private void buy(Devnet devnet, String image) throws Exception {
    Path job =
        Files.writeString(
            folder.resolve("job.yaml"),
            """
            version: 2
            name: in-a-pod
            workload: container
            image: registry.invalid/busybox@%s
            command: [/bin/sh, -c, 'echo "hello from $USER" >/assay/out/greeting']
            outputs: [{name: greeting, path: /assay/out/greeting, bytesMax: 1KiB}]
            resources: {cpu: 1, memory: 128MiB, disk: 16MiB, time: 2m}
            verification: {grade: accepted}
            price: {max: "%s"}
            """
                .formatted(image, PRICE));
    Steps.until("an offer", () -> consumer(devnet, "job", "quote", job.toString()) == 0);
    Path result = Files.createDirectories(folder.resolve("result"));
    assertThat(consumer(devnet, "run", job.toString(), "--out", result.toString())).isZero();
    try (Stream<Path> files = Files.walk(result)) {
      assertThat(files.filter(file -> file.endsWith("greeting")).findFirst().orElseThrow())
          .hasContent("hello from assay");
    }
  }

  private Path nameCluster(Path agentConfig) {
    ObjectNode config = (ObjectNode) JsonMapper.shared().readTree(agentConfig);
    config.withObject("/containers/most").put("cpuMillis", 1_000);
    config
        .withObject("/containers/kubernetes")
        .put("kubeconfig", kubeconfig.toString())
        .put("namespace", "assay-jobs")
        .put("node", "test")
        .put("containerdSocket", KubernetesContract.CONTAINERD.toString());
    JsonMapper.shared().writeValue(agentConfig, config);
    return agentConfig;
  }

  private void tryLocally(Path config, Path images, String image) throws Exception {
    Path spec =
        Files.writeString(
            folder.resolve("try.json"),
            """
            {"image": "%s", "argv": ["true"], "inputs": [], "outputs": [],
             "limits": {"cpuMillis": 1000, "memoryBytes": 67108864, "pidsMax": 32,
                        "diskBytes": 4194304, "filesMax": 100, "timeMs": 60000, "logBytesMax": 1000}}
            """
                .formatted(image));
    StringWriter printed = new StringWriter();
    String[] command = {
      "agent",
      "try",
      spec.toString(),
      "--engine=kubernetes",
      "--config=" + config,
      "--images=" + images,
      "--state=" + folder.resolve("try")
    };
    assertThat(AgentCommand.execute(new PrintWriter(printed, true), OUT, command)).isZero();
    assertThat(printed.toString()).contains("on node test", "EXITED");
  }

  private static int consumer(Devnet devnet, String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    words.add("--coordinator=" + devnet.coordinatorUrl());
    words.add("--deployment=" + devnet.layout().deployment());
    words.add("--key=" + devnet.layout().keyFile("consumer"));
    words.add("--orders=" + devnet.layout().orders());
    return ConsumerCommand.execute(OUT, OUT, words.toArray(String[]::new));
  }
}
