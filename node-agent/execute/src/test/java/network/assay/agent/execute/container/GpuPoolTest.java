package network.assay.agent.execute.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GpuPoolTest {
  @Test
  void aCardInMigModeIsNamedAndItsNeighbourIsOffered() {
    Set<String> names = Set.of("nvidia.com/gpu=0", "nvidia.com/gpu=1:0", "nvidia.com/gpu=all");
    assertThat(GpuPool.of(List.of("GPU-a", "GPU-b"), names).cards())
        .containsExactly(new GpuPool.Card("GPU-a", "nvidia.com/gpu=0"));
    assertThat(GpuPool.unsupported("GPU-a", 0, names)).isEmpty();
    assertThat(GpuPool.unsupported("GPU-b", 1, names).orElseThrow()).contains("MIG mode");
  }

  @Test
  void aCardUnderWslIsNamedButOneWithoutCdiFilesIsNot() {
    assertThat(GpuPool.unsupported("GPU-a", 0, Set.of("nvidia.com/gpu=all")).orElseThrow())
        .contains("WSL");
    assertThat(GpuPool.unsupported("GPU-a", 0, Set.of())).isEmpty();
  }

  @Test
  void theDevicePluginsOwnKindIsAccepted() {
    String name = "k8s.device-plugin.nvidia.com/gpu=GPU-a";
    assertThat(GpuPool.of(List.of("GPU-a"), Set.of(name)).cards())
        .containsExactly(new GpuPool.Card("GPU-a", name));
  }
}
