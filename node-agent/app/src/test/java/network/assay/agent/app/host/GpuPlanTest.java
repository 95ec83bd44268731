package network.assay.agent.app.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import network.assay.agent.app.check.DriverChecks;
import network.assay.agent.app.inference.InferenceConfig;
import network.assay.agent.execute.Gpu;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.llama.Devices;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GpuPlanTest {
  private static final List<String> UUIDS = List.of("GPU-a", "GPU-b", "GPU-c");
  private final GpuPlan all = new GpuPlan(UUIDS, Optional.empty());

  private static List<InferenceConfig.Model> model(ChatServing chat) {
    return List.of(new InferenceConfig.Model("chat", new TokenPrices(1, 1), chat));
  }

  @ParameterizedTest
  @CsvSource({
    "L4, CUDA2, L4, , GPU-c",
    "L4, CUDA0, L4, '1,2', GPU-b",
    "H100, CUDA0, H100, , GPU-c",
    "H100, CUDA0, L4, GPU-b, GPU-b",
    "H100, Vulkan2, L4, , GPU-a GPU-b"
  })
  void llamasDevicesAreMatchedToTheDriversGpus(
      String third, String device, String product, @Nullable String visible, String expected) {
    LlamaGpus llama =
        new LlamaGpus(
            List.of(
                new Gpu.Card("GPU-a", "L4", 1),
                new Gpu.Card("GPU-b", "L4", 1),
                new Gpu.Card("GPU-c", third, 1)),
            visible == null ? Map.of() : Map.of("CUDA_VISIBLE_DEVICES", visible));
    assertThat(String.join(" ", llama.candidates(List.of(new Devices.Gpu(device, product, 1)))))
        .isEqualTo(expected);
  }

  @Test
  void gpusReturnOnceTheCatalogShowsNoChatModel() {
    AtomicBoolean readable = new AtomicBoolean();
    ModelGpus models =
        new ModelGpus(
            all,
            model(ChatServing.DEFAULT),
            () -> readable.get() ? Optional.of(List.of()) : Optional.empty(),
            _ -> UUIDS);
    for (long i = 0; i < TestedHost.RETEST_ROUNDS; i++) {
      assertThat(models.needs(false)).containsOnlyKeys(UUIDS);
    }
    readable.set(true);
    assertThat(models.needs(false)).isEmpty();
  }

  @Test
  void aLocalServerMayNeedAnyGpuUntilItAnswersAndItsMemoryShows() throws Exception {
    AtomicBoolean ready = new AtomicBoolean();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/health",
        exchange -> {
          exchange.sendResponseHeaders(ready.get() ? 200 : 503, -1);
          exchange.close();
        });
    server.start();
    try {
      var attached =
          model(
              ChatServing.on(
                  ChatServing.Vllm.at("http://localhost:" + server.getAddress().getPort())));
      ModelGpus models = new ModelGpus(all, attached, Optional::empty, _ -> UUIDS);
      GpuPlan explicit = new GpuPlan(UUIDS, Optional.of(List.of("0")));
      assertThat(models.needs(true)).containsOnlyKeys(UUIDS);
      assertThat(new ModelGpus(explicit, attached, Optional::empty, _ -> UUIDS).needs(false))
          .isEmpty();
      assertThat(DriverChecks.forVllm("550.163.01", LocalServer.of(attached))).hasSize(1);
      assertThat(DriverChecks.forVllm("580.65.06", LocalServer.of(attached))).isEmpty();

      ready.set(true);
      assertThat(models.needs(false)).containsOnlyKeys(UUIDS);
      assertThat(models.needs(true)).isEmpty();
    } finally {
      server.stop(0);
    }
  }

  @Test
  void aServerThatNamesItsGpusDependsOnlyOnThem() {
    ChatServing chat =
        ChatServing.on(ChatServing.Vllm.at("http://127.0.0.1:8000")).withGpus(List.of("1"));
    assertThat(new ModelGpus(all, model(chat), Optional::empty, _ -> UUIDS).needs(false))
        .containsOnlyKeys("GPU-b");
    assertThat(all.ofServer(chat.gpus())).containsExactly("GPU-b");
    assertThat(all.ofServer(List.of())).isEqualTo(UUIDS);
    assertThatThrownBy(() -> all.ofServer(List.of("7"))).hasMessageContaining("nvidia-smi -L");
    var twice = List.of(model(chat).getFirst(), model(chat.withGpus(List.of("7"))).getFirst());
    assertThat(DriverChecks.forModels(model(chat), all)).isEmpty();
    assertThat(DriverChecks.forModels(twice, all).toString())
        .contains("only its first entry", "does not list all");
  }

  @Test
  void modelsGetTheGpusThatAreNotForContainers() {
    GpuPlan plan = new GpuPlan(UUIDS, Optional.of(List.of("0", "GPU-c", "7")));
    assertThat(plan.assign(ChatServing.DEFAULT).gpus()).containsExactly("GPU-b");
    assertThat(plan.unknown()).extracting(Failure::subject).containsExactly("GPU 7");
  }
}
