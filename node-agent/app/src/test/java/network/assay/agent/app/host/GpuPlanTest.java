package network.assay.agent.app.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import network.assay.agent.app.inference.InferenceConfig;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.oracle.inference.workload.ChatServing;
import org.junit.jupiter.api.Test;

class GpuPlanTest {
  private static final List<String> UUIDS = List.of("GPU-a", "GPU-b", "GPU-c");
  private final GpuPlan all = new GpuPlan(UUIDS, Optional.empty());

  private static List<InferenceConfig.Model> model(ChatServing chat) {
    return List.of(new InferenceConfig.Model("chat", new TokenPrices(1, 1), chat));
  }

  @Test
  void theAgentsOwnChatEngineKeepsItsGpus() {
    ChatServing two =
        new ChatServing(
            Optional.empty(),
            Optional.empty(),
            List.of("0", "CUDA2"),
            Optional.empty(),
            Optional.empty(),
            InferenceTier.FULL);
    assertThat(all.reserved(model(two), _ -> true)).containsOnlyKeys("GPU-a", "GPU-c");
    assertThat(all.reserved(model(ChatServing.DEFAULT), _ -> true)).containsOnlyKeys(UUIDS);
  }

  @Test
  void embeddingsAndAttachedServersReserveNothing() {
    ChatServing attached = ChatServing.on(ChatServing.Vllm.at("http://127.0.0.1:8000"));
    assertThat(all.reserved(model(attached), _ -> true)).isEmpty();
    assertThat(all.reserved(model(ChatServing.DEFAULT), _ -> false)).isEmpty();
  }

  @Test
  void modelsGetTheGpusThatAreNotForContainers() {
    GpuPlan plan = new GpuPlan(UUIDS, Optional.of(List.of("0", "GPU-c", "7")));
    assertThat(plan.assign(ChatServing.DEFAULT).gpus()).containsExactly("1");
    assertThat(plan.reserved(model(ChatServing.DEFAULT), _ -> true)).containsOnlyKeys("GPU-b");
    assertThat(plan.unknown()).extracting(Failure::subject).containsExactly("GPU 7");
  }
}
