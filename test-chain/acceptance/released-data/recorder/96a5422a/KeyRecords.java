package network.assay.testchain.devnet;

import static network.assay.testchain.devnet.Recorder.JSON;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.coordinator.client.inference.ProxyServer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Creates three named keys in a second proxy, buys with one of them, and revokes another. */
record KeyRecords(Recorder recorder) {
  private static final String PROXY = "team-proxy";

  void write() throws Exception {
    ObjectNode recorded = JSON.createObjectNode();
    ObjectNode secrets = recorded.putObject("secrets");
    secrets.set("alice", create("alice --limit=20"));
    secrets.set("ci", create("ci --limit=0.50 --per=day --models=" + HubModels.CHAT));
    secrets.set("former", create("former --limit=1"));
    assay("proxy keys revoke former");
    try (InferenceClient client = recorder.devnet.inferenceClient(PROXY).open();
        ProxyServer proxy = ProxyServer.start(client, 0, false)) {
      recorded.set("response", respond(proxy, secrets.required("alice").asString()));
    }
    recorded.set("list", assay("proxy keys list"));
    JSON.writeValue(Path.of("named-keys.json"), recorded);
  }

  private static JsonNode respond(ProxyServer proxy, String secret) throws Exception {
    ObjectNode body = JSON.createObjectNode().put("model", HubModels.CHAT);
    body.put("input", "Hello").put("max_output_tokens", 16);
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(proxy.baseUrl() + "/responses"))
            .header("Authorization", "Bearer " + secret)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body.toString()))
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      var response = http.send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() != 200) {
        throw new IllegalStateException(response.body());
      }
      return JSON.readTree(response.body());
    }
  }

  private JsonNode create(String arguments) {
    return assay("proxy keys create " + arguments).required("key");
  }

  private JsonNode assay(String line) {
    StringWriter out = new StringWriter();
    String[] words = (line + " --json --data=" + PROXY).split(" ");
    if (recorder.consumer(new PrintWriter(out), new PrintWriter(System.err, true), words) != 0) {
      throw new IllegalStateException(line + " failed: " + out);
    }
    return JSON.readTree(out.toString());
  }
}
