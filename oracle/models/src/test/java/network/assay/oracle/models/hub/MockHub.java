package network.assay.oracle.models.hub;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.oracle.verify.attest.Hashes;
import tools.jackson.databind.json.JsonMapper;

/** A hub on loopback with one repository, which redirects downloads to a second server. */
public final class MockHub implements AutoCloseable {
  public static final String REPOSITORY = "acme/tiny";
  public static final String COMMIT = "c".repeat(40);

  public final Map<String, byte[]> files = new ConcurrentHashMap<>();

  /** The file and the offset of each download. */
  public final List<String> downloads = new CopyOnWriteArrayList<>();

  final List<String> hubTokens = new CopyOnWriteArrayList<>();
  final List<String> storageTokens = new CopyOnWriteArrayList<>();
  volatile int bytesPerResponse = Integer.MAX_VALUE;
  volatile boolean ignoresRanges;
  volatile boolean corrupts;
  volatile boolean gated;
  final AtomicInteger rateLimited = new AtomicInteger();

  /** The commits of the main branch, newest first. */
  public volatile List<String> history = List.of(COMMIT);

  private final HttpServer hub =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final HttpServer storage =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  public MockHub() throws IOException {
    hub.createContext("/", this::describe);
    storage.createContext("/", this::download);
    hub.start();
    storage.start();
  }

  public Map<String, String> environment(Path home) {
    return new HashMap<>(Map.of("HF_HOME", home.toString(), "HF_ENDPOINT", url(hub)));
  }

  private static String url(HttpServer server) {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
  }

  private void describe(HttpExchange exchange) throws IOException {
    try (exchange) {
      hubTokens.addAll(exchange.getRequestHeaders().getOrDefault("Authorization", List.of()));
      String path = exchange.getRequestURI().getPath();
      String file = path.replace("/" + REPOSITORY + "/resolve/" + COMMIT + "/", "");
      if (rateLimited.getAndDecrement() > 0) {
        exchange.getResponseHeaders().add("RateLimit", "\"api\";r=0;t=0");
        exchange.sendResponseHeaders(429, -1);
      } else if (path.endsWith("/refs") || path.endsWith("/commits/main")) {
        boolean firstPage = "p=0".equals(exchange.getRequestURI().getQuery());
        exchange.sendResponseHeaders(200, 0);
        new JsonMapper()
            .writeValue(
                exchange.getResponseBody(),
                history.stream().filter(_ -> firstPage).map(id -> Map.of("id", id)).toList());
      } else if (path.matches("/api/models/" + REPOSITORY + "/revision/(main|" + COMMIT + ")")) {
        List<Map<String, String>> siblings =
            files.keySet().stream().map(name -> Map.of("rfilename", name)).toList();
        exchange.sendResponseHeaders(200, 0);
        exchange
            .getResponseBody()
            .write(
                new JsonMapper()
                    .writeValueAsBytes(
                        Map.of(
                            "sha",
                            path.endsWith("main") ? history.getFirst() : COMMIT,
                            "siblings",
                            siblings)));
      } else if (gated || !files.containsKey(file)) {
        exchange.getResponseHeaders().add("X-Error-Code", gated ? "GatedRepo" : "RepoNotFound");
        exchange.sendResponseHeaders(401, -1);
      } else {
        exchange
            .getResponseHeaders()
            .add("X-Linked-ETag", '"' + Hashes.sha256Hex(files.get(file)) + '"');
        exchange.getResponseHeaders().add("X-Linked-Size", String.valueOf(files.get(file).length));
        exchange.getResponseHeaders().add("Location", url(storage) + file);
        exchange.sendResponseHeaders(302, -1);
      }
    }
  }

  private void download(HttpExchange exchange) throws IOException {
    try (exchange) {
      storageTokens.addAll(exchange.getRequestHeaders().getOrDefault("Authorization", List.of()));
      String file = exchange.getRequestURI().getPath().substring(1);
      String range = exchange.getRequestHeaders().getFirst("Range");
      int offset =
          range == null || ignoresRanges ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
      downloads.add(file + " " + offset);
      byte[] content = corrupts ? new byte[files.get(file).length] : files.get(file);
      exchange.sendResponseHeaders(offset == 0 ? 200 : 206, 0);
      exchange
          .getResponseBody()
          .write(content, offset, Math.min(bytesPerResponse, content.length - offset));
    }
  }

  @Override
  public void close() {
    hub.stop(0);
    storage.stop(0);
  }
}
