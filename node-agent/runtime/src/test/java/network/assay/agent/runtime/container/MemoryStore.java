package network.assay.agent.runtime.container;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.json.JsonMapper;

/** A restic REST server on loopback, with one repository in memory. */
final class MemoryStore implements AutoCloseable {
  private final Map<String, byte[]> files = new ConcurrentHashMap<>();
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  MemoryStore() throws IOException {
    server.createContext("/", this::handle);
    server.start();
  }

  URI uri() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  List<String> snapshots() {
    return list("/v1/volume/snapshots/");
  }

  private List<String> list(String folder) {
    return files.keySet().stream()
        .filter(path -> path.startsWith(folder))
        .map(path -> path.substring(folder.length()))
        .toList();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      switch (exchange.getRequestMethod()) {
        case "POST" -> files.put(path, exchange.getRequestBody().readAllBytes());
        case "DELETE" -> files.remove(path);
        default -> {
          read(exchange, path);
          return;
        }
      }
      exchange.sendResponseHeaders(200, -1);
    }
  }

  private void read(HttpExchange exchange, String path) throws IOException {
    byte[] body =
        path.endsWith("/") ? JsonMapper.shared().writeValueAsBytes(list(path)) : files.get(path);
    if (body == null) {
      exchange.sendResponseHeaders(404, -1);
    } else if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.getResponseHeaders().set("Content-Length", Integer.toString(body.length));
      exchange.sendResponseHeaders(200, -1);
    } else {
      String range = exchange.getRequestHeaders().getFirst("Range");
      String[] ends = (range == null ? "bytes=0-" : range).split("[=-]", -1);
      int from = Integer.parseInt(ends[1]);
      int to = ends[2].isEmpty() ? body.length : Integer.parseInt(ends[2]) + 1;
      exchange.sendResponseHeaders(range == null ? 200 : 206, to - from);
      exchange.getResponseBody().write(body, from, to - from);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
