package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.coordinator.client.inference.ProxyServer;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.KeyOwner;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TokenSales;
import network.assay.testchain.fixtures.TestInputs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Coding agents, agent frameworks and a conformance suite, unchanged, against a whole network. */
@Tag("integration")
@Tag("deep")
@Timeout(1800)
class OtherClientsTest {
  private static final Path AGENTS = Path.of("agents").toAbsolutePath();
  private static final Path ROUTER_REQUESTS = TestInputs.path("router-requests");
  private static final String FRAMEWORKS = "frameworks.txt";

  @TempDir static Path folder;
  private static Devnet devnet;
  private static InferenceClient client;
  private static ProxyServer proxy;
  private static PublicClients clients;

  /** No window closes during the test, so no scripted answer is audited. */
  @BeforeAll
  static void start() throws IOException {
    Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
    List<LocalModel> models =
        Stream.of(HubModels.CHAT, HubModels.SMALL_EMBEDDINGS, HubModels.RERANKER)
            .map(name -> HubModels.prepare(name, progress))
            .toList();
    TokenSales sales =
        new TokenSales(
            "*",
            TokenSales.honest().prices(),
            TokenSales.honest().engine(),
            3600,
            1_000_000,
            ScriptedEngine::open);
    devnet =
        Devnet.prepare(
            StoryChain.kind(),
            Files.createDirectory(folder.resolve("network")),
            List.of(
                ProviderSetup.honest("one", "cpu", BigInteger.valueOf(800_000), 1).selling(sales)),
            progress);
    devnet.startRoles(true);
    client = devnet.inferenceClient("proxy").warnings(System.out::println).open();
    models.forEach(model -> devnet.list(model.manifest()));
    models.forEach(model -> devnet.awaitTokenOffer(client, "one", model.manifest().name()));
    proxy = ProxyServer.start(client, 0, false);
    clients =
        new PublicClients(
            folder,
            Map.of(
                "OPENAI_BASE_URL",
                proxy.baseUrl().toString(),
                "OPENAI_API_KEY",
                "unused",
                "CHAT_MODEL",
                HubModels.CHAT,
                "EMBEDDING_MODEL",
                HubModels.SMALL_EMBEDDINGS,
                "RERANK_MODEL",
                HubModels.RERANKER,
                "HF_HUB_DISABLE_TELEMETRY",
                "1",
                "HF_DATASETS_OFFLINE",
                "1",
                "OPENAI_AGENTS_DISABLE_TRACING",
                "1",
                "LITELLM_LOCAL_ANTHROPIC_BETA_HEADERS",
                "True",
                "LITELLM_LOCAL_MODEL_COST_MAP",
                "True"));
  }

  @AfterAll
  static void stop() {
    Optional.ofNullable(proxy).ifPresent(ProxyServer::close);
    Optional.ofNullable(client).ifPresent(InferenceClient::close);
    Optional.ofNullable(devnet).ifPresent(Devnet::close);
  }

  @Test
  void frameworksWorkWithTheirDefaults() throws Exception {
    JsonNode results = clients.python(FRAMEWORKS, "frameworks.py");
    System.out.println(results);
    assertThat(results).hasSize(8).noneMatch(answer -> answer.asString().isBlank());
  }

  @Test
  void openRoutersOwnSdksAcceptEveryResponse() throws Exception {
    checkOpenRoutersSdks(clients);
  }

  @Test
  void openRoutersOwnSdksAcceptEveryResponseOfAHostedKey() throws Exception {
    var owner =
        new KeyOwner(devnet.coordinatorUrl(), devnet.contracts().deployment(), devnet.consumer());
    checkOpenRoutersSdks(
        new PublicClients(
            folder,
            Map.of(
                "OPENAI_BASE_URL",
                devnet.coordinatorUrl().resolve("/v1").toString(),
                "OPENAI_API_KEY",
                owner.create("router", 1_000_000).secret(),
                "CHAT_MODEL",
                HubModels.CHAT,
                "EMBEDDING_MODEL",
                HubModels.SMALL_EMBEDDINGS)));
  }

