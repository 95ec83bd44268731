package network.assay.testchain.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.coordinator.client.inference.ProxyServer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A conversation in one of the proxy's three APIs, whose answers are greedy. */
final class ApiConversation {
  static final List<String> ROUTES = List.of("/chat/completions", "/responses", "/messages");

  private static final JsonMapper JSON = JsonMapper.shared();

  private final InferenceClient client;
  private final String route;
  private final ObjectNode request = JSON.createObjectNode().put("temperature", 0);
  private final ArrayNode messages;

  ApiConversation(InferenceClient client, String route, String model) {
    this.client = client;
    this.route = route;
    boolean isResponses = route.equals("/responses");
    request.put("model", model).put(isResponses ? "max_output_tokens" : "max_tokens", 16);
    messages = request.putArray(isResponses ? "input" : "messages");
  }

  /** Asks two questions after a long first text, and returns the second turn's receipt. */
  InferenceReceipt secondTurn(ProxyServer proxy, String topic) throws Exception {
    ask(proxy, (topic + route + ". Answer briefly. ").repeat(12) + "Name a river.");
    return ask(proxy, "And another?");
  }

  private InferenceReceipt ask(ProxyServer proxy, String question) throws Exception {
    messages.addObject().put("role", "user").put("content", question);
    Set<Path> earlier = receipts();
    JsonNode answer = post(proxy, route, request.toString());
    String text =
        answer.findValues(route.equals(ROUTES.getFirst()) ? "content" : "text").stream()
            .filter(JsonNode::isString)
            .findFirst()
            .orElseThrow()
            .asString();
    messages.addObject().put("role", "assistant").put("content", text);
    Set<Path> added = receipts();
    added.removeAll(earlier);
    assertThat(added).hasSize(1);
    return InferenceReceipt.parse(Files.readAllBytes(added.iterator().next()));
  }

  static JsonNode post(ProxyServer proxy, String route, String body) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpResponse<String> response =
          http.send(
              HttpRequest.newBuilder(URI.create(proxy.baseUrl() + route))
                  .POST(HttpRequest.BodyPublishers.ofString(body))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
      return JSON.readTree(response.body());
    }
  }

  private Set<Path> receipts() throws IOException {
    try (Stream<Path> files = Files.list(Files.createDirectories(client.receiptFolder()))) {
      return files
          .filter(file -> file.toString().endsWith(".json"))
          .collect(Collectors.toCollection(HashSet::new));
    }
  }
}
