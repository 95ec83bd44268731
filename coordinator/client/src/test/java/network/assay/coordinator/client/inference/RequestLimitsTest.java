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
import java.util.List;
import java.util.Map;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.client.proxy.Choices;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.workload.Workload;
import network.assay.oracle.models.Workloads;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** The fields of OpenRouter and vLLM, in every API. */
class RequestLimitsTest {
  private static final String CHAT = "/chat/completions";
  private static final String HELLO = "'max_tokens':80,'messages':[{'role':'user','content':'hi'}]";
  private static final Map<String, String> APIS =
      Map.of(
          CHAT,
          HELLO,
          "/messages",
          HELLO,
          "/responses",
          "'input':'hi'",
          "/completions",
          "'prompt':'hi'");

  @AutoClose private final FakeCoordinator market = new FakeCoordinator();
  @AutoClose private final HttpClient http = HttpClient.newHttpClient();
  private final InferenceClient client;
  private final ProxyServer proxy;

  RequestLimitsTest(@TempDir Path folder) throws IOException {
    InferenceClient.Builder settings = market.client(folder);
    settings.workloads = Workloads.all();
    client = settings.open();
    proxy = ProxyServer.start(client, 0, false);
    for (FakeDevice device : market.devices) {
      device.kind = "chat";
      device.tier = "full";
      device.pieces = List.of("\"", "yes\"");
      device.output =
          new ChatOutput("\"yes\"", ChatOutput.Finish.STOP, "", 0, 0, List.of()).encode();
    }
  }

  @AfterEach
  void stop() {
    proxy.close();
    client.close();
  }

