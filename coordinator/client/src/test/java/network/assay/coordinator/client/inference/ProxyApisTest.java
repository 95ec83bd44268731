package network.assay.coordinator.client.inference;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.service.Amounts;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.request.ChatRequest;
import network.assay.oracle.inference.chat.request.CheckpointRequest;
import network.assay.oracle.inference.chat.request.Message;
import network.assay.oracle.inference.chat.request.RequestCleaner;
import network.assay.oracle.inference.chat.request.ToolCall;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.models.Workloads;
import network.assay.oracle.models.checkpoint.CalibrationPrompts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The translations, with a device whose answers the test chooses. */
class ProxyApisTest {
  private static final String HELLO = "'messages':[{'role':'user','content':'hi'}]";

  @AutoClose private final FakeCoordinator market = new FakeCoordinator();
  @AutoClose private final HttpClient http = HttpClient.newHttpClient();
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final InferenceClient client;
  private ProxyServer proxy;

  ProxyApisTest(@TempDir Path folder) throws IOException {
    InferenceClient.Builder settings = market.client(folder).warnings(warnings::add);
    settings.workloads = Workloads.all();
    client = settings.open();
    proxy = ProxyServer.start(client, 0, false);
    answer("Hello.", ChatOutput.Finish.STOP);
  }

  @AfterEach
  void stop() {
    proxy.close();
    client.close();
  }

  private void answer(String text, ChatOutput.Finish finish) {
    for (FakeDevice device : market.devices) {
      device.kind = "chat";
      device.tier = "full";
      device.pieces = text.chars().mapToObj(Character::toString).toList();
      device.output = new ChatOutput(text, finish, "", 10, 0, List.of()).encode();
    }
  }

