package network.assay.testchain.bench.busy.standin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP server for a stand-in. Unknown routes get 404. */
final class LoopbackServer implements AutoCloseable {
  private static final int BACKLOG = 1_024;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpServer server;

  @FunctionalInterface
  interface Route {
    void respond(byte[] request, Writer response) throws IOException, InterruptedException;
  }

  LoopbackServer() {
    try {
      server =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), BACKLOG);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.setExecutor(threads);
    server.start();
    constant("/health", "{}");
  }

  void constant(String path, String body) {
    route(path, (_, response) -> response.write(body));
  }

  void route(String path, Route route) {
    server.createContext(
        path,
        exchange -> {
          byte[] request = exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(200, 0);
          try (exchange;
              Writer response =
                  new BufferedWriter(new OutputStreamWriter(exchange.getResponseBody(), UTF_8))) {
            route.respond(request, response);
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          }
        });
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
