package network.assay.testchain.acceptance.rentals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import network.assay.agent.app.AgentCommand;
import network.assay.agent.runtime.container.TestImage;
import network.assay.testchain.acceptance.rentals.ContainerMarket.Machine;
import network.assay.testchain.acceptance.rentals.ContainerMarket.Ran;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Ordinary containers, rentals, a service and a cluster on BusyBox, through every role. */
@Tag("integration")
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OrdinaryContainersTest {
  private static final long BYTES_PER_S = 1 << 20;

  @TempDir private static Path folder;
  private static ContainerMarket market;
  private static String image;

  private static final ScriptedProvider PROVIDER = new ScriptedProvider();

  @BeforeAll
  static void start() throws Exception {
    Path images = folder.resolve("images");
    image = TestImage.busybox(images.resolve("busybox")).text();
    Path served = Files.createDirectories(folder.resolve("served"));
    Files.writeString(served.resolve("index.html"), "welcome");
    Files.write(served.resolve("large"), new byte[4 << 20]);
    market =
        new ContainerMarket(
            folder,
            images,
            served,
            UnaryOperator.identity(),
            new ContainerMarket.Provider("host", BYTES_PER_S, PROVIDER::wrap));
    ServiceStory.prepare(market);
    ClusterStory.prepare(market, "host");
    market.devnet.startServices(true);
    market.devnet.startAgent("host");
    market.awaitRentals(1);
  }

  @AfterAll
  static void stop() {
    if (market != null) {
      market.close();
    }
  }

  private static Ran shell(String script, String... options) {
    return market.run(
        Stream.concat(
                Stream.of(options), Stream.of("--image=" + image, "--", "/bin/sh", "-c", script))
            .toArray(String[]::new));
  }

  /** These stories count the wallet, so they run before any job's change is on its way. */
  @Test
  @Order(1)
  void aServiceAnswersAtItsAddressUntilItIsStoppedAndCostsWhatItsReceiptSays() throws Exception {
    new ServiceStory(market, image).run();
  }

  @Test
  @Order(2)
  void twoNodesOfAClusterReachEachOtherAndCostWhatTheirReceiptsSay() throws Exception {
    new ClusterStory(market, image).run();
  }

  @Test
  @Order(3)
  void onlyTheDeviceLearnsARentersVariables() throws Exception {
    new PrivateVariablesStory(market, image, folder).run();
  }

  @Test
  @Order(4)
  void aPublishedCredentialIsMaskedAndItsReceiptVerifies() throws Exception {
    new PrivateVariablesStory(market, image, folder).publishACredential();
  }

  @Test
  void aJobWritesItsRootLogsWithoutEndAndReturnsManyFiles() {
    Ran ran =
        shell(
                """
                echo mine >/etc/motd && busybox chown 1000:1000 /etc/motd || exit 1
                busybox httpd -p 80 -h /etc && wget -qO /assay/out/motd http://localhost/motd || exit 2
                for i in $(seq 1500); do echo $i >/assay/out/$i; done
                ln -s /etc/passwd /assay/out/link
                dd if=/dev/zero of=/large bs=1M count=200 && exit 3
                sleep 0.2; rm /large
                seq 300000; printf 'bar 1\\rbar 2\\r\\nlast'
                """)
            .succeeded();

    assertThat(ran.notes().lines()).contains("300000", "bar 2", "last");
    assertThat(ran.notes()).contains("assay: The disk was full at 64 MiB");
    String archive = ran.result().resolve("files.tar").toString();
    assertThat(Shell.run("tar", "-tvf", archive).lines())
        .hasSize(1_503)
        .anyMatch(line -> line.endsWith("link -> /etc/passwd"));
    assertThat(Shell.run("tar", "-xOf", archive, "./motd")).isEqualTo("mine\n");
  }

  @Test
  void aFailedJobReturnsWhatItWroteAndNamesItsLimit() throws Exception {
    Path out = folder.resolve("failed");
    Ran ran =
        market.assay(
            "run --payment=usage --max-price=1 --processes=20 --out=" + out,
            "--image=" + image,
            "--",
            "/bin/sh",
            "-c",
            "echo half >/assay/out/checkpoint; for i in $(seq 40); do sleep 9 & done; exit 1");

    assertThat(ran.exitCode()).isEqualTo(1);
    assertThat(ran.out()).contains("FAILED").doesNotContain(" OK");
    assertThat(ran.notes())
        .contains("refused at the limit of 20. Raise it with --processes.", "add --network open");
    try (Stream<Path> files = Files.walk(out)) {
      assertThat(files.filter(file -> file.endsWith("checkpoint")).findFirst().orElseThrow())
          .hasContent("half");
    }
  }

  @Test
  void anOpenNetworkReachesOnlyPublicAddresses() {
    List<String> closed =
        Stream.concat(StandInInternet.HOST.stream(), StandInInternet.PRIVATE.stream()).toList();
    assertThat(closed).allMatch(address -> market.internet.hostReaches(address, 8080));
    assertThat(market.internet.hostReaches(StandInInternet.PUBLIC, 25)).isTrue();

    Ran ran =
        shell(
                """
                cd /assay/out
                for target in repo.test:8080 repo.test:25 10.0.2.2:8080 %s:8080; do
                  wget -qO- http://$target/ >/dev/null && echo $target >>reached
                done
                busybox ping -c 1 -W 1 10.9.9.9 && echo ping >>reached
                busybox ip route del default && echo routes >>reached
                wget -qO large http://repo.test:8080/large; wc -c <large >size; rm large
                for i in $(seq 40); do sleep 3 | nc repo.test 8080 2>/dev/null & done; sleep 2
                """
                    .formatted(String.join(":8080 ", closed)),
                "--network=open")
            .succeeded();

    assertThat(ran.result().resolve("reached")).hasContent("repo.test:8080");
    assertThat(ran.result().resolve("size")).hasContent("4194304");
    assertThat(ran.notes())
        .contains(
            "private address",
            "Outgoing mail",
            "slowed to the provider's limit",
            "Connections beyond the provider's limit of 32");
  }

  @Test
  void theServicesOfAFileShareNamesVolumesAndTheNetwork() throws Exception {
    Path project = Files.createDirectories(folder.resolve("project/settings")).getParent();
    Files.writeString(project.resolve("settings/greeting"), "hello");
    Path file =
        Files.writeString(
            project.resolve("compose.yaml"),
            """
            services:
              client:
                image: busybox
                depends_on: [store]
                volumes: ["shared:/data:ro", "./report:/report"]
                command: [sh, -c, "until wget -qO /report/page http://store:81/greeting; do sleep 0.2; done;
                  cp /data/greeting /report/file; wget -qO /report/online http://repo.test:8080/; true"]
              store:
                image: busybox
                volumes: ["shared:/www", "./settings:/settings"]
                command: [sh, -c, "cp /settings/greeting /www && exec busybox httpd -f -p 81 -h /www"]
            volumes:
              shared:
            """);
    String[] words = {file.toString(), "--with-image=" + image, "--with-image=store=" + image};

    Path report = market.run(words).succeeded().result().resolve("report");
    Ran offline = market.run(words[0], words[1], words[2], "--network=none").succeeded();

    assertThat(report.resolve("page")).hasContent("hello");
    assertThat(report.resolve("file")).hasContent("hello");
    assertThat(report.resolve("online")).hasContent("welcome");
    assertThat(offline.notes()).contains("bad address").doesNotContainPattern("(?m)^[0-9a-f]{64}$");
  }

  @Test
  void initWritesTheSettingsOfARentingProvider() throws Exception {
    Path home = folder.resolve("new provider");
    StringWriter notes = new StringWriter();
    String network = market.devnet.coordinatorUrl().toString();

    int code =
        AgentCommand.execute(
            new PrintWriter(notes),
            new PrintWriter(notes),
            "agent",
            "init",
            "--folder=" + home,
            "--network=" + network,
            "--rpc=" + market.devnet.chain().rpc(),
            "--open-network",
            "--rent=0.36");

    assertThat(code).as("%s", notes).isZero();
    assertThat(notes.toString()).contains("An idle agent needs about ");
    assertThat(home.resolve("agent.json"))
        .content()
        .contains(
            "\"pricePerSecond\": \"100\"",
            "\"rent\":{\"outageS\":10800,\"reserveS\":28800,\"store\":\"" + network,
            "sentBytesPerHour");
  }

  @Test
  void aRentalHasAShellAndItsVolumeOutlivesIt() throws Exception {
    assertThat(market.get("/market"))
        .containsSubsequence(
            "./assay wallet fund 2 ",
            "./assay rent --image ubuntu:24.04 --max-price 0.36/h --time 1h --volume work");
    BigInteger before = market.wealth();
    Path data = Files.writeString(folder.resolve("data.txt"), "weights");

    Machine first =
        market.rent(
            "--image=" + image,
            "--volume=work",
            "--time=10m",
            "--disk=64Mi",
            "--env=COLOR=it's red");
    first.rsync(data, "/workspace/");
    Shell.run("scp", "-F", first.config(), data.toString(), first.name() + ":/workspace/copy.txt");
    assertThat(
            first.ssh(
                "echo $COLOR; busybox chown 1000 /workspace/copy.txt; busybox httpd -p 80 -h /workspace"))
        .isEqualTo("it's red\n");
    assertThat(first.fetch(80, "/data.txt")).isEqualTo("weights");
    assertThat(market.assay("rent", "--image=" + image, "--volume=work", "--max-price=1/h").notes())
        .contains("Stop it first");
    assertThat(market.assay("rent extend", first.name(), "--time=2h").notes())
        .contains("offers at most");
    market.assay("rent extend", first.name(), "--time=1m").succeeded();
    await("the top-up")
        .atMost(Duration.ofSeconds(30))
        .until(() ->
            market
                .get("/v1/rentals/" + first.rented().path("orderHash").asString())
                .contains("\"66000\""));
    assertThat(market.get("/jobs/" + first.rented().path("orderHash").asString()))
        .contains("Its computation is not verified");
    aSlowReaderStopsTheSender(first);
    slowReadersOfAPlainStreamStopBothSenders(first);
    aWebSocketCarriesBothDirections(first);
    aHostKeyOfAnotherDeviceIsRefused(first);
    String firstToken = PROVIDER.volumeToken;
    market.assay("rent stop", first.name()).succeeded();

    Machine second = market.rent("--image=" + image, "--volume=work", "--time=10m", "--disk=64Mi");
    assertThat(second.ssh("cat /workspace/data.txt; stat -c ' %u' /workspace/copy.txt"))
        .isEqualTo("weights 1000\n");
    assertThat(store("GET", "config", firstToken).statusCode()).isEqualTo(401);
    String snapshot =
        "snapshots/"
            + JsonMapper.shared()
                .readTree(store("GET", "snapshots/", PROVIDER.volumeToken).body())
                .at("/0/name")
                .asString();
    assertThat(store("DELETE", snapshot, PROVIDER.volumeToken).statusCode()).isEqualTo(403);
    assertThat(store("POST", snapshot, PROVIDER.volumeToken).statusCode()).isEqualTo(400);
    assertThat(store("POST", "config", PROVIDER.volumeToken).statusCode()).isEqualTo(403);
    second.ssh("echo more >/workspace/data.txt");
    market.assay("rent stop", second.name(), "--wait-refund").succeeded();
    assertThat(market.assay("rent list --all").succeeded().out())
        .contains("Its consumer stopped it. The volume is saved.");
    JsonNode ended = market.status(second);
    assertThat(ended.path("state").asString()).isEqualTo("ENDED");
    assertThat(ended.path("note").asString()).contains("RENTAL_ENDED: ");

    assertThat(store("GET", "config", PROVIDER.volumeToken).statusCode()).isEqualTo(401);
    assertThat(market.restic("work", "dump latest /workspace/data.txt")).isEqualTo("more\n");
    BigInteger paid = BigInteger.ZERO;
    for (Machine machine : List.of(first, second)) {
      JsonNode receipt = market.receipt(machine);
      assertThat(receipt.path("verified").asBoolean(true)).isFalse();
      assertThat(receipt.path("paid").asLong())
          .isEqualTo((receipt.path("reachableS").asLong() / 60 + 1) * 6_000);
      paid = paid.add(BigInteger.valueOf(receipt.path("paid").asLong()));
    }
    assertThat(before.subtract(market.wealth())).isEqualTo(paid);
  }

  /** It runs last, because it leaves the provider stopped. */
  @Test
  @Order(Integer.MAX_VALUE)
  void anInterruptibleRentalPaysHalfAndYieldsToAnOrdinaryOne() throws Exception {
    new InterruptionStory(market, "host", image).run(folder);
  }

  /** A request of the provider to the volume's store. */
  private static HttpResponse<String> store(String method, String path, String token)
      throws Exception {
    byte[] body = (method.equals("POST") ? "junk" : "").getBytes(StandardCharsets.UTF_8);
    return ScriptedProvider.store(market, method, path, token, body);
  }

  private static void aHostKeyOfAnotherDeviceIsRefused(Machine machine) throws IOException {
    Path file = Path.of(machine.config()).resolveSibling(machine.name() + ".rental");
    String saved = Files.readString(file);
    Files.writeString(
        file, saved.replace(machine.rented().path("device").asString(), "0x" + "11".repeat(20)));
    assertThat(market.assay("rent list").notes()).contains("is not signed by its device");
    Files.writeString(file, saved);
  }

  /** SSH has flow control of its own, so a plain flood stands in for a hostile device. */
  private static void aSlowReaderStopsTheSender(Machine machine) throws Exception {
    URI url = sshUrl(machine);
    WebSocket.Listener neverReads =
        new WebSocket.Listener() {
          @Override
          public void onOpen(WebSocket socket) {}
        };
    Process zeros = new ProcessBuilder("cat", "/dev/zero").start();
    PROVIDER.flood = zeros;
    HttpClient http = HttpClient.newHttpClient();
    try {
      CompletableFuture<WebSocket> stranger =
          http.newWebSocketBuilder()
              .header("Authorization", "Bearer guess")
              .buildAsync(url, neverReads);
      assertThat(stranger).failsWithin(Duration.ofSeconds(20));
      WebSocket socket =
          http.newWebSocketBuilder()
              .header("Authorization", bearer(machine))
              .buildAsync(url, neverReads)
              .join();
      await().atMost(Duration.ofSeconds(20)).until(() -> written(zeros) > 1 << 20);
      await()
          .during(Duration.ofSeconds(2))
          .atMost(Duration.ofSeconds(5))
          .until(() -> written(zeros) < 48 << 20);
      socket.abort();
    } finally {
      PROVIDER.flood = null;
      zeros.destroyForcibly();
      http.shutdownNow();
    }
  }

  /** The flood reads nothing either. */
  private static void slowReadersOfAPlainStreamStopBothSenders(Machine machine) throws Exception {
    URI url = sshUrl(machine);
    String request =
        "GET %s HTTP/1.1\r\nHost: %s\r\nAuthorization: %s\r\nConnection: upgrade\r\nUpgrade: assay-ssh\r\n\r\n"
            .formatted(url.getPath(), url.getAuthority(), bearer(machine));
    Process zeros = new ProcessBuilder("cat", "/dev/zero").start();
    PROVIDER.flood = zeros;
    try (Socket socket = new Socket(url.getHost(), url.getPort())) {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 101");
      AtomicLong sent = new AtomicLong();
      Thread.startVirtualThread(() -> sendZeros(socket, sent));
      await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> Math.min(written(zeros), sent.get()) > 1 << 20);
      await()
          .during(Duration.ofSeconds(2))
          .atMost(Duration.ofSeconds(5))
          .until(() -> Math.max(written(zeros), sent.get()) < 48 << 20);
    } finally {
      PROVIDER.flood = null;
      zeros.destroyForcibly();
    }
  }

  private static void sendZeros(Socket socket, AtomicLong sent) {
    byte[] zeros = new byte[64 << 10];
    try {
      while (true) {
        socket.getOutputStream().write(zeros);
        sent.addAndGet(zeros.length);
      }
    } catch (IOException _) {
      // The test has closed the socket.
    }
  }

  /** sshd lists its host key's type only after it has read the client's version. */
  private static void aWebSocketCarriesBothDirections(Machine machine) throws Exception {
    Queue<String> received = new ConcurrentLinkedQueue<>();
    WebSocket.Listener collects =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            received.add(StandardCharsets.ISO_8859_1.decode(data).toString());
            return WebSocket.Listener.super.onBinary(socket, data, last);
          }
        };
    HttpClient http = HttpClient.newHttpClient();
    try {
      WebSocket socket =
          http.newWebSocketBuilder()
              .header("Authorization", bearer(machine))
              .buildAsync(sshUrl(machine), collects)
              .join();
      socket.sendBinary(StandardCharsets.UTF_8.encode("SSH-2.0-test\r\n"), true).join();
      await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> String.join("", received).contains("ssh-ed25519"));
      socket.abort();
    } finally {
      http.shutdownNow();
    }
  }

  private static URI sshUrl(Machine machine) {
    return URI.create(
        "ws://%s/v1/rentals/%s/ssh"
            .formatted(
                market.devnet.coordinatorUrl().getAuthority(),
                machine.rented().path("orderHash").asString()));
  }

  private static String bearer(Machine machine) throws IOException {
    Path file = Path.of(machine.config()).resolveSibling(machine.name() + ".rental");
    return "Bearer "
        + JsonMapper.shared().readTree(Files.readString(file)).path("token").asString();
  }

  private static long written(Process process) throws IOException {
    return Long.parseLong(
        Files.readAllLines(Path.of("/proc/" + process.pid() + "/io"))
            .get(1)
            .replace("wchar: ", ""));
  }
}
