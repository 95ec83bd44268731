package network.assay.oracle.node.cli;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.Json;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.error.OracleProblem;
import network.assay.oracle.node.operate.OperatorFile;
import network.assay.oracle.node.operate.StartMarker;
import tools.jackson.databind.JsonNode;

/** An HTTP client for the operator's running node, whose URL it reads from the data folder. */
public final class NodeClient implements AutoCloseable {
  private static final int ANSWER_BYTES_MAX = 8 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final Path dataFolder;
  private final OperatorFile file;
  private final BoundedHttp http = new BoundedHttp(TIMEOUT, ANSWER_BYTES_MAX);

  private NodeClient(Path dataFolder, OperatorFile file) {
    this.dataFolder = dataFolder;
    this.file = file;
  }

  /** Creates a client. Throws {@link OracleProblem} if the node was never started. */
  public static NodeClient of(OracleConfig config) {
    try {
      return new NodeClient(config.dataFolder(), OperatorFile.read(config.dataFolder()));
    } catch (OracleProblem e) {
      StartMarker.requireNoStart(config.dataFolder());
      throw e;
    }
  }

  public <T> T get(String path, Class<T> type) {
    return ask(HttpRequest.newBuilder(at(path)).GET().build(), type);
  }

  public <T> T post(String path, Class<T> type) {
    return post(path, HttpRequest.BodyPublishers.noBody(), type);
  }

  /** Fetches the raw bytes of a resource that requires the operator's token. */
  public byte[] bytes(String path, int bytesMax) {
    HttpRequest request =
        HttpRequest.newBuilder(at(path))
            .header("Authorization", "Bearer " + file.token())
            .GET()
            .build();
    try (BoundedHttp large = new BoundedHttp(TIMEOUT, bytesMax)) {
      return answered(large, request).body().toArray();
    }
  }

  public <T> T post(String path, Object body, Class<T> type) {
    return post(path, HttpRequest.BodyPublishers.ofString(Json.write(body)), type);
  }

  private <T> T post(String path, HttpRequest.BodyPublisher body, Class<T> type) {
    return ask(
        HttpRequest.newBuilder(at(path))
            .header("Authorization", "Bearer " + file.token())
            .POST(body)
            .build(),
        type);
  }

  private URI at(String path) {
    return URI.create(file.url() + path);
  }

  private <T> T ask(HttpRequest request, Class<T> type) {
    return Json.read(answered(http, request).body().toArray(), type, "the node's response");
  }

  private BoundedHttp.Answer answered(BoundedHttp by, HttpRequest request) {
    try {
      BoundedHttp.Answer answer = by.send(request);
      if (!answer.isOk()) {
        throw new OracleProblem(sentence(answer));
      }
      return answer;
    } catch (IOException e) {
      StartMarker.requireNoStart(dataFolder);
      throw new OracleProblem(
          "The node does not respond at " + file.url() + ". Start it with assay oracle up.", e);
    }
  }

  private static String sentence(BoundedHttp.Answer answer) {
    try {
      JsonNode problem = Json.mapper().readTree(answer.body().toArray());
      return problem
          .path("detail")
          .asString("The node responded with HTTP status " + answer.status() + ".");
    } catch (RuntimeException e) {
      return "The node responded with HTTP status " + answer.status() + ".";
    }
  }

  @Override
  public void close() {
    http.close();
  }
}
