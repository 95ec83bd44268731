package network.assay.testchain.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.testchain.fixtures.TestInputs;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The requests in the test inputs' folder requests, which release 0.2.0 failed. */
record ReportedRequests(InferenceClient client, URI proxy, HttpClient http) {
  static final Path FOLDER = TestInputs.path("requests");
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final String CHAT = "/v1/chat/completions";

  void check() {
    assertAll(
        this::otherApis, this::schemas, this::fields, this::toolCalls, this::limits, this::audits);
  }

  private void otherApis() throws Exception {
    assertThat(json("responses-text", "/v1/responses").at("/output/0/content/0/type").asString())
        .isEqualTo("output_text");
    assertThat(
            send("responses-stream-tool", "/v1/responses", 200).strip().lines().toList().getLast())
        .contains("\"response.completed\"", "\"function_call\"");
    assertThat(send("messages-text", "/v1/messages?beta=true", 200))
        .contains("\"type\":\"text\"")
        .containsPattern("\"input_tokens\":[1-9]");
    assertThat(json("completions-text", "/v1/completions").at("/choices/0/text").asString())
        .contains("a + b");
    assertThat(send("path-without-v1", "/chat/completions", 200)).contains("chat.completion");
  }

  private void schemas() throws Exception {
    assertThat(LocalDate.parse(value("strict-date", "content").path("day").asString()).getYear())
        .isPositive();
    assertThat(value("strict-number-bounds", "content").required("confidence").asDouble())
        .isBetween(0.0, 1.0);
    assertThat(value("strict-pattern", "arguments").path("code").asString()).matches("[A-Z]{3}");
  }

  private void fields() throws Exception {
    for (String name :
        List.of(
            "tool-allof",
            "tool-false-schema",
            "field-no-thinking",
            "field-top-k-20",
            "message-provider-fields")) {
      assertThat(json(name, CHAT).at("/usage/completion_tokens").asInt()).as(name).isPositive();
    }
    JsonNode choice = json("logprobs", CHAT).at("/choices/0");
    assertThat(
            choice
                .at("/logprobs/content")
                .valueStream()
                .map(token -> token.path("token").asString())
                .collect(Collectors.joining()))
        .isEqualTo(choice.at("/message/content").asString());
  }

  private void toolCalls() throws Exception {
    assertThat(send("tool-cut-off", CHAT, 200))
        .contains("\"finish_reason\":\"length\"")
        .doesNotContain("<tool");
    assertThat(
            send("tool-stream", CHAT, 200).lines().filter(line -> line.contains("\"arguments\"")))
        .hasSizeGreaterThan(3);
    assertThat(send("tool-after-text", CHAT, 200))
        .contains("\"content\":\"I will look.\"", "\"name\":\"weather\"")
        .doesNotContain("<tool");
  }

  private void limits() throws Exception {
    assertThat(send("context-code", CHAT, 400)).contains("context_length_exceeded");
    assertThat(send("schema-ambiguous", CHAT, 400)).contains("too ambiguous");
    assertThat(
            http.send(
                    HttpRequest.newBuilder(proxy.resolve("/v1/models")).build(),
                    HttpResponse.BodyHandlers.ofString())
                .body())
        .contains("\"context_length\":8192", "\"max_model_len\":8192");
  }

  private void audits() throws Exception {
    for (var each :
        Map.of(
                "sampler-presence-penalty",
                CHAT,
                "completions-text",
                "/v1/completions",
                "responses-text",
                "/v1/responses",
                "messages-text",
                "/v1/messages")
            .entrySet()) {
      Bytes32 id =
          Bytes32.fromHex(
              http.send(
                      request(each.getKey(), each.getValue())
                          .header("Assay-Audit", "always")
                          .build(),
                      HttpResponse.BodyHandlers.discarding())
                  .headers()
                  .firstValue("Assay-Receipt")
                  .orElseThrow());
      assertThat(
              Steps.polling("the audit of " + each.getKey())
                  .until(
                      () -> client.receipt(id).audit().state(),
                      state -> state != InferenceReceipt.AuditState.PENDING))
          .isEqualTo(InferenceReceipt.AuditState.PASSED);
    }
  }

  private JsonNode value(String name, String field) throws Exception {
    return JSON.readTree(json(name, CHAT).findPath(field).asString());
  }

  private JsonNode json(String name, String route) throws Exception {
    return JSON.readTree(send(name, route, 200));
  }

  private String send(String name, String route, int status) throws Exception {
    HttpResponse<String> response =
        http.send(request(name, route).build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as("%s: %s", name, response.body()).isEqualTo(status);
    return response.body();
  }

  /** The seed keeps a sampled answer from reaching its token limit only now and then. */
  private HttpRequest.Builder request(String name, String route) {
    return HttpRequest.newBuilder(proxy.resolve(route))
        .POST(
            HttpRequest.BodyPublishers.ofString(
                ((ObjectNode) JSON.readTree(FOLDER.resolve(name + ".json")))
                    .put("seed", 1)
                    .toString()));
  }
}
