package network.assay.testchain.bench.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.verify.attest.Hashes;

/**
 * Stands before a slow engine, and keeps its responses in a folder. The engine starts only when a
 * request is new, so answers can be judged again in seconds after a rule has changed.
 */
final class RecordedServer implements AutoCloseable {
  private static final int BACKLOG = 1_024;

  /** A started engine. */
  record Engine(String url, Runnable stop) {}

  private final Path folder;
  private final Supplier<Engine> start;
  private final HttpServer server;
  private final HttpClient client =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();
  private Optional<Engine> engine = Optional.empty();

  RecordedServer(Path folder, Supplier<Engine> start) throws IOException {
    this.folder = Files.createDirectories(folder);
    this.start = start;
    this.server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), BACKLOG);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/health", exchange -> send(exchange, "{}".getBytes(UTF_8)));
    server.createContext("/", this::answer);
    server.start();
  }

  /** Starts the engine unless a run has used this folder, because a first query times out soon. */
  ChatServing.Vllm address() throws IOException {
    if (CacheFiles.list(folder).isEmpty()) {
      var _ = engineUrl();
    }
    return ChatServing.Vllm.at("http://127.0.0.1:" + server.getAddress().getPort());
  }

  private synchronized String engineUrl() {
    if (engine.isEmpty()) {
      engine = Optional.of(start.get());
    }
    return engine.get().url();
  }

  private void answer(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    String route = exchange.getRequestURI().getPath();
    Path kept = folder.resolve(Hashes.sha256Hex((route + new String(body, UTF_8)).getBytes(UTF_8)));
    if (Files.exists(kept)) {
      send(exchange, Files.readAllBytes(kept));
      return;
    }
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(engineUrl() + route));
    if (body.length > 0) {
      request
          .header("Content-Type", "application/json")
          .POST(HttpRequest.BodyPublishers.ofByteArray(body));
    }
    try (exchange) {
      HttpResponse<InputStream> response =
          client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofInputStream()).join();
      exchange.sendResponseHeaders(response.statusCode(), 0);
      byte[] whole = relay(response.body(), exchange.getResponseBody());
      if (response.statusCode() == HttpURLConnection.HTTP_OK) {
        AtomicWriter.CACHE.write(kept, whole);
      }
    }
  }

  /**
   * Reads the whole response, also if the caller has stopped reading, as it does at a stop string.
   */
  private static byte[] relay(InputStream from, OutputStream to) throws IOException {
    ByteArrayOutputStream whole = new ByteArrayOutputStream();
    byte[] piece = new byte[1 << 16];
    try (from) {
      for (int size = from.read(piece); size >= 0; size = from.read(piece)) {
        whole.write(piece, 0, size);
        try {
          to.write(piece, 0, size);
          to.flush();
        } catch (IOException callerLeft) {
          from.transferTo(whole);
        }
      }
    }
    return whole.toByteArray();
  }

  private static void send(HttpExchange exchange, byte[] body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public synchronized void close() {
    server.stop(1);
    client.shutdownNow();
    engine.ifPresent(running -> running.stop().run());
  }
}