  /** Both the request and the returned body have single quotes for double ones. */
  private String post(String path, String fields, int status) throws Exception {
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(proxy.baseUrl().resolve(path))
                .POST(HttpRequest.BodyPublishers.ofString(("{" + fields + "}").replace('\'', '"')))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode())
        .as("%s %s: %s", path, fields, response.body())
        .isEqualTo(status);
    return response.body().replace('"', '\'');
  }

  private String ask(String path, String fields, int status) throws Exception {
    return post(path, "'model':'acme/echo'," + APIS.get(path) + "," + fields, status);
  }

  @Test
  void aLimitThatCannotHoldIsRefusedBeforeThePromptLeaves() throws Exception {
    Map<String, String> limits =
        Map.of(
            "provider.max_price", "'provider':{'max_price':{'completion':0.999999}}",
            "provider.zdr", "'provider':{'zdr':true}",
            "provider.data_collection", "'provider':{'data_collection':'deny'}",
            "provider.only", "'provider':{'only':['nobody']}",
            "provider.order", "'provider':{'order':['nobody'],'allow_fallbacks':false}",
            "provider.quantizations", "'provider':{'quantizations':['fp8']}",
            "top_a", "'provider':{'require_parameters':true},'top_a':1",
            "guided_regex", "'guided_regex':'a+'",
            "guided_json", "'guided_json':'{'",
            "structured_outputs.grammar", "'structured_outputs':{'grammar':'root'}");
    for (String api : APIS.keySet()) {
      for (Map.Entry<String, String> limit : limits.entrySet()) {
        assertThat(ask(api, limit.getValue(), 400)).contains(limit.getKey());
      }
    }
    assertThat(market.payloads).isEmpty();
    assertThat(market.sessions).isEmpty();
  }

  @Test
  void everyAnswerNamesTheChosenProviderAndItsCost() throws Exception {
    String dear = market.dear.key.address().hex();
    for (String api : APIS.keySet()) {
      for (String fields :
          List.of(
              "'provider':{'only':['" + dear + "'],'max_price':{'prompt':'2'}}",
              "'provider':{'ignore':['" + market.cheap.key.address().hex() + "']}",
              "'stream':true,'provider':{'order':['" + dear + "']}")) {
        assertThat(ask(api, fields, 200)).contains("'provider':'" + dear, "'cost':0.000200");
      }
    }
    assertThat(ask(CHAT, "'n':3,'provider':{'sort':'price'}", 200)).contains("'cost':0.000300");
    assertThat(market.payloads).noneMatch(payload -> payload.contains("provider"));
  }

  @Test
  void aMisplacedOrMistypedLimitIsRefused() throws Exception {
    String address = market.cheap.key.address().hex();
    for (String typo : List.of(address.substring(2), address + " ", address.substring(0, 41))) {
      assertThat(ask(CHAT, "'provider':{'ignore':['" + typo + "']}", 400))
          .contains("40 hexadecimal");
    }
    for (String api : APIS.keySet()) {
      assertThat(ask(api, "'extra_body':{'provider':{'zdr':true}}", 400)).contains("top level");
    }
    ask(CHAT, "'extra_body':{'reasoning':{'max_tokens':5}}", 400);
    assertThat(ask("/messages", "'thinking':{'type':'enabled','budget_tokens':'5'}", 400))
        .contains("thinking.budget_tokens");
    post(
        "/messages/count_tokens",
        "'model':'acme/echo','provider':{'only':['nobody']}," + HELLO,
        400);
    ask(
        "/responses",
        "'response_format':{'type':'json_object'},'text':{'format':{'type':'text'}}",
        400);
    assertThat(market.payloads).isEmpty();
    ask(
        CHAT,
        "'extra_body':{'a':1},'provider':{'ignore':['DeepInfra'],'max_price':{'request':0}}",
        200);
  }

  @Test
  void aTranslationKeepsTheClientsTokenLimit() throws Exception {
    ask("/responses", "'max_tokens':75,'max_output_tokens':90", 200);
    ask("/completions", "'n_predict':75", 200);
    assertThat(market.payloads)
        .hasSize(2)
        .allMatch(payload -> payload.contains("\"max_tokens\":75"));
  }

  @Test
  void aFailureDoesNotLiftALimit() throws Exception {
    market.cheap.fault = FakeDevice.Fault.UNAVAILABLE;
    ask(CHAT, "'provider':{'max_price':{'prompt':1}}", 503);
    ask(CHAT, "'provider':{'allow_fallbacks':false}", 503);
    assertThat(market.receipts).isEmpty();
  }

  @Test
  void aFallbackAnswersUnderItsListedName() throws Exception {
    for (Map.Entry<String, String> api : APIS.entrySet()) {
      assertThat(
              post(api.getKey(), "'models':['acme/gone','ACME/Echo:floor']," + api.getValue(), 200))
          .contains("'model':'acme/echo'", "'cost':0.000100");
    }
  }

  @Test
  void theStringsOfBothStopFieldsEndTheAnswer() throws Exception {
    Map<String, String> merged =
        Map.of(
            "'stop':[],'stop_sequences':['y']", "['y']",
            "'stop':null,'stop_sequences':['y']", "['y']",
            "'stop':['x'],'stop_sequences':[]", "['x']",
            "'stop':['x'],'stop_sequences':null", "['x']",
            "'stop':'x','stop_sequences':['y']", "['x','y']",
            "'stop':['x','y'],'stop_sequences':['y','z']", "['x','y','z']");
    for (String api : APIS.keySet()) {
      for (Map.Entry<String, String> stops : merged.entrySet()) {
        ask(api, stops.getKey(), 200);
        assertThat(market.payloads.getLast().replace('"', '\''))
            .contains("'stop':" + stops.getValue());
      }
      assertThat(ask(api, "'stop_sequences':[1]", 400)).contains("stop_sequences[0]");
    }
  }

  @Test
  void aKeysModelsHoldForFallbacksAndOtherSpellings() throws IOException {
    for (String name : List.of("echo", "other")) {
      var _ =
          client
              .ledger()
              .keys()
              .create(
                  name, BigInteger.valueOf(10_000), NamedKey.Reset.DAY, List.of("acme/" + name));
    }
    ApiRequest request =
        ApiRequest.of(
            ProxyCall.CHAT,
            ("{'model':'acme/other','models':['acme/echo','ACME/Echo:floor']," + HELLO + "}")
                .replace('\'', '"'));
    assertThatThrownBy(() -> client.buy(request, client.caller(_ -> {}, "other")))
        .hasMessageContaining("may use only acme/other");
    assertThat(market.payloads).isEmpty();
    assertThat(client.buy(request, client.caller(_ -> {}, "echo")).receipt().cost()).isEqualTo(100);
  }

  @Test
  void aLineOfABatchKeepsItsLimits() {
    String line = "{'model':'acme/echo','provider':{'only':['nobody']}," + HELLO + "}";
    ObjectNode request = (ObjectNode) MarketApi.JSON.readTree(line.replace('\'', '"'));
    BatchCall call = new BatchCall(client, request, false, NamedKey.OWNER);
    assertThatThrownBy(() -> call.serve(Choices::serveChat)).hasMessageContaining("provider.only");
    assertThat(market.payloads).isEmpty();
  }

  @Test
  void aChoiceIsBoughtAsASchemaAndArrivesWithoutQuotes() throws Exception {
    for (String api : APIS.keySet()) {
      assertThat(ask(api, "'structured_outputs':{'choice':['yes','no']}", 200)).contains(":'yes'");
      assertThat(ask(api, "'stream':true,'guided_choice':['yes','no']", 200))
          .contains(":'yes'")
          .doesNotContain("\\'");
    }
    assertThat(market.payloads)
        .hasSize(8)
        .allMatch(payload -> payload.contains("\"enum\":[\"yes\",\"no\"]"));
  }

  @Test
  void otherServersSpellingsAreTranslated() throws Exception {
    String file = "'filename':'a.txt','file_data':'data:text/plain;base64,aGVsbG8='";
    post(
        CHAT,
        "'model':'acme/echo','max_tokens':-1,'messages':[{'role':'user','content':[{'type':'file','file':{"
            + file
            + "}}]}]",
        200);
    post(
        "/responses",
        "'model':'acme/echo','input':[{'role':'user','content':[{'type':'input_file',"
            + file
            + "}]}]",
        200);
    assertThat(market.payloads).hasSize(2).allMatch(payload -> payload.contains("a.txt:\\nhello"));
    for (String api : APIS.keySet()) {
      ask(api, "'stop_sequences':['x']", 200);
      assertThat(market.payloads.getLast()).contains("\"stop\":[\"x\"]");
    }
    ask(CHAT, "'guided_json':{'type':'string'},'n_predict':75", 200);
    assertThat(market.payloads.getLast())
        .contains("\"schema\":{\"type\":\"string\"}", "\"max_tokens\":75");
  }

  @Test
  void aMessagesStreamStartsWithAnEstimateAndEndsWithItsInputTokens() throws Exception {
    assertThat(ask("/messages", "'stream':true", 200))
        .containsPattern("message_start.*'input_tokens':[1-9][0-9],")
        .containsPattern("message_delta.*'input_tokens':30");
  }

  /** The coordinator's x402 routes clean a request in this way. */
  @Test
  void withoutTheProxyEveryWorkloadRefusesRoutingLimits() {
    byte[] body = "{\"model\":\"a/b\",\"provider\":{\"zdr\":true}}".getBytes(UTF_8);
    for (Workload workload : Workloads.all()) {
      assertThatThrownBy(() -> workload.clean(body, _ -> {}), "%s", workload.kind())
          .hasMessageContaining("\"provider\"");
    }
  }
}
