package network.assay.testchain.acceptance.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.testchain.acceptance.Steps;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.Devnet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The example, started with the guide's command in a copy of its folder. */
final class Indexer implements AutoCloseable {
  private static final Pattern GENERATED = Pattern.compile("(node_modules|generated|\\.).*");

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final int port = LoopbackPorts.reserve();
  private final Path log;
  private final Process process;

  Indexer(Path folder, Devnet devnet) throws IOException {
    copyTo(folder);
    log = folder.resolve("indexer.log");
    var command =
        new ProcessBuilder("node", folder.resolve("start.mjs").toString(), "--port=" + port);
    command.environment().put("ASSAY_DEPLOYMENT", devnet.layout().deployment().toString());
    command.environment().put("ASSAY_RPC", devnet.chain().rpc().toString());
    process = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  static void copyTo(Path folder) throws IOException {
    Path example = AssayHome.find().resolve("docs/examples/indexer");
    try (Stream<Path> files = Files.walk(example)) {
      for (Path file : files.filter(Files::isRegularFile).map(example::relativize).toList()) {
        if (!GENERATED.matcher(file.toString()).matches()) {
          Files.createDirectories(folder.resolve(file).getParent());
          Files.copy(example.resolve(file), folder.resolve(file));
        }
      }
    }
  }

  void awaitReady() {
    Steps.polling("the indexer's first pass")
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> send(request("/ready")).statusCode() == 200);
  }

  /** The data of a GraphQL query. */
  JsonNode query(String query) throws Exception {
    String body = JsonMapper.shared().writeValueAsString(Map.of("query", query));
    HttpRequest.Builder request =
        request("/graphql")
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body));
    JsonNode answer = JsonMapper.shared().readTree(send(request).body());
    assertThat(answer.has("errors")).as("%s", answer).isFalse();
    return answer.path("data");
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    if (!process.isAlive()) {
      throw new IllegalStateException("The indexer has stopped:\n" + Files.readString(log));
    }
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  @Override
  public void close() {
    http.close();
    process.destroy();
    var _ = process.onExit().completeOnTimeout(process, 30, TimeUnit.SECONDS).join();
    process.destroyForcibly();
  }
}
