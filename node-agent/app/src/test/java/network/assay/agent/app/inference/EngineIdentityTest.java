package network.assay.agent.app.inference;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.oracle.inference.workload.ChatServing;
import org.junit.jupiter.api.Test;

class EngineIdentityTest {
  private static Bytes32 identity(int metricsStatus, String cacheType) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    serve(server, "/", 200, "{}");
    serve(
        server,
        "/metrics",
        metricsStatus,
        "vllm:cache_config_info{cache_dtype=\"%s\",mamba_cache_dtype=\"auto\"} 1.0"
            .formatted(cacheType));
    server.start();
    try {
      var vllm = ChatServing.Vllm.at("http://127.0.0.1:" + server.getAddress().getPort());
      var entry = new InferenceConfig.Model("model", new TokenPrices(1, 1), ChatServing.on(vllm));
      return EngineIdentity.of(entry, new EchoEngine());
    } finally {
      server.stop(0);
    }
  }

  private static void serve(HttpServer server, String route, int status, String body) {
    server.createContext(
        route,
        exchange -> {
          exchange.sendResponseHeaders(status, 0);
          exchange.getResponseBody().write(body.getBytes(UTF_8));
          exchange.close();
        });
  }

  @Test
  void anotherTypeOfCacheIsAnotherEngine() throws IOException {
    assertThat(identity(200, "auto"))
        .isEqualTo(identity(200, "auto"))
        .isNotEqualTo(identity(200, "fp8"));
  }

  @Test
  void hiddenMetricsGiveAnIdentityButFailingOnesDoNot() throws IOException {
    assertThat(identity(404, "")).isEqualTo(identity(401, ""));
    assertThatThrownBy(() -> identity(503, "")).hasMessageContaining("/metrics");
  }
}
