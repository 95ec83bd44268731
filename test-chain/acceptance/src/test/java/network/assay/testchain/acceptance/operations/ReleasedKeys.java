package network.assay.testchain.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.coordinator.client.inference.ProxyServer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Checks the named keys of a release's proxy. Only alice has bought, and former is revoked. */
record ReleasedKeys(ReleasedData data, URI coordinator, HttpClient http) {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final String PROXY = "team-proxy";

  void theyKeepTheirLimitsAndTheirSpending() {
    JsonNode listed = recorded("/list");
    assertThat(listed.findValuesAsString("name")).containsExactly("alice", "ci", "former");
    // The list shows only the current month's use, so the usage report is compared instead.
    listed.required("keys").forEach(key -> ((ObjectNode) key).remove("used"));
    assertThat(Answers.differences("keys", listed, assay("proxy", "keys", "list"))).isEmpty();

    JsonNode usage = assay("usage", "--key-name=alice", "--days=36500");
    assertThat(usage.requiredAt("/keys/alice/spent").asLong())
        .isPositive()
        .isEqualTo(recorded("/list/keys/0/used").asLong());
  }

  void onlyItsOwnKeyOpensAStoredResponse(Deployment deployment) throws Exception {
    var wallet = KeySigner.of(data.layout.key("token-buyer"));
    JsonNode response = recorded("/response");
    try (InferenceClient client =
            InferenceClient.builder(coordinator, deployment, wallet, data.file(PROXY)).open();
        ProxyServer proxy = ProxyServer.start(client, 0, false)) {
      URI url = URI.create(proxy.baseUrl() + "/responses/" + response.required("id").asString());

      assertThat(Answers.differences("response", response, JSON.readTree(get(url, "alice").body())))
          .isEmpty();
      assertThat(get(url, "ci").statusCode()).isEqualTo(404);
      assertThat(get(url, "former").statusCode()).isEqualTo(401);
    }
  }

  private HttpResponse<String> get(URI url, String key) throws IOException, InterruptedException {
    String secret = recorded("/secrets/" + key).asString();
    var request = HttpRequest.newBuilder(url).header("Authorization", "Bearer " + secret);
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private JsonNode recorded(String pointer) {
    return data.json("named-keys.json").requiredAt(pointer);
  }

  private JsonNode assay(String... words) {
    Stream<String> options = Stream.of("--json", "--data=" + data.file(PROXY));
    String[] line = Stream.concat(Stream.of(words), options).toArray(String[]::new);
    return JSON.readTree(ReleasedDataTest.run(ConsumerCommand::execute, line));
  }
}
