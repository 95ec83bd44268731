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
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import network.assay.oracle.verify.attest.Hashes;
import tools.jackson.databind.json.JsonMapper;

/** A vLLM server on loopback that replays recorded streams, or records those of a real one. */
final class Recording implements AutoCloseable {
  static final String MODEL = "HuggingFaceTB/SmolLM2-135M-Instruct";
  static final String KEY = "test-key";

  /**
   * From vLLM 0.32.0 in BF16 on a CPU, by the hash of each request. {@link RealVllmTest} writes a
   * new one. Answers differ between CPUs, so take only the streams of new requests from it.
   */
  private static final Path FILE = Path.of("src/test/resources/vllm-streams.json.gz");

  volatile boolean down;
  volatile String metrics = "";
  volatile UnaryOperator<String> edit = UnaryOperator.identity();

  volatile UnaryOperator<String> editRequest = UnaryOperator.identity();
  volatile String lastRequest = "";

  private final Map<String, String> streams = new ConcurrentHashMap<>();
  private final Optional<URI> real;
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  Recording(Optional<URI> real) throws IOException {
    this.real = real;
    if (real.isEmpty()) {
      JsonMapper.shared()
          .readTree(new GZIPInputStream(Files.newInputStream(FILE)))
          .properties()
          .forEach(entry -> streams.put(entry.getKey(), entry.getValue().asString()));
    }
    server.createContext("/", this::respond);
    server.setExecutor(Thread::startVirtualThread);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/v1/";
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      if (down
          || !("Bearer " + KEY).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
        exchange.sendResponseHeaders(down ? 503 : 401, -1);
        return;
      }
      String body =
          switch (exchange.getRequestURI().getPath()) {
            case "/v1/completions" -> edit.apply(stream(exchange.getRequestBody().readAllBytes()));
            case "/v1/models" -> "{\"data\":[{\"id\":\"" + MODEL + "\",\"max_model_len\":4096}]}";
            case "/metrics" -> metrics;
            default -> "";
          };
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  private String stream(byte[] received) {
    lastRequest = new String(received, UTF_8);
    byte[] request = editRequest.apply(lastRequest).getBytes(UTF_8);
    return streams.computeIfAbsent(
        Hashes.sha256Hex(request),
        _ ->
            real.map(url -> forward(url, request))
                .orElse("data: {\"error\":{\"message\":\"Not recorded.\"}}\n"));
  }

  private static String forward(URI url, byte[] request) {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return client
          .sendAsync(
              HttpRequest.newBuilder(url.resolve("/v1/completions"))
                  .header("Content-Type", "application/json")
                  .POST(HttpRequest.BodyPublishers.ofByteArray(request))
                  .build(),
              HttpResponse.BodyHandlers.ofString())
          .join()
          .body();
    }
  }

  @Override
  public void close() throws IOException {
    server.stop(0);
    if (real.isPresent()) {
      JsonMapper.shared()
          .writeValue(
              new GZIPOutputStream(
                  Files.newOutputStream(Path.of("target").resolve(FILE.getFileName()))),
              new TreeMap<>(streams));
    }
  }
}
