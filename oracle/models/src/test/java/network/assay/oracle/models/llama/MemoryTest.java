package network.assay.oracle.models.llama;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MemoryTest {
  @Test
  void gpusAreChosenByNameOrPosition() {
    List<Devices.Gpu> gpus =
        Devices.parse(
            """
            Available devices:
              CUDA0: NVIDIA H100 (PCIe) (81090 MiB, 80000 MiB free)
              CUDA1: NVIDIA L4 (22593 MiB, 1024 MiB free)
              BLAS: MKL (0 MiB, 0 MiB free)
            """);
    assertThat(Devices.freeBytes(Devices.select(gpus, List.of()))).isEqualTo(81_024L << 20);
    assertThat(Devices.select(gpus, List.of("1", "cuda1")))
        .containsExactly(new Devices.Gpu("CUDA1", "NVIDIA L4", 1L << 30));
    assertThatThrownBy(() -> Devices.select(gpus, List.of("2")))
        .hasMessageContaining("[CUDA0, CUDA1]");
  }

  @Test
  void theModelThatWasUsedLongestAgoIsUnloaded() {
    MemoryBudget budget = new MemoryBudget(Optional.of(100L));
    List<String> unloaded = new ArrayList<>();
    Map<String, Runnable> models = new HashMap<>();
    for (String name : List.of("a", "b", "a", "c", "b")) {
      assertThat(
              budget.use(
                  models.computeIfAbsent(name, _ -> () -> unloaded.add(name)), 40, () -> name))
          .isEqualTo(name);
    }
    assertThat(unloaded).containsExactly("b", "a");
  }
}