  private HttpResponse<String> post(String path, String fields) throws Exception {
    return http.send(
        HttpRequest.newBuilder(proxy.baseUrl().resolve(path))
            .POST(
                HttpRequest.BodyPublishers.ofString(
                    ("{'model':'acme/echo'," + fields + "}").replace('\'', '"')))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private JsonNode json(String path, String fields) throws Exception {
    return MarketApi.JSON.readTree(post(path, fields).body());
  }

  private List<JsonNode> events(String path, String fields) throws Exception {
    return post(path, "'stream':true," + fields)
        .body()
        .lines()
        .filter(line -> line.startsWith("data: {"))
        .map(line -> MarketApi.JSON.readTree(line.substring(6)))
        .toList();
  }

  private static String joined(List<JsonNode> events, String pointer) {
    return events.stream()
        .map(event -> event.at(pointer).asString(""))
        .collect(Collectors.joining());
  }

  private ChatRequest signed() {
    String payload = market.payloads.getLast();
    return ChatRequest.parse(payload.substring(payload.indexOf("{\"model\"")).getBytes(UTF_8));
  }

  @Test
  void unknownFieldsAreRemovedBeforeSigningWithOneWarning() throws Exception {
    for (String path : List.of("/chat/completions", "/v1/v1/chat/completions")) {
      assertThat(
              post(path, "'new\\r\\nfield':1,'tools':[{'type':'web_search'}]," + HELLO)
                  .headers()
                  .firstValue("Assay-Ignored"))
          .hasValue("tools[].web_search, new__field");
    }
    assertThat(market.payloads).hasSize(2).noneMatch(payload -> payload.contains("field"));
    assertThat(warnings).hasSize(2);
  }

  @Test
  void aNewFeatureGoesToADeviceThatHasIt() throws Exception {
    market.cheap.tier = "";
    assertThat(post("/chat/completions", "'top_k':20," + HELLO).headers().firstValue("Assay-Cost"))
        .hasValue("100");
    assertThat(post("/chat/completions", "'min_p':0.1," + HELLO).headers().firstValue("Assay-Cost"))
        .hasValue("200");
  }

  @Test
  void eachChoiceIsPaidAndHasItsOwnSeed() throws Exception {
    HttpResponse<String> response = post("/v1/chat/completions", "'n':3,'seed':5," + HELLO);
    assertThat(MarketApi.JSON.readTree(response.body()).findValuesAsString("index"))
        .containsExactly("0", "1", "2");
    assertThat(response.headers().firstValue("Assay-Cost")).hasValue("300");
    assertThat(signed().seed()).hasValue(7);
    List<JsonNode> events =
        events(
            "/v1/completions",
            "'prompt':['A','B'],'echo':true,'stream_options':{'include_usage':true}");
    assertThat(joined(events, "/choices/0/text")).isEqualTo("AHello.BHello.");
    assertThat(joined(events, "/usage/total_tokens")).isEqualTo("200");
    assertThat(signed().rawPrompt()).hasValue("B");
  }

  @Test
  void responsesCarryEveryKindOfItemAndContinueAfterARestart() throws Exception {
    String calls =
        new ToolCall("fs__read", "{}").text()
            + "\n"
            + new ToolCall("patch", "{\"input\": \"+ \\\"a\\\"\\n\"}").text();
    answer("<think>Hm.</think>Sure.\n" + calls, ChatOutput.Finish.STOP);
    List<JsonNode> events =
        events(
            "/v1/responses",
            "'input':'Go.','instructions':'Once.','reasoning':{'effort':'low'},'tools':[{'type':'web_search'},{'type':'custom','name':'patch'},{'type':'namespace','name':'fs','tools':[{'type':'function','name':'read'}]}]");
    JsonNode response = events.getLast().path("response");
    assertThat(joined(events, "/delta")).isEqualTo("Hm.Sure.{}+ \"a\"\n");
    assertThat(
            Stream.of(
                    "/status",
                    "/output/0/summary/0/text",
                    "/output/1/content/0/text",
                    "/output/2/namespace",
                    "/output/2/name",
                    "/output/3/input")
                .map(pointer -> response.at(pointer).asString()))
        .containsExactly("completed", "Hm.", "Sure.", "fs", "read", "+ \"a\"\n");
    proxy.close();
    proxy = ProxyServer.start(client, 0, false);
    post(
        "/responses",
        "'previous_response_id':"
            + response.path("id")
            + ",'input':[{'type':'function_call_output','output':'ok'},{'type':'item_reference','id':"
            + response.at("/output/1/id")
            + "}]");
    assertThat(signed().messages())
        .extracting(Message::content)
        .containsExactly("Go.", "Sure.\n" + calls, "<tool_response>ok</tool_response>", "Sure.");
  }

  @Test
  void onlyAStoredResponseCanBeContinued() throws Exception {
    String deleted = json("/responses", "'input':'a'").path("id").asString();
    assertThat(
            http.send(
                    HttpRequest.newBuilder(proxy.baseUrl().resolve("/v1/responses/" + deleted))
                        .DELETE()
                        .build(),
                    HttpResponse.BodyHandlers.ofString())
                .body())
        .contains("\"deleted\":true");
    for (String id :
        List.of(
            deleted,
            json("/responses", "'input':'a','store':false").path("id").asString(),
            "../lock")) {
      assertThat(
              json("/responses", "'input':'a','previous_response_id':'" + id + "'")
                  .at("/error/code")
                  .asString())
          .isEqualTo("previous_response_not_found");
    }
  }

  @Test
  void aCallThatIsCutOffIsNeverDone() throws Exception {
    answer("<tool_call>{\"name\": \"f\", \"arguments\": {\"a", ChatOutput.Finish.LENGTH);
    assertThat(
            joined(
                events("/responses", "'input':'a','tools':[{'type':'function','name':'f'}]"),
                "/type"))
        .doesNotContain(".done")
        .endsWith("response.incomplete");
    assertThat(post("/messages", "'max_tokens':9,'tools':[{'name':'f'}]," + HELLO).body())
        .contains("max_tokens")
        .doesNotContain("tool_call", "\"tool_use\"");
  }

  @Test
  void messagesCarryThinkingTextAndToolUse() throws Exception {
    answer(
        "<think>Hm.</think>Sure.\n" + new ToolCall("f", "{\"a\":1}").text(),
        ChatOutput.Finish.STOP);
    String settings =
        "'max_tokens':9,'thinking':{'type':'enabled'},'tools':[{'name':'f','input_schema':{'type':'object'}},{'type':'web_search_20250305','name':'s'}],";
    JsonNode message = json("/v1/messages?beta=true", settings + HELLO);
    assertThat(
            Stream.of(
                    "/stop_reason",
                    "/content/0/thinking",
                    "/content/1/text",
                    "/content/2/input/a",
                    "/usage/input_tokens",
                    "/usage/cache_read_input_tokens")
                .map(pointer -> message.at(pointer).asString()))
        .containsExactly("tool_use", "Hm.", "Sure.", "1", "30", "0");
    List<JsonNode> events =
        events(
            "/v1/messages",
            settings
                + "'messages':[{'role':'assistant','content':"
                + message.path("content")
                + "},{'role':'user','content':[{'type':'tool_result','content':[{'type':'image'}]}]},{'role':'system','content':'Late.'}]");
    assertThat(joined(events, "/delta/partial_json")).isEqualTo("{\"a\":1}");
    assertThat(signed().messages())
        .extracting(Message::role)
        .containsExactly("system", "assistant", "user");
    assertThat(signed().messages().getLast().content()).contains("Left out", "Late.");
  }

  @Test
  void eachApiReportsAnOverflowInItsOwnWay() throws Exception {
    market.refusal = Optional.of(RequestRefused.tooLong(20, "30 tokens"));
    assertThat(post("/chat/completions", HELLO).body())
        .contains("\"code\":\"CONTEXT_LENGTH_EXCEEDED\"", "(context_length_exceeded)");
    assertThat(json("/completions", "'prompt':'a'").at("/error/code").asString())
        .isEqualTo("context_length_exceeded");
    assertThat(events("/responses", "'input':'a'").getLast().at("/response/error/code").asString())
        .isEqualTo("context_length_exceeded");
    assertThat(json("/messages", "'max_tokens':9," + HELLO).at("/error/message").asString())
        .isEqualTo("prompt is too long: 30 tokens > 20 maximum");
  }

  @Test
  void fieldsOfTheWrongTypeNeverCauseAServerError() throws Exception {
    for (String path : List.of("/chat/completions", "/completions", "/responses", "/messages")) {
      for (String field :
          "messages input prompt system instructions tools tool_choice text reasoning thinking n stream logprobs include previous_response_id output_config"
              .split(" ", -1)) {
        for (String value :
            List.of("7.5", "'x'", "[[]]", "{'type':[]}", "[{'type':'custom','content':[1]}]")) {
          HttpResponse<String> response =
              post(
                  path,
                  Stream.of(HELLO, "'input':'a'", "'prompt':'a'", "'max_tokens':9")
                      .filter(given -> !given.startsWith("'" + field + "'"))
                      .collect(Collectors.joining(",", "", ",'" + field + "':" + value)));
          assertThat(response.statusCode())
              .as("%s %s %s: %s", path, field, value, response.body())
              .isIn(200, 400);
        }
      }
    }
  }

  private JsonNode signedForCheckpoint(String path, String fields) throws Exception {
    market.devices.forEach(device -> device.kind = ModelKind.VISION_CHECKPOINT.id());
    assertThat(post(path, fields).statusCode()).isEqualTo(200);
    String payload = market.payloads.getLast();
    return CheckpointRequest.parse(
            payload.substring(payload.indexOf("{\"model\"")).getBytes(UTF_8),
            true,
            MarketApi.JSON.createObjectNode())
        .conversation();
  }

  @Test
  void everyApiGivesACheckpointTheSameImagesReasoningCallsAndEffort() throws Exception {
    String image = CalibrationPrompts.picture(1);
    String source =
        "{'type':'image','source':{'type':'base64','media_type':'image/png','data':'"
            + image.substring(image.indexOf(',') + 1)
            + "'}}";
    String chatPart = "{'type':'image_url','image_url':{'url':'" + image + "'}}";
    String item = "{'type':'input_image','image_url':'" + image + "'}";

    JsonNode chat =
        signedForCheckpoint(
            "/v1/chat/completions",
            "'reasoning_effort':'low','messages':[{'role':'user','content':[{'type':'text','text':'See'},"
                + chatPart
                + "]},"
                + "{'role':'assistant','reasoning_content':'Hm.','content':'Ok','tool_calls':[{'id':'c1','function':{'name':'f','arguments':'{}'}}]},"
                + "{'role':'tool','tool_call_id':'c1','content':["
                + chatPart
                + "]}]");
    JsonNode responses =
        signedForCheckpoint(
            "/v1/responses",
            "'reasoning':{'effort':'low'},'input':[{'role':'user','content':[{'type':'input_text','text':'See'},"
                + item
                + "]},"
                + "{'type':'reasoning','summary':[{'type':'summary_text','text':'Hm.'}]},{'role':'assistant','content':'Ok'},"
                + "{'type':'function_call','call_id':'c1','name':'f','arguments':'{}'},{'type':'function_call_output','call_id':'c1','output':["
                + item
                + "]}]");
    JsonNode messages =
        signedForCheckpoint(
            "/v1/messages",
            "'max_tokens':9,'thinking':{'type':'adaptive'},'output_config':{'effort':'low'},'messages':[{'role':'user','content':[{'type':'text','text':'See'},"
                + source
                + "]},"
                + "{'role':'assistant','content':[{'type':'thinking','thinking':'Hm.'},{'type':'text','text':'Ok'},{'type':'tool_use','id':'c1','name':'f','input':{}}]},"
                + "{'role':'user','content':[{'type':'tool_result','tool_use_id':'c1','content':["
                + source
                + "]}]}]");

    assertThat(chat.at("/messages/1/reasoning").asString()).isEqualTo("Hm.");
    assertThat(List.of(responses, messages))
        .allSatisfy(other -> assertThat(other.path("messages")).isEqualTo(chat.path("messages")))
        .allMatch(other -> other.path("reasoning_effort").asString().equals("low"));
  }

  @Test
  void everyChoiceOpensBeforeAnyFinishesAndTheUsageHasAChunkOfItsOwn() throws Exception {
    List<JsonNode> chunks = events("/chat/completions", "'n':2," + HELLO);
    assertThat(chunks.subList(chunks.size() - 3, chunks.size()))
        .extracting(chunk ->
            chunk.at("/choices/0/index")
                + " "
                + chunk.at("/choices/0/finish_reason")
                + " "
                + chunk.has("usage"))
        .containsExactly("0 \"stop\" false", "1 \"stop\" false", "1 null true");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "/messages | 'max_tokens':9 | | true",
        "/chat/completions | 'continue_final_message':true,'add_generation_prompt':false | | true",
        "/chat/completions | 'reasoning_effort':'high' | ,'prefix':true | true",
        "/chat/completions | 'max_tokens':9 | | false",
        "/chat/completions | 'continue_final_message':true,'response_format':{'type':'json_object'} | | false"
      })
  void aFinalAssistantTurnIsContinuedWhereTheApiSaysSo(
      String path, String fields, String mark, boolean continues) throws Exception {
    String last = "{'role':'assistant','content':'Well'" + Objects.toString(mark, "") + "}";
    assertThat(
            post(path, fields + ",'messages':[{'role':'user','content':'hi'}," + last + "]")
                .statusCode())
        .isEqualTo(200);
    assertThat(signed().form().continues()).isEqualTo(continues);
    assertThat(signed().thinks()).isFalse();
  }

  @Test
  void tokenIdsAreOnePromptOrSeveral() throws Exception {
    assertThat(json("/completions", "'prompt':[1,2]").path("choices")).hasSize(1);
    assertThat(json("/completions", "'prompt':[[1,2],[3]]").path("choices")).hasSize(2);
    assertThat(signed().form().tokens()).containsExactly(3);
    for (String wrong :
        List.of(
            "'prompt':[[]]", "'prompt':[1,-2]", "'prompt':[1,'a']", "'prompt':[1],'echo':true")) {
      assertThat(post("/completions", wrong).statusCode()).as(wrong).isEqualTo(400);
    }
    assertThat(market.payloads).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "/chat/completions | messages | {'type':'image_url','image_url':{'url':'http://127.0.0.1:1/a.png'}}",
        "/chat/completions | messages | {'type':'input_audio','input_audio':{'data':'AA=='}}",
        "/messages | messages | {'type':'image','source':{'type':'base64','data':'AA=='}}",
        "/messages | messages | {'type':'document','source':{'type':'base64','data':'AA=='}}",
        "/responses | input | {'type':'input_file','file_id':'file-1'}"
      })
  void anUnreadablePartIsRefusedInTheQuestionAndLeftOutOfTheHistory(
      String path, String field, String part) throws Exception {
    String start = "'max_tokens':9,'" + field + "':[{'role':'user','content':[" + part + "]}";
    assertThat(post(path, start + "]").statusCode()).isEqualTo(400);

    HttpResponse<String> later = post(path, start + ",{'role':'user','content':'half \\ud83d'}]");
    assertThat(later.headers().firstValue("Assay-Ignored").orElseThrow())
        .contains("earlier_content_of_type", "lone_surrogate");
    assertThat(signed().messages().getLast().content())
        .isEqualTo(RequestCleaner.LEFT_OUT + "\n\nhalf \uFFFD");
    assertThat(market.payloads).hasSize(1);
  }

