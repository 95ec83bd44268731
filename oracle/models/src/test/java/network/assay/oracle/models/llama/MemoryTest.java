package network.assay.oracle.models.llama;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  @Test
  void onlyCudaChoosesByUuidAndABuildForTheCpuStillRuns(@TempDir Path folder) throws Exception {
    Path server = Files.writeString(folder.resolve("llama-server"), "#!/bin/sh\n");
    assertThat(server.toFile().setExecutable(true)).isTrue();
    LlamaInstallation build = new LlamaInstallation(server, server, server);
    List<String> wanted = List.of("GPU-b");
    assertThat(Devices.choose(build, wanted)).isEmpty();

    String listing = "#!/bin/sh\necho \" CUDA0: sees $CUDA_VISIBLE_DEVICES (2 MiB, 1 MiB free)\"";
    Files.writeString(server, listing);
    assertThat(Devices.choose(build, wanted))
        .containsExactly(new Devices.Gpu("GPU-b", "sees GPU-b", 1 << 20));
    assertThat(Devices.argument(wanted)).isEqualTo("CUDA0");

    Files.writeString(server, listing.replace("CUDA0", "Vulkan0"));
    assertThatThrownBy(() -> Devices.choose(build, wanted)).hasMessageContaining("[Vulkan0]");
  }
}
