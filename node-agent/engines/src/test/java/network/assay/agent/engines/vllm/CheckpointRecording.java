package network.assay.agent.engines.vllm;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import network.assay.oracle.verify.attest.Hashes;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/**
 * Stands in for a renderer and several engines, each under its own path. It replays responses, or
 * records real ones.
 */
final class CheckpointRecording implements AutoCloseable {
  /**
   * From the renderer of vLLM 0.36.0, and vLLM 0.32.0 on a CPU. {@link RealCheckpointTest} writes a
   * new one.
   */
  private static final Path FILE = Path.of("src/test/resources/checkpoint-responses.json.gz");

  private static final JsonMapper JSON = JsonMapper.shared();

  /** The real servers' URLs by name; none to replay. */
  private final Map<String, String> real;

  private final Map<String, String> responses = new ConcurrentHashMap<>();
  private final HttpServer server =
      HttpServer.create(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::respond);

  /** Given the path and the body. A response starts with its status. */
  volatile BinaryOperator<String> editRequest = (_, body) -> body;

  volatile BinaryOperator<String> editResponse = (_, response) -> response;

  /** The most tokens of an answer. A prefill's earlier rows are not recorded. */
  volatile int rowsKept;

  CheckpointRecording(Map<String, String> real) throws IOException {
    this.real = real;
    if (real.isEmpty()) {
      JSON.readTree(new GZIPInputStream(Files.newInputStream(FILE)))
          .forEachEntry((key, response) -> responses.put(key, response.asString()));
    }
    server.setExecutor(Thread::startVirtualThread);
    server.start();
  }

  String url(String name) {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/" + name;
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      String body =
          editRequest.apply(path, new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      String key = path + " " + Hashes.sha256Hex(body.getBytes(UTF_8));
      if (!real.isEmpty() && !responses.containsKey(key)) {
        responses.putIfAbsent(key, forward(path, body));
      }
      String response = editResponse.apply(path, responses.getOrDefault(key, "404Not recorded."));
      exchange.sendResponseHeaders(Integer.parseInt(response, 0, 3, 10), 0);
      exchange.getResponseBody().write(response.substring(3).getBytes(UTF_8));
    }
  }

  private String forward(String path, String body) {
    String[] parts = path.split("/", 3);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(real.get(parts[1]) + "/" + parts[2]))
            .header("Content-Type", "application/json");
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      HttpResponse<String> response =
          client
              .sendAsync(
                  (body.isEmpty()
                          ? request
                          : request.POST(HttpRequest.BodyPublishers.ofString(body)))
                      .build(),
                  HttpResponse.BodyHandlers.ofString())
              .join();
      String text =
          body.contains("\"prompt_logprobs\"")
              ? withoutEarlyRows(response.body())
              : response.body();
      // A model's description names the folder that it was loaded from.
      return response.statusCode()
          + text.replaceAll("(\\.\\d{3})\\d+", "$1")
              .replaceAll("\"root\":\"[^\"]*\"", "\"root\":\"\"")
              .replaceAll(",\"rank\":\\d+(,\"decoded_token\":null)?", "");
    }
  }

  private String withoutEarlyRows(String body) {
    JsonNode response = JSON.readTree(body);
    if (response.path("prompt_logprobs") instanceof ArrayNode rows) {
      IntStream.range(0, rows.size() - rowsKept).forEach(rows::setNull);
    }
    return response.toString();
  }

  @Override
  public void close() throws IOException {
    server.stop(0);
    if (!real.isEmpty()) {
      JSON.writeValue(
          new GZIPOutputStream(
              Files.newOutputStream(Path.of("target").resolve(FILE.getFileName()))),
          new TreeMap<>(responses));
    }
  }
}