  @Test
  void claudeCodesBillingLineIsDroppedAndItsDeferredToolsLoadWhenTheyAreFound() throws Exception {
    String start =
        """
        'max_tokens':9,'system':[{'type':'text','text':'x-anthropic-billing-header: cc_version=1; cch=%s;'},\
        {'type':'text','text':'You edit code.','cache_control':{'type':'ephemeral'}}],\
        'tools':[{'name':'Notebook','defer_loading':true,'input_schema':{'type':'object'}},\
        {'name':'Unused','defer_loading':true,'input_schema':{'type':'object'}},\
        {'name':'ToolSearch','input_schema':{'type':'object'}}],'messages':[{'role':'user','content':'hi'}\
        """;
    post("/messages?beta=true", start.formatted("a1") + "]");
    String system = signed().messages().getFirst().content();
    post("/messages?beta=true", start.formatted("b2") + "]");
    assertThat(signed().messages().getFirst().content())
        .isEqualTo(system)
        .startsWith("You edit code.")
        .contains("ToolSearch")
        .doesNotContain("Notebook");

    String found =
        """
        ,{'role':'assistant','content':[{'type':'tool_use','id':'t','name':'ToolSearch','input':{}}]},\
        {'role':'user','content':[{'type':'tool_result','tool_use_id':'t','content':[{'type':'tool_reference','tool_name':'Notebook'}]}]}]\
        """;
    assertThat(
            post("/messages", start.formatted("c3") + found).headers().firstValue("Assay-Ignored"))
        .isEmpty();
    assertThat(signed().messages().getFirst().content())
        .containsSubsequence("ToolSearch", "Notebook")
        .doesNotContain("Unused");
    assertThat(signed().messages().getLast().content())
        .contains("The tool Notebook is now available.");
  }

