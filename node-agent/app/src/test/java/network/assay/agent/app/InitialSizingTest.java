package network.assay.agent.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.execute.Gpu;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.vllm.Sizing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InitialSizingTest {
  private static final Manifest CHECKPOINT = model("checkpoint", 262_144);

  private final List<String> warnings = new ArrayList<>();
  private final HttpServer server;

  InitialSizingTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    serve("/v1/models", "{\"data\":[{\"id\":\"model\",\"max_model_len\":200000}]}");
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void serve(String route, String body) {
    server.createContext(
        route,
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write(body.getBytes(UTF_8));
          exchange.close();
        });
  }

  private static Manifest model(String kind, int context) {
    var files = Map.of(Manifest.WEIGHTS, new ModelFile("weights", "1".repeat(64), 8L << 30));
    return new Manifest(
        kind,
        kind,
        "BF16",
        context,
        new Manifest.Source("", "", List.of()),
        files,
        Map.of(),
        Map.of(),
        Map.of());
  }

  private Sizing onVllm(Manifest... models) {
    var vllm = ChatServing.Vllm.at("http://127.0.0.1:" + server.getAddress().getPort() + "/v1");
    return new InitialSizing(
            Optional.empty(), Optional.empty(), Optional.of(vllm), List::of, warnings::add)
        .choose(List.of(models))
        .getFirst();
  }

  private Sizing onLlama(long gibibytes, Manifest... models) {
    var cards = List.of(new Gpu.Card("GPU-1", "card", gibibytes << 30));
    return new InitialSizing(
            Optional.empty(), Optional.empty(), Optional.empty(), () -> cards, warnings::add)
        .choose(List.of(models))
        .getFirst();
  }

  @ParameterizedTest
  @CsvSource({"420000, 100, 64", "48000, 100, 11", "160, 10, 4", "None, 3000, 64"})
  void slotsFollowTheKvCache(String tokens, String blocks, int slots) {
    serve(
        "/metrics",
        """
        # TYPE vllm:cache_config_info gauge
        vllm:cache_config_info{block_size="16",kv_cache_size_tokens="%s",mamba_block_size="528",num_gpu_blocks="%s",num_gpu_blocks_override="None"} 1.0
        """
            .formatted(tokens, blocks));
    assertThat(onVllm(CHECKPOINT).summary())
        .startsWith(slots + " slots of up to 200,000 tokens.")
        .contains("KV cache", "max_model_len");
  }

  @Test
  void aShortCalibrationAndMissingMetricsAreNamed() {
    Manifest listed = CHECKPOINT.calibrated(Map.of(RatioLimits.CONTEXT, 32_000.0), Map.of());
    assertThat(onVllm(listed).summary())
        .contains("64 slots of up to 32,000", "/metrics", "calibration");
    assertThat(warnings).isEmpty();
  }

  @Test
  void anUnreachableServerGivesAWarningAndTheDefault() {
    server.stop(0);
    assertThat(onVllm(CHECKPOINT).slots()).isEqualTo(64);
    assertThat(warnings).singleElement().asString().contains("http://127.0.0.1:", "refused");
  }

  @ParameterizedTest
  @CsvSource({"0, 8192, 4", "8, 8192, 4", "80, 8192, 16", "80, 32768, 7", "80, 262144, 4"})
  void llamaGetsMoreSlotsOnlyWithRoomForTheirContexts(long gibibytes, int context, int slots) {
    assertThat(onLlama(gibibytes, model("chat", context)).slots()).isEqualTo(slots);
  }

  @Test
  void noModelTakesTheMemoryOfAnother() {
    assertThat(onLlama(80, model("chat", 8_192), model("chat", 4_096)).slots()).isEqualTo(4);
    assertThat(onVllm(CHECKPOINT, model("embeddings", 512)).summary())
        .startsWith("4 slots")
        .contains("--slots");
  }
}
