package network.assay.testchain.devnet;

import static network.assay.testchain.devnet.Recorder.JSON;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What the release itself answers about its records: answers.json and the folder results. */
final class Answers {
  static final int FIRST_API_PORT = 19_870;

  private final HttpClient http = HttpClient.newHttpClient();
  private final ObjectNode answers = JSON.createObjectNode();
  private final List<String> paths = new ArrayList<>();
  private final Recorder recorder;

  Answers(Recorder recorder) {
    this.recorder = recorder;
  }

  /** Asks the coordinator for this path too, once the chain has stopped. */
  void coordinator(String path) {
    paths.add(path);
  }

  /** Decrypts an order's result with the release's command line. */
  void result(String kind, String order) throws Exception {
    Path out = Files.createDirectories(Path.of("results", order)).resolve(kind);
    recorder.await(
        "the result of " + kind,
        () -> recorder.assay(0, "job", "result", order, "--out=" + out) != null);
  }

  void write() throws Exception {
    String base = recorder.devnet.coordinatorUrl().toString();
    String consumer = recorder.devnet.consumer().address().hex();
    for (JsonNode order : get(base + "/v1/jobs?limit=100&consumer=" + consumer).path("jobs")) {
      JsonNode status = get(base + "/v1/jobs/" + order.required("orderHash").asString());
      for (JsonNode attempt : status.path("attempts")) {
        String job = "/v1/jobs/" + attempt.required("jobId").asString();
        List.of("/log", "/events", "/result", "/receipt").forEach(part -> paths.add(job + part));
        get("http://127.0.0.1:" + FIRST_API_PORT + job);
        get("http://127.0.0.1:" + (FIRST_API_PORT + 1) + job);
      }
    }
    for (String path : paths) {
      get(base + path);
    }
    get(base + "/v1/network/jobs");
    get("http://127.0.0.1:" + FIRST_API_PORT + "/v1/reports");
    get("http://127.0.0.1:" + (FIRST_API_PORT + 1) + "/v1/reports");
    JSON.writeValue(Path.of("answers.json"), answers);
  }

  /** Records a successful answer as JSON, or else in Base64. */
  private JsonNode get(String url) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(url)).build();
    var response = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
    String type = response.headers().firstValue("Content-Type").orElse("");
    if (response.statusCode() == 200 && type.startsWith("application/json")) {
      answers.set(url, JSON.readTree(response.body()));
    } else if (response.statusCode() == 200) {
      answers.put(url, response.body());
    }
    Thread.sleep(100); // The oracles limit the rate of requests.
    return answers.path(url);
  }
}
