package network.assay.oracle.models.vllm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.models.checkpoint.CheckpointCodec;
import network.assay.oracle.verify.Finding;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;

class RendererTest {
  private volatile String hanging = "/none";
  private volatile int status = 200;
  private final AtomicInteger aborts = new AtomicInteger();
  private final HttpServer server =
      HttpServer.create(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::serve);
  private final Renderer renderer =
      new Renderer(
          () -> "http://127.0.0.1:" + server.getAddress().getPort(),
          Duration.ofSeconds(3),
          aborts::incrementAndGet);

  RendererTest() throws IOException {
    server.start();
  }

  private void serve(HttpExchange exchange) throws IOException {
    String route = exchange.getRequestURI().getPath();
    if (!route.startsWith(hanging)) {
      exchange.sendResponseHeaders(route.equals("/assay/model") ? 200 : status, 2);
      exchange.getResponseBody().write("{}".getBytes(UTF_8));
      exchange.close();
    }
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void assertNoGuilt(ThrowingCallable call, String code) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            RequestRefused.class,
            refused -> {
              assertThat(refused.code()).isEqualTo(code);
              assertThat(CheckpointCodec.findingOf(refused))
                  .isInstanceOf(Finding.Inconclusive.class);
            });
  }

  private void render() {
    var _ = renderer.render(JsonNodeFactory.instance.objectNode(), List.of());
  }

  private void masks() {
    var _ = renderer.masks("", List.of(0), new int[1], List.of(TopLogits.NONE));
  }

  @Test
  void aTimeoutEndsTheRendererAndIsNoProvidersGuilt() {
    hanging = "/assay/masks";
    assertNoGuilt(this::masks, RequestRefused.TOO_COSTLY);
    assertThat(aborts).hasValue(1);
  }

  @Test
  void onlyTheStatus400SaysThatARequestIsInvalid() {
    status = 500;
    assertNoGuilt(this::render, RequestRefused.RENDERER_FAILED);
    assertThatThrownBy(this::masks).isInstanceOf(ModelException.class);
    status = 413;
    assertNoGuilt(this::render, RequestRefused.TOO_COSTLY);
    status = 400;
    assertThatThrownBy(this::render)
        .isInstanceOfSatisfying(
            RequestRefused.class,
            refused ->
                assertThat(CheckpointCodec.findingOf(refused))
                    .isInstanceOf(Finding.Rejected.class));
    assertThat(aborts).hasValue(0);
  }

  @Test
  void theMasksOfARendererThatReportsNoTimeStillCount() {
    assertThat(renderer.timeMasks("", List.of(0), List.of(1, 2), 1)).isPositive();
  }
}
