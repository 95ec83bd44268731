package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.acceptance.InferenceNetwork.CHAT;
import static network.assay.testchain.acceptance.InferenceNetwork.EMBEDDINGS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.assay.InferenceState.Phase;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceiptCheck;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.coordinator.client.inference.ProxyServer;
import network.assay.oracle.inference.sealed.ProofFolder;
import network.assay.oracle.verify.attest.job.Simulator;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.TestChain;
import network.assay.testchain.fixtures.TestJvm;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Consumers buy real answers through {@code assay proxy}, with x402 and on the chat page. {@link
 * InferenceTest} runs these stories, so that all share one network.
 */
@Timeout(900)
abstract class ConsumerStories {
  /** Screenshots of the latest run stay here. */
  private static final Path SCREENSHOTS = Path.of("target/chat-story").toAbsolutePath();

  private static final Duration WAIT_MAX = Duration.ofMinutes(5);

  /** Checks that need a period of chain time to be over. It passes while the next stories run. */
  private static final List<Executable> DEFERRED = new ArrayList<>();

  private final Devnet devnet;
  final MoneyStory story;
  private final List<Process> proxies = new ArrayList<>();

  ConsumerStories(InferenceNetwork network) {
    this.devnet = network.devnet();
    this.story = network.story();
  }

  @AfterEach
  void killProxies() {
    proxies.forEach(Process::destroyForcibly);
  }

  @AfterAll
  static void runDeferredChecks() {
    List<Executable> checks = List.copyOf(DEFERRED);
    DEFERRED.clear();
    assertAll(checks);
  }

  /** Runs a check after the last story. */
  static void later(Executable check) {
    DEFERRED.add(check);
  }

  /** Starts the command with the variables that {@code devnet up} prints, and returns its URL. */
  private String startProxy(Path folder, String... options) throws IOException {
    return startProxy(devnet.layout().keyFile("consumer"), folder, options);
  }

  private String startProxy(Path key, Path folder, String... options) throws IOException {
    List<String> command = TestJvm.assay("proxy");
    command.addAll(List.of("--port", "0", "--json"));
    command.addAll(List.of("--data", folder.toString()));
    command.addAll(List.of(options));
    Path errors = folder.resolve("proxy.err");
    var builder = new ProcessBuilder(command).redirectError(errors.toFile());
    builder.environment().put("ASSAY_COORDINATOR", devnet.coordinatorUrl().toString());
    builder.environment().put("ASSAY_DEPLOYMENT", devnet.layout().deployment().toString());
    builder.environment().put("ASSAY_KEY_FILE", key.toString());
    builder.environment().put("ASSAY_RPC", devnet.chain().rpc().toString());
    proxies.add(builder.start());
    String line = proxies.getLast().inputReader(UTF_8).readLine();
    assertThat(line).as(Files.readString(errors)).contains("baseUrl");
    return JsonMapper.shared().readTree(line).path("baseUrl").asString();
  }

  private static List<InferenceReceipt> receipts(Path folder) throws IOException {
    List<InferenceReceipt> receipts = new ArrayList<>();
    try (var files = Files.newDirectoryStream(folder.resolve("receipts"), "*.json")) {
      for (Path file : files) {
        receipts.add(InferenceReceipt.parse(Files.readAllBytes(file)));
      }
    }
    return receipts;
  }

  /** Waits until the consumer has closed a session, and has its unspent budget back. */
  private void awaitEnd(Bytes32 session) {
    Steps.polling("the end of session " + session)
        .until(() -> devnet.contracts().inference().clearing().isSettled(session));
  }

