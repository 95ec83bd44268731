package network.assay.testchain.acceptance.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.Completion;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.RoleEndpoints;
import network.assay.testchain.devnet.TestChain;
import network.assay.testchain.devnet.TokenSales;
import network.assay.testchain.devnet.Waiting;
import tools.jackson.databind.json.JsonMapper;

/** The chart's default coordinators, on the pod network. All other roles run beside the cluster. */
final class KubernetesChatStory {
  private static final String NODE_IP = "192.0.2.1";
  private static final String PROVIDER = Buyer.PROVIDER;
  private static final List<Object> UPGRADE =
      List.of("helm", "upgrade", "assay", HelmChartTest.CHART, "--reuse-values");

  private final Shell shell = new Shell(Path.of("").toAbsolutePath());
  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));

  private KubernetesChatStory() {}

  /** Takes the path of the image's archive. */
  public static void main(String[] args) {
    try {
      new KubernetesChatStory().run(args[0]);
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      System.exit(1);
    }
    System.exit(0);
  }

  private void run(String image) throws Exception {
    shell.run("ctr", "images", "import", image);
    var provider =
        ProviderSetup.honest(PROVIDER, "cpu", Buyer.PRICE, 1)
            .selling(TokenSales.honest().established(2, 1_000_000));
    try (Devnet devnet =
            Devnet.prepare(TestChain.Kind.ANVIL, shell.folder(), List.of(provider), progress);
        ExternalDatabase database = ExternalDatabase.start(shell.folder().resolve("database"))) {
      install(devnet, database);
      devnet.list(ManifestJson.parse(Files.readAllBytes(Path.of("model.json"))));
      for (int i = 0; i < devnet.oracleCount(); i++) {
        devnet.startOracle(i);
      }
      Path agent = devnet.layout().agentConfig(PROVIDER);
      RoleEndpoints.put(
          agent,
          "coordinator",
          Map.of(
              "address",
              serviceIp("-grpc") + ":8481",
              "pin",
              JsonMapper.shared().readTree(agent).at("/coordinator/pin").asString()));
      devnet.startAgent(PROVIDER);
      buy(devnet);
    }
  }

  private void install(Devnet devnet, ExternalDatabase database) throws Exception {
    // Within the cluster's private network namespace, pods reach the loopback servers at the node's
    // address.
    shell.run("sh", "-c", "echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet");
    shell.run(
        List.of(
            ("iptables-legacy -t nat -A PREROUTING -p tcp -d "
                    + NODE_IP
                    + " -j DNAT --to-destination 127.0.0.1")
                .split(" ", -1)));
    Path config = devnet.layout().coordinatorConfig();
    Files.writeString(config, Files.readString(config).replace("127.0.0.1", NODE_IP));
    Files.writeString(
        shell.folder().resolve("database/data/pg_hba.conf"),
        "host all all 203.0.113.0/24 scram-sha-256\n",
        StandardOpenOption.APPEND);
    shell.run("kill", "-HUP", database.server().pid());
    new ChartInstallation(shell, devnet, database).createSecrets();
    TestCluster.createVolume(shell, "objects", "ReadWriteMany");
    shell.run("chown", "-R", "10001", "pv-objects");
    shell.run(
        List.of(
            "helm", "install", "assay", HelmChartTest.CHART, "--wait", "--timeout", "10m", "--set"),
        String.join(
            ",",
            "pod.image.repository=localhost/assay",
            "pod.env.ASSAY_MODELS=/var/lib/assay-objects/models",
            "coordinator.secret=coordinator",
            "coordinator.database.passwordSecret.name=database",
            "coordinator.database.url=" + database.url("postgres").replace("127.0.0.1", NODE_IP)));
  }

  private void buy(Devnet devnet) throws Exception {
    Supplier<BigInteger> balance =
        () -> devnet.contracts().money().tokenBalance(devnet.consumer().address());
    BigInteger before = balance.get();
    List<Completion> bought = new ArrayList<>();
    List<String> pods = pods(".status.podIP");
    assertThat(pods).hasSize(2);
    for (String pod : pods) {
      try (InferenceClient client = client(devnet, pod)) {
        devnet.awaitTokenOffer(client, PROVIDER, HubModels.CHAT);
        bought.add(chat(client));
      }
    }
    progress.say("Each replica sold a chat of the one device.");
    try (InferenceClient client = client(devnet, serviceIp(""))) {
      bought.add(chat(client));
      bought.addAll(chatDuringRollingUpdate(client));
      anUpdateFrom060StopsTheOldPodsFirst();
      shell.run("kubectl", "cordon", "test");
      String container =
          pods(".status.containerStatuses[0].containerID").getFirst().replace("containerd://", "");
      shell.run("kubectl", "delete", "pod", pods(".metadata.name").getFirst(), "--wait=false");
      shell.run("ctr", "tasks", "kill", "--signal", "KILL", container);
      for (int i = 0; i < 8; i++) {
        bought.add(chat(client));
      }
      for (Completion each : bought) {
        String id = each.receipt().request().message().digest(each.receipt().domain()).hex();
        try (InputStream stored =
            URI.create("http://" + serviceIp("") + ":8480/v1/inference/receipts/" + id)
                .toURL()
                .openStream()) {
          assertThat(InferenceReceipt.parse(JsonMapper.shared().readTree(stored)).response())
              .isEqualTo(each.receipt().response());
        }
      }
    }
    BigInteger cost =
        bought.stream().map(each -> each.receipt().cost()).reduce(BigInteger.ZERO, BigInteger::add);
    Waiting.until(
        "the wallet to have paid exactly its receipts",
        Duration.ofMinutes(5),
        () -> before.subtract(balance.get()).equals(cost));
  }

  /** Any failed request ends the story. */
  private List<Completion> chatDuringRollingUpdate(InferenceClient client) throws Exception {
    List<String> old = pods(".metadata.name");
    URI models = URI.create("http://" + serviceIp("") + ":8480/v1/models");
    FutureTask<String> update =
        new FutureTask<>(() -> {
          shell.run(
              UPGRADE, "--set", "coordinator.annotations.update=second", "--wait", "--timeout=10m");
          return shell.run("kubectl", "wait", "--for=delete", "--timeout=5m", "pod", old);
        });
    Thread.ofPlatform().daemon().start(update);
    List<Completion> bought = new ArrayList<>();
    while (!update.isDone()) {
      bought.add(chat(client));
      // A new client has a new connection, which the Service can give to any ready pod.
      try (HttpClient http = HttpClient.newHttpClient()) {
        var response = http.send(HttpRequest.newBuilder(models).build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
      }
      Thread.sleep(500);
    }
    update.get();
    assertThat(pods(".metadata.name")).hasSize(2).doesNotContainAnyElementsOf(old);
    progress.say("Sold " + bought.size() + " chats while both pods were replaced.");
    return bought;
  }

  private void anUpdateFrom060StopsTheOldPodsFirst() throws Exception {
    assertThat(shell.run(UPGRADE, "--dry-run=server")).doesNotContain("Recreate");
    shell.run(
        "kubectl",
        "label",
        "--overwrite",
        "deployment/assay-coordinator",
        "helm.sh/chart=assay-0.6.0");
    assertThat(shell.run(UPGRADE, "--dry-run=server")).contains("Recreate");
  }

  private static Completion chat(InferenceClient client) {
    return client.complete(
        ApiRequest.of(
            "/v1/chat/completions",
            "{\"model\":\"%s\",\"max_tokens\":8,\"messages\":[{\"role\":\"user\",\"content\":\"Hello\"}]}"
                .formatted(HubModels.CHAT)));
  }

  private InferenceClient client(Devnet devnet, String address) throws IOException {
    return InferenceClient.builder(
            URI.create("http://" + address + ":8480"),
            devnet.contracts().deployment(),
            KeySigner.of(devnet.consumer()),
            shell.folder().resolve("proxy"))
        .open();
  }

  private List<String> pods(String field) throws Exception {
    return List.of(
        shell
            .run("kubectl", "get", "pods", "-o", "jsonpath={.items[*]" + field + "}")
            .strip()
            .split(" ", -1));
  }

  private String serviceIp(String suffix) throws Exception {
    return shell
        .run(
            "kubectl",
            "get",
            "service",
            "assay-coordinator" + suffix,
            "-o",
            "jsonpath={.spec.clusterIP}")
        .strip();
  }
}