  private JsonNode get(String path) throws Exception {
    return MarketApi.JSON.readTree(
        http.send(
                HttpRequest.newBuilder(proxy.baseUrl().resolve(path)).build(),
                HttpResponse.BodyHandlers.ofString())
            .body());
  }

  @Test
  void inputItemsArePagedAndCanBeReferredTo() throws Exception {
    String id =
        json(
                "/responses",
                "'input':[{'role':'user','content':'one'},{'role':'user','content':'two'}]")
            .path("id")
            .asString();
    String items = "/v1/responses/" + id + "/input_items";
    assertThat(get(items).findValuesAsString("text")).containsExactly("two", "one");
    JsonNode first = get(items + "?order=asc&limit=1");
    assertThat(first.path("has_more").asBoolean()).isTrue();
    assertThat(
            get(items + "?order=asc&after=" + first.path("last_id").asString())
                .findValuesAsString("text"))
        .containsExactly("two");

    post(
        "/responses",
        "'input':[{'type':'item_reference','id':'" + first.path("first_id").asString() + "'}]");
    assertThat(signed().messages().getLast().content()).isEqualTo("one");
  }

  @Test
  void anUnknownPathIsQuotedAsItWasSent() throws Exception {
    assertThat(get("/api/tags").at("/error/message").asString())
        .contains("GET /api/tags.", "/v1/rerank", "/v1/batches");
    assertThat(get("/v1").at("/error/message").asString()).contains("GET /v1.");
  }

