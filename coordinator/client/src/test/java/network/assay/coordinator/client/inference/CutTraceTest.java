package network.assay.coordinator.client.inference;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigInteger;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.request.internal.ThinkingBudget;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Workload;
import network.assay.oracle.models.Workloads;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Thinking budgets. A word is a token, a delta has five, and a response costs $0.0001. */
class CutTraceTest {
  private static final String CHAT = "/chat/completions";
  private static final String HELLO =
      "'model':'acme/echo','messages':[{'role':'user','content':'hi'}]";
  private static final String LIMITED = HELLO + ",'max_tokens':200";
  private static final String BUDGET = ",'reasoning':{'max_tokens':20}";
  private static final String DELTA = "ponder ".repeat(5);
  private static final String TRACE = DELTA.repeat(8);

  @AutoClose private final FakeCoordinator market = new FakeCoordinator();
  @AutoClose private final HttpClient http = HttpClient.newHttpClient();
  private final List<JsonNode> signed = new CopyOnWriteArrayList<>();
  private final InferenceClient client;
  private final ProxyServer proxy;

  /** Whether a response that thinks is cancelled before its answer is complete. */
  private volatile boolean cancelled = true;

  CutTraceTest(@TempDir Path folder) throws IOException {
    InferenceClient.Builder settings = market.client(folder);
    settings.workloads = Workloads.all();
    client = settings.open();
    proxy = ProxyServer.start(client, 0, false);
    for (FakeDevice device : market.devices) {
      device.kind = "chat";
      device.tier = "full";
    }
    market.counter =
        request -> request.path("prompt").asString("").chars().filter(each -> each == ' ').count();
    market.onRequest = this::answer;
  }

  @AfterEach
  void stop() {
    proxy.close();
    client.close();
  }

  private void answer(byte[] body) {
    JsonNode request = MarketApi.JSON.readTree(body);
    signed.add(request);
    boolean thinks = !request.path("reasoning_effort").asString("none").equals("none");
    List<String> pieces = new ArrayList<>();
    if (thinks) {
      pieces.add(ChatOutput.TRACE_START);
      pieces.addAll(Collections.nCopies(8, DELTA));
      pieces.add(ChatOutput.TRACE_END + (cancelled ? "Lon" : "London."));
    } else {
      pieces.add("Paris.");
    }
    var finish = thinks && cancelled ? ChatOutput.Finish.CANCELLED : ChatOutput.Finish.STOP;
    for (FakeDevice device : market.devices) {
      device.pieces = pieces;
      device.output =
          new ChatOutput(String.join("", pieces), finish, "", 0, thinks ? 41 : 0, List.of())
              .encode();
    }
  }

  private static String json(String fields) {
    return ("{" + fields + "}").replace('\'', '"');
  }

  private HttpResponse<String> post(String path, String fields, int status) throws Exception {
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(proxy.baseUrl().resolve(path))
                .POST(HttpRequest.BodyPublishers.ofString(json(fields)))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    return response;
  }

  private static void assertJoined(JsonNode response) {
    assertThat(response.at("/choices/0/message/reasoning_content").asString()).isEqualTo(TRACE);
    assertThat(response.at("/choices/0/message/content").asString()).isEqualTo("Paris.");
    assertThat(response.at("/choices/0/finish_reason").asString()).isEqualTo("stop");
    assertSummed(response.path("usage"));
  }

  private static void assertSummed(JsonNode usage) {
    assertThat(usage.path("total_tokens").asInt()).isEqualTo(200);
    assertThat(usage.at("/completion_tokens_details/reasoning_tokens").asInt()).isEqualTo(41);
    assertThat(usage.path("cost").decimalValue()).isEqualByComparingTo("0.0002");
  }

  @Test
  void aLongTraceIsCancelledAndTheAnswerIsBoughtWithoutThinking() throws Exception {
    HttpResponse<String> response =
        post(CHAT, LIMITED + BUDGET + ",'provider':{'require_parameters':true}", 200);

    assertJoined(MarketApi.JSON.readTree(response.body()));
    assertThat(signed)
        .extracting(body -> body.path("max_tokens").asInt())
        .containsExactly(200, 200, 130);
    assertThat(market.requests.get(1)).as("the repeat").isEqualTo(market.requests.getFirst());
    assertThat(response.headers().firstValue("Assay-Cost")).contains("200");
    assertThat(response.headers().firstValue("Assay-Receipt").orElseThrow().split(", ", -1))
        .containsExactlyInAnyOrderElementsOf(
            market.receipts.keySet().stream().map(Bytes32::hex).toList());
    assertThat(client.spent()).isEqualTo(200);
  }

