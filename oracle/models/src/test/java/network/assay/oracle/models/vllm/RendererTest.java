package network.assay.oracle.models.vllm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.RequestRefused;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RendererTest {
  private volatile String hanging = "";
  private final HttpServer server =
      HttpServer.create(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::serve);
  private final Renderer renderer =
      new Renderer(
          () -> "http://127.0.0.1:" + server.getAddress().getPort(), Duration.ofMillis(700));

  RendererTest() throws IOException {
    server.start();
  }

  private void serve(HttpExchange exchange) throws IOException {
    if (!exchange.getRequestURI().getPath().startsWith(hanging)) {
      exchange.sendResponseHeaders(200, 2);
      exchange.getResponseBody().write("{}".getBytes(UTF_8));
      exchange.close();
    }
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void tokensThatStallAWorkingRendererAreRefusedAndAStalledRendererIsTheNodesOwnFault() {
    hanging = "/assay/masks";
    assertThatThrownBy(() -> renderer.masks("", List.of(0), new int[1], List.of(TopLogits.NONE)))
        .isInstanceOf(RequestRefused.class);
    hanging = "/";
    assertThatThrownBy(() -> renderer.masks("", List.of(0), new int[1], List.of(TopLogits.NONE)))
        .isInstanceOf(ModelException.class);
  }
}