  @Test
  void theUsagePageShowsWhatTheReceiptsCost() throws Exception {
    post("/chat/completions", HELLO);
    post("/chat/completions", HELLO);
    String page =
        http.send(
                HttpRequest.newBuilder(proxy.baseUrl().resolve("/usage")).build(),
                HttpResponse.BodyHandlers.ofString())
            .body();
    assertThat(page)
        .contains(
            "You spent <b>" + Amounts.dollars(client.spent()) + "</b>",
            "<th>acme/echo</th><td data-label=\"purchases\">2</td>",
            "height:100%");
  }

  /** Holds the answer back until two events of this name have arrived. */
  private List<JsonNode> eventsAfterWaiting(String path, String fields, String name)
      throws Exception {
    var gate = new CompletableFuture<Boolean>().completeOnTimeout(false, 30, TimeUnit.SECONDS);
    client.settings().keepAlivePeriod = Duration.ofMillis(5);
    market.onRequest = _ -> gate.join();
    String body = ("{'model':'acme/echo','stream':true," + fields + "}").replace('\'', '"');
    HttpRequest request =
        HttpRequest.newBuilder(proxy.baseUrl().resolve(path))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    List<JsonNode> events = new ArrayList<>();
    try (Stream<String> lines = http.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
      lines
          .filter(line -> line.startsWith("data: {"))
          .forEach(line -> {
            events.add(MarketApi.JSON.readTree(line.substring(6)));
            if (joined(events, "/type").endsWith(name + name)) {
              gate.complete(true);
            }
          });
    }
    assertThat(gate).isCompletedWithValue(true);
    return events;
  }

  @Test
  void aWaitingMessageSendsPings() throws Exception {
    List<JsonNode> events = eventsAfterWaiting("/v1/messages", "'max_tokens':99," + HELLO, "ping");
    assertThat(joined(events, "/delta/text")).isEqualTo("Hello.");
  }

  @Test
  void aWaitingResponseStartsOnceAndKeepsItsId() throws Exception {
    List<JsonNode> events =
        eventsAfterWaiting("/v1/responses", "'input':'Go.'", "response.in_progress");
    assertThat(joined(events, "/type")).startsWith("response.created").containsOnlyOnce("created");
    JsonNode id = events.getFirst().at("/response/id");
    assertThat(events.getLast().at("/response/id")).isEqualTo(id);
    String receipt = events.getLast().at("/response/receipt").asString();
    assertThat(client.receiptFolder().resolve(receipt + ".json")).exists();
    assertThat(post("/responses", "'input':'More.','previous_response_id':" + id).statusCode())
        .isEqualTo(200);
  }
}