  @Test
  void aStreamHasOneIdOneRoleOneEndAndOneUsage() {
    List<ObjectNode> chunks = new ArrayList<>();
    assertJoined(
        client
            .complete(
                ApiRequest.of(ProxyCall.CHAT, json(LIMITED + BUDGET + ",'stream':true")),
                chunks::add)
            .response());

    assertThat(chunks)
        .extracting(chunk -> chunk.path("id"))
        .containsOnly(chunks.getFirst().path("id"));
    assertThat(joined(chunks, "/choices/0/delta/role")).isEqualTo("assistant");
    assertThat(joined(chunks, "/choices/0/delta/reasoning_content")).isEqualTo(TRACE);
    assertThat(joined(chunks, "/choices/0/delta/content")).isEqualTo("Paris.");
    assertThat(joined(chunks, "/choices/0/finish_reason")).isEqualTo("stop");
    assertThat(chunks).filteredOn(chunk -> chunk.has("usage")).containsExactly(chunks.getLast());
    assertSummed(chunks.getLast().path("usage"));
  }

  private static String joined(List<ObjectNode> chunks, String pointer) {
    return chunks.stream()
        .flatMap(chunk -> chunk.at(pointer).stringValueOpt().stream())
        .collect(Collectors.joining());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theBudgetHoldsInEveryApi(boolean stream) throws Exception {
    Map<String, String> requests =
        Map.of(
            CHAT,
            LIMITED + ",'think':true,'thinking_token_budget':20",
            "/messages",
            LIMITED + ",'thinking':{'type':'enabled','budget_tokens':20}",
            "/responses",
            "'model':'acme/echo','input':'hi'" + BUDGET);
    for (Map.Entry<String, String> request : requests.entrySet()) {
      assertThat(post(request.getKey(), request.getValue() + ",'stream':" + stream, 200).body())
          .contains(DELTA, "Paris.", "\"cost\":0.000200")
          .doesNotContain("Lon");
    }
  }

  @Test
  void theBudgetHoldsInABatchAndWithinTheDefaultLimit() {
    var request = (ObjectNode) MarketApi.JSON.readTree(json(HELLO + BUDGET));
    assertJoined(
        new BatchCall(client, request, false, NamedKey.OWNER).buy(ProxyCall.CHAT, request));
    assertThat(signed.getFirst().has("max_tokens")).isFalse();
    assertThat(signed.getLast().path("max_tokens").asInt()).isEqualTo(4096 - 70);
  }

  @Test
  void theBudgetHoldsIfCountingFails() throws Exception {
    market.counter =
        _ -> {
          throw new RequestRefused(429, "RATE_LIMITED", "", "Too many requests.");
        };
    assertJoined(MarketApi.JSON.readTree(post(CHAT, LIMITED + BUDGET, 200).body()));
  }

  @ParameterizedTest
  @CsvSource({
    "enabled, 41, London.",
    "enabled, 199, London.",
    "enabled, 0, Paris.",
    "disabled, 20, Paris."
  })
  void aBudgetThatIsNotPassedChangesNothing(String type, int budget, String answer)
      throws Exception {
    cancelled = false;
    String thinking = ",'thinking':{'type':'%s','budget_tokens':%d}".formatted(type, budget);
    assertThat(post("/messages", LIMITED + thinking, 200).body())
        .contains(answer, "\"cost\":0.000100");
    assertThat(signed).extracting(body -> body.path("max_tokens").asInt()).containsExactly(200);
  }

  @Test
  void anAnswerThatEndsBeforeTheCancellationIsNotBoughtAgain() throws Exception {
    cancelled = false;
    assertThat(post(CHAT, LIMITED + BUDGET, 200).body()).contains("London.", "\"cost\":0.000100");
    assertThat(market.receipts).hasSize(1);
  }

  @Test
  void aKeysLimitHoldsForTheAnswer() throws IOException {
    market.devices.remove(market.dear);
    var _ =
        client
            .ledger()
            .keys()
            .create("alice", BigInteger.valueOf(250), NamedKey.Reset.DAY, List.of());
    ApiRequest request = ApiRequest.of(ProxyCall.CHAT, json(LIMITED + BUDGET));
    assertThatThrownBy(() -> client.buy(request, client.caller(_ -> {}, "alice")))
        .hasMessageContaining("alice has $0.00015 left");
    assertThat(market.receipts).hasSize(1);
  }

  @Test
  void aPriceCapHoldsForTheAnswer() throws Exception {
    market.onRequest =
        body -> {
          answer(body);
          if (signed.size() == 2) {
            market.cheap.fault = FakeDevice.Fault.UNAVAILABLE;
          }
        };
    post(CHAT, LIMITED + BUDGET + ",'provider':{'max_price':{'completion':1}}", 503);
    assertThat(market.receipts).hasSize(1);
  }

  @Test
  void aCheckpointsBudgetIsRefusedOnlyIfItCanBind() throws Exception {
    market.devices.forEach(device -> device.kind = "checkpoint");
    assertThat(
            post(
                    "/messages",
                    LIMITED + ",'stream':true,'thinking':{'type':'enabled','budget_tokens':20}",
                    400)
                .body())
        .contains("thinking.budget_tokens", "max_tokens", "--rpc");
    post(CHAT, LIMITED + ",'thinking_token_budget':20", 400);
    assertThat(market.requests).isEmpty();

    post("/messages", LIMITED + ",'thinking':{'type':'enabled','budget_tokens':199}", 200);
    post(CHAT, LIMITED + ",'reasoning':{'enabled':false,'max_tokens':20}", 200);
    post(CHAT, LIMITED + ",'thinking_token_budget':0", 200);
  }

  private static Manifest manifest(String kind, Map<String, String> settings) {
    var source = new Manifest.Source("", "", List.of());
    return new Manifest(
        FakeCoordinator.NAME, kind, "", 1, source, Map.of(), settings, Map.of(), Map.of());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "qwen3"})
  void theChainSaysWhetherACheckpointThinks(String parser, @TempDir Path folder)
      throws IOException {
    market.devices.forEach(device -> device.kind = "checkpoint");
    InferenceClient.Builder settings = market.client(folder);
    settings.workloads = Workloads.all();
    settings.chain =
        Optional.of(
            new ChainView() {
              @Override
              public Optional<ListedModel> model(String nameOrId) {
                Manifest manifest = manifest("checkpoint", Map.of("reasoningParser", parser));
                return Optional.of(
                    new ListedModel(FakeCoordinator.MODEL, Address.ZERO, manifest, true));
              }

              @Override
              public Optional<Charge> charge(Bytes32 session) {
                return Optional.empty();
              }
            });
    ApiRequest request = ApiRequest.of(ProxyCall.CHAT, json(LIMITED + BUDGET));
    try (InferenceClient withRpc = settings.open()) {
      if (parser.isEmpty()) {
        assertThat(withRpc.complete(request).response().toString()).contains("Paris.");
      } else {
        assertThatThrownBy(() -> withRpc.complete(request))
            .hasMessageContaining("\"reasoning.max_tokens\" cannot be held");
      }
    }
  }

  private static void payOnce(String fields, Map<String, String> settings) {
    Workload chat =
        Workloads.all().stream()
            .filter(each -> each.kind().equals("chat"))
            .findFirst()
            .orElseThrow();
    byte[] body = json(fields).getBytes(UTF_8);
    ThinkingBudget.refuseForOnePayment(
        body, chat.clean(body, _ -> {}), chat, manifest("chat", settings));
  }

  @Test
  void onePaymentRefusesOnlyABudgetThatCanBind() {
    Map<String, String> thinker = Map.of("reasoning", "<think> </think>");
    payOnce(LIMITED + BUDGET, Map.of());
    payOnce(LIMITED + ",'reasoning':{'max_tokens':199}", thinker);
    payOnce(LIMITED + ",'thinking_token_budget':20", thinker);
    assertThatThrownBy(() -> payOnce(LIMITED + BUDGET, thinker))
        .hasMessageContainingAll("reasoning.max_tokens", "x402");
  }
}