  InferenceState.Session closed(Bytes32 session) {
    return await("the refund of session " + session)
        .atMost(WAIT_MAX)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () -> devnet.contracts().inference().session(session),
            state -> state.phase() == Phase.CLOSED);
  }

  @Test
  void publicLibrariesNeedOnlyTheProxysBaseUrl(@TempDir Path folder) throws Exception {
    var clients =
        new PublicClients(
            folder,
            Map.of(
                "PROXY_URL",
                startProxy(folder),
                "CHAT_MODEL",
                CHAT,
                "EMBEDDING_MODEL",
                EMBEDDINGS));
    JsonNode javascript = clients.node(PublicClients.FOLDER, "proxy.mjs");
    assertThat(javascript.propertyNames()).containsExactly("openai", "langchain", "ai");

    JsonNode vector = javascript.at("/openai/embedding");
    javascript.forEachEntry((name, got) -> assertServed(name + " for JavaScript", got, vector));
    JsonNode python = clients.python("requirements.txt", "proxy.py");
    assertThat(python.propertyNames()).containsExactly("openai", "langchain");
    python.forEachEntry((name, got) -> assertServed(name + " for Python", got, vector));

    proxies.getLast().destroy();
    List<InferenceReceipt> receipts = receipts(folder);
    assertThat(receipts).hasSize(25);
    Map<Bytes32, BigInteger> costs = new HashMap<>();
    receipts.forEach(
        each -> costs.merge(each.request().message().session(), each.cost(), BigInteger::add));
    assertThat(costs).as("one session for each model").hasSize(2);
    costs.keySet().forEach(this::awaitEnd);
    costs.forEach((session, cost) ->
        later(() ->
            assertThat(closed(session).charged()).as("the libraries' session").isEqualTo(cost)));
  }

  private static void assertServed(String client, JsonNode got, JsonNode vector) {
    assertThat(got.path("chat").asString()).as(client).contains("Paris");
    assertThat(got.path("pieces").valueStream().map(JsonNode::asString).toList())
        .as(client)
        .hasSizeGreaterThan(1)
        .anyMatch(piece -> piece.contains("Paris"));
    assertThat(got.path("tool").asString()).as(client).isIn("Paris", "London");
    assertThat(got.path("schema").asString()).as(client).isIn("Paris", "London");
    assertThat(got.path("error").asString()).as(client).contains("top_p");
    assertThat(got.path("embedding")).as(client).hasSize(384);
    for (int i = 0; i < vector.size(); i++) {
      assertThat(got.path("embedding").path(i).asDouble())
          .as(client)
          .isCloseTo(vector.path(i).asDouble(), Offset.offset(1e-4));
    }
  }

  @Test
  void theNextProxyClosesTheSealedSessionOfOneThatWasKilled() throws Exception {
    Path folder = story.proxyFolder();
    Path simulator = devnet.layout().folder().resolve("simulator");
    String url =
        startProxy(
            story.keyFile(),
            folder,
            "--sealed",
            "--attestation-policy=" + simulator.resolve("policy.json"),
            "--attestation-simulator-root=" + simulator.resolve("root.pem"),
            "--attestation-simulator=" + Simulator.SENTENCE);
    String body =
        """
        {"model": "%s", "messages": [{"role": "user", "content": "Hello!"}], "max_tokens": 4}\
        """
            .formatted(CHAT);
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + "/chat/completions"))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
          .contains("chat.completion");
      String longer =
          body.replace("Hello!", "Write a long story.").replace(": 4}", ": 200, \"stream\": true}");
      HttpRequest streamed =
          HttpRequest.newBuilder(request.uri())
              .POST(HttpRequest.BodyPublishers.ofString(longer))
              .build();
      try (InputStream events =
          http.send(streamed, HttpResponse.BodyHandlers.ofInputStream()).body()) {
        assertThat(events.readNBytes(5)).asString(UTF_8).isEqualTo("data:");
        proxies.getLast().destroyForcibly().waitFor();
      }
    }
    InferenceReceipt receipt = receipts(folder).getFirst();
    Bytes32 session = receipt.request().message().session();
    assertThat(receipt.request().message().sealed()).isTrue();
    assertThat(devnet.contracts().inference().session(session).endsAt())
        .isEqualTo(receipt.session().expiry());

    startProxy(story.keyFile(), folder);
    awaitEnd(session);
    BigInteger receipted =
        Steps.polling("the receipt of the interrupted stream")
            .until(() -> receipts(folder), all -> all.size() == 2)
            .stream()
            .map(InferenceReceipt::cost)
            .reduce(BigInteger.ZERO, BigInteger::add);
    for (InferenceReceipt each : receipts(folder)) {
      assertThat(new ProofFolder(folder.resolve("receipts")).find(each)).isPresent();
    }
    later(() ->
        assertThat(closed(session).charged())
            .as("the killed proxy's session")
            .isEqualTo(receipted));
  }

  @Test
  @Tag("deep")
  void theReportedRequestsHaveTheirRightResults() throws IOException {
    try (InferenceClient client = devnet.inferenceClient("reported").open();
        ProxyServer proxy = ProxyServer.start(client, 0, false);
        HttpClient http = HttpClient.newHttpClient()) {
      new ReportedRequests(client, proxy.baseUrl(), http).check();
    }
  }

  @Test
  @Tag("deep")
  void theRequestsOfOtherClientsHaveTheirRightResults() throws IOException {
    try (InferenceClient client = devnet.inferenceClient("other-clients").open();
        ProxyServer proxy = ProxyServer.start(client, 0, false);
        HttpClient http = HttpClient.newHttpClient()) {
      new ClientRequests(client, proxy.baseUrl(), http).check();
    }
  }

  @Test
  void javaLibrariesWorkWithTheirDefaults(@TempDir Path folder) throws Exception {
    JsonNode found;
    try (InferenceClient client = devnet.inferenceClient("java-libraries").open();
        ProxyServer proxy = ProxyServer.start(client, 0, false)) {
      found =
          new PublicClients(
                  folder, Map.of("PROXY_URL", proxy.baseUrl().toString(), "CHAT_MODEL", CHAT))
              .java("Clients.java");
    }
    for (String call :
        List.of(
            "openai stream",
            "openai tool",
            "anthropic stream",
            "spring chat",
            "spring stream",
            "langchain4j stream")) {
      assertThat(found.path(call).toString()).as(call).contains("Paris");
    }
    assertThat(found.path("openai choices"))
        .hasSize(2)
        .allMatch(text -> text.asString().contains("Paris"));
    assertThat(found.path("openai input item").asString())
        .isEqualTo("What is the capital of France?");
    assertThat(found.at("/openai token counts/0")).isEqualTo(found.at("/openai token counts/1"));
    assertThat(found.path("anthropic prefill").asString()).startsWith(" Paris");
  }

  @Test
  void anX402ClientNeedsNoApiKeyAndItsWalletGetsTheRefund(@TempDir Path folder) throws Exception {
    JsonNode found = runX402Client(devnet, folder, "keyless.mjs");
    InferenceReceipt receipt = InferenceReceipt.parse(found.path("receipt"));

    assertThat(found.at("/answer/choices/0/message/content").asString()).contains("Paris");
    assertThat(found.at("/discovery/valid").asBoolean()).as("%s", found.path("discovery")).isTrue();
    assertThat(found.at("/example/model").asString()).isEqualTo(CHAT);
    assertThat(receipt.session().consumer()).isEqualTo(devnet.consumer().address());
    later(() ->
        assertThat(closed(receipt.request().message().session()).charged())
            .isEqualTo(receipt.cost()));
  }

  static JsonNode buyWithX402(Devnet devnet, Path folder) throws Exception {
    return runX402Client(devnet, folder, "listed.mjs");
  }

  static JsonNode runX402Client(Devnet devnet, Path folder, String script) throws Exception {
    Map<String, String> variables =
        Map.of(
            "ASSAY_URL", devnet.coordinatorUrl().toString(),
            "ASSAY_KEY", Hex.encode(devnet.consumer().secretBytes()),
            "ASSAY_NETWORK", "eip155:" + TestChain.CHAIN_ID,
            "ASSAY_TOKEN", devnet.contracts().deployment().token().hex(),
            "CHAT_MODEL", CHAT);
    return new PublicClients(folder, variables).node(PublicClients.FOLDER, script);
  }

  @Test
  void anX402ClientBuysWithoutTheProxy(@TempDir Path folder) throws Exception {
    JsonNode answer = buyWithX402(devnet, folder);
    assertThat(answer.at("/choices/0/message/content").asString()).contains("Paris");
    assertThat(answer.at("/usage/completion_tokens").asInt()).isBetween(1, 12);
  }

  @Test
  @Tag("deep")
  void aBrowsersWalletFundsTheCommandLineWithoutEth(@TempDir Path folder) throws Exception {
    Optional<Path> chromium = BrowserStoryTest.chromium();
    assumeTrue(chromium.isPresent(), "There is no browser. Install the package chromium.");
    new BrowserFunding(devnet, folder).run(chromium.get(), SCREENSHOTS);
  }

  @Test
  @Tag("deep")
  void theChatPageWorksWithOneSignature(@TempDir Path folder) throws Exception {
    Optional<Path> chromium = BrowserStoryTest.chromium();
    assumeTrue(chromium.isPresent(), "There is no browser. Install the package chromium.");
    Path foreign = ClientRequests.FOLDER.resolve("receipt-chat-page.json");
    JsonNode shown =
        new PublicClients(folder, Map.of())
            .node(
                AssayHome.find().resolve("coordinator/app/web"),
                "story/chat.mjs",
                devnet.coordinatorUrl().toString(),
                devnet.chain().rpc().toString(),
                devnet.layout().keyFile("consumer").toString(),
                chromium.get().toString(),
                SCREENSHOTS.toString(),
                Files.exists(foreign) ? foreign.toString() : "");
    var receipt = InferenceReceipt.parse(Files.readAllBytes(SCREENSHOTS.resolve("receipt.json")));
    assertThat(InferenceReceiptCheck.problems(receipt)).isEmpty();
    assertThat(receipt.content()).isPresent();
    assertThat(receipt.audit().state()).isEqualTo(InferenceReceipt.AuditState.PASSED);
    BigInteger charged = closed(Bytes32.fromHex(shown.path("session").asString())).charged();
    assertThat(
            new BigDecimal(shown.path("refund").asString()).movePointRight(6).toBigIntegerExact())
        .isEqualTo(receipt.session().budget().subtract(charged));
  }
}
