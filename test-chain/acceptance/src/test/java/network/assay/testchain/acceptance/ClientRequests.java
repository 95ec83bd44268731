package network.assay.testchain.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.testchain.fixtures.TestInputs;
import org.junit.jupiter.api.function.Executable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The requests in the test inputs' folder client-requests, which release 0.3.0 failed. */
record ClientRequests(InferenceClient client, URI proxy, HttpClient http) {
  static final Path FOLDER = TestInputs.path("client-requests");
  private static final JsonMapper JSON = JsonMapper.shared();

  void check() {
    Stream<Executable> listed =
        JSON.readTree(FOLDER.resolve("cases.json")).valueStream().map(each -> () -> listed(each));
    assertAll(
        Stream.concat(
            listed,
            Stream.of(
                this::batch, () -> longEmbedding(InferenceNetwork.EMBEDDINGS, 512), this::audits)));
  }

  private void listed(JsonNode known) throws Exception {
    String name = known.path("name").asString();
    String body =
        known.hasNonNull("path")
            ? Files.readString(FOLDER.resolve(known.path("path").asString()))
            : "";
    HttpRequest.Builder request = request(known.path("route").asString(), body);
    known.path("headers").forEachEntry((header, value) -> request.header(header, value.asString()));
    HttpResponse<String> response = send(request);
    JsonNode expected = known.path("expect");

    assertThat(response.statusCode())
        .as("%s: %s", name, response.body())
        .isEqualTo(known.path("status").asInt());
    expected
        .path("contains")
        .forEach(text -> assertThat(response.body()).as(name).contains(text.asString()));
    expected
        .path("absent")
        .forEach(text -> assertThat(response.body()).as(name).doesNotContain(text.asString()));
    expected
        .path("regex")
        .stringValueOpt()
        .ifPresent(regex -> assertThat(response.body()).as(name).containsPattern(regex));
    if (expected.has("jsonPath")) {
      JsonNode value =
          JSON.readTree(response.body())
              .at("/" + expected.path("jsonPath").asString().replaceAll("]?\\.|\\[", "/"));
      assertThat(value.asString())
          .as(name)
          .isNotEmpty()
          .isEqualTo(expected.path("equals").asString(value.asString()));
    }
  }

  private void batch() throws Exception {
    String part = "--b\r\nContent-Disposition: form-data; name=";
    String form =
        part
            + "\"purpose\"\r\n\r\nbatch\r\n"
            + part
            + "\"file\"; filename=\"a.jsonl\"\r\n\r\n"
            + Files.readString(FOLDER.resolve("batch-responses.jsonl"))
            + "\r\n--b--\r\n";
    JsonNode file =
        json(request("/v1/files", form).header("Content-Type", "multipart/form-data; boundary=b"));
    String order = "{\"input_file_id\":" + file.required("id") + ",\"endpoint\":\"/v1/responses\"}";
    String id = json(request("/v1/batches", order)).required("id").asString();
    JsonNode batch =
        Steps.polling("the batch")
            .until(() -> json(request("/v1/batches/" + id, "")), now -> now.has("output_file_id"));
    JsonNode line =
        json(request("/v1/files/" + batch.path("output_file_id").asString() + "/content", ""));

    assertThat(batch.path("status").asString()).isEqualTo("completed");
    assertThat(line.at("/response/status_code").asInt()).isEqualTo(200);
    assertThat(batch.at("/usage/output_tokens"))
        .isEqualTo(line.at("/response/body/usage/output_tokens"));
  }

  /** The recorded text is for a limit of 256 tokens, and is repeated for a longer one. */
  void longEmbedding(String model, int limit) throws Exception {
    ObjectNode body = (ObjectNode) JSON.readTree(FOLDER.resolve("embedding-too-long.json"));
    body.put("model", model).put("input", body.path("input").asString().repeat(limit / 256));
    assertThat(
            send(request("/v1/embeddings", body.toString()))
                .headers()
                .firstValue("Assay-Truncated")
                .orElseThrow())
        .contains("input[0]", "limit is " + limit + " tokens");

    BigInteger spent = client.spent();
    assertThat(send(request("/v1/embeddings", body.put("truncate", false).toString())).statusCode())
        .isEqualTo(400);
    assertThat(client.spent()).isEqualTo(spent);
  }

  /** Oracles must read the new forms of a prompt as the device did. */
  private void audits() throws Exception {
    for (var each :
        Map.of(
                "prefill-messages.json",
                "/v1/messages",
                "token-prompt-nested.json",
                "/v1/completions")
            .entrySet()) {
      HttpRequest.Builder request =
          request(each.getValue(), Files.readString(FOLDER.resolve(each.getKey())));
      Bytes32 id =
          Bytes32.fromHex(
              send(request.header("Assay-Audit", "always"))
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

  private HttpRequest.Builder request(String route, String body) {
    HttpRequest.Builder request = HttpRequest.newBuilder(proxy.resolve(route));
    return body.isEmpty() ? request : request.POST(HttpRequest.BodyPublishers.ofString(body));
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private JsonNode json(HttpRequest.Builder request) throws Exception {
    return JSON.readTree(send(request).body());
  }
}