  private static void checkOpenRoutersSdks(PublicClients clients) throws Exception {
    for (JsonNode results :
        List.of(
            clients.node(PublicClients.FOLDER, "openrouter-sdk.mjs"),
            clients.python("openrouter_sdk.txt", "openrouter_sdk.py"))) {
      assertThat(results.path("text").asString()).contains("Paris");
      assertThat(results.path("streamed").asString()).contains("Paris");
      assertThat(results.path("generation").asDouble())
          .isPositive()
          .isEqualTo(results.path("cost").asDouble())
          .isLessThan(results.path("spentToday").asDouble());
      assertThat(results.path("modality").asString()).isEqualTo("text->embeddings");
      assertThat(results.path("refusal").asString()).contains("not listed");
    }
  }

  @Test
  void openRoutersClientsReadTheCostAndTheProvider() throws Exception {
    for (JsonNode results :
        List.of(
            clients.node(PublicClients.FOLDER, "router.mjs"),
            clients.python("router.txt", "router.py"))) {
      for (JsonNode answer : List.of(results.path("whole"), results.path("stream"))) {
        assertThat(answer.path("text").asString()).contains("Paris");
        assertThat(answer.path("cost").asDouble()).isPositive();
        assertThat(answer.path("provider").asString())
            .isEqualTo(client.offers().getFirst().device().hex());
      }
      assertThat(results.path("refusal").asString()).contains("provider.max_price");
    }
  }

  @Test
  void openRoutersAndVllmsRequestsGetTheirResults() {
    assertAll(
        JsonMapper.shared()
            .readTree(ROUTER_REQUESTS.resolve("cases.json"))
            .valueStream()
            .map(known -> () -> checkRouterRequest(known)));
  }

  private static void checkRouterRequest(JsonNode known) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(proxy.baseUrl().resolve(known.path("route").asString()));
    if (known.hasNonNull("path")) {
      request.POST(
          HttpRequest.BodyPublishers.ofFile(
              ROUTER_REQUESTS.resolve(known.path("path").asString())));
    }
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpResponse<String> response =
          http.send(request.build(), HttpResponse.BodyHandlers.ofString());
      String body = response.body();
      String label = known.path("name") + ": " + body;
      JsonNode expected = known.path("expect");
      assertThat(response.statusCode()).as(label).isEqualTo(known.path("status").asInt());
      expected.path("absent").forEach(text -> assertThat(body).doesNotContain(text.asString()));
      expected
          .optional("regex")
          .ifPresent(regex -> assertThat(body).containsPattern(regex.asString()));
      if (expected.has("jsonPath")) {
        String pointer = "/" + expected.path("jsonPath").asString().replaceAll("[.\\[\\]]+", "/");
        JsonNode value = JsonMapper.shared().readTree(body).at(pointer);
        assertThat(value.isString() || value.isNumber()).as(label).isTrue();
      }
    }
  }

  @Test
  void lmEvalRunsAGenerationTaskAndCoheresClientsRerank() throws Exception {
    JsonNode results = clients.python("evaluation.txt", "evaluation.py");
    assertThat(results.path("lm-eval"))
        .extracting(JsonNode::asString)
        .containsExactly("Paris", "Rome", "Madrid");
    assertThat(List.of(results.path("cohere-v1"), results.path("cohere-v2")))
        .allMatch(best -> best.toString().equals("[1]"));
  }

  @Test
  void theReportedLongEmbeddingIsNamedOrRefused() throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      new ClientRequests(client, proxy.baseUrl(), http)
          .longEmbedding(HubModels.SMALL_EMBEDDINGS, 256);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "codex, ran out of room",
    "opencode, context_length_exceeded",
    "pi-openai-completions, context_length_exceeded",
    "pi-openai-responses, maximum context length",
    "pi-anthropic-messages, prompt is too long"
  })
  void aCodingAgentEditsAFileAndFinishesARealTurn(String agent, String overflow, @TempDir Path home)
      throws Exception {
    JsonNode result =
        JsonMapper.shared()
            .readTree(clients.run(AGENTS, List.of("./run.sh", agent, home.toString())));
    System.out.println(agent + ": " + result);
    assertThat(result.path("edited").asString()).isEqualTo("new");
    assertThat(result.at("/edit/out").asString()).contains("Done.");
    assertThat(result.at("/turn/code").asInt(-1)).isZero();
    assertThat(result.at("/turn/out").asString()).isNotBlank();
    assertThat(result.at("/overflow/err").asString()).contains(overflow);
  }
}
