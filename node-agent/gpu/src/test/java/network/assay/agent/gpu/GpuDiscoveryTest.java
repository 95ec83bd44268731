package network.assay.agent.gpu;

import static network.assay.contracts.protocol.TelemetrySample.UNKNOWN_U32;
import static network.assay.contracts.protocol.TelemetrySample.UNKNOWN_U64;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import network.assay.agent.execute.Gpu;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.TelemetrySample;
import org.junit.jupiter.api.Test;

/**
 * Cards through vendors' programs: the texts are in the shape that those print, numbers made up.
 */
class GpuDiscoveryTest {
  private static final String H100 =
      "GPU-6f1e, NVIDIA H100 80GB HBM3, 81559, 9.0, 570.86.15, 87, 412.53, 3145, 61\n";

  private static final String MI300 =
      """
      {"card0": {"Unique ID": "0x9246aa", "Temperature (Sensor junction) (C)": "53.0", "GPU use (%)": "5",
        "Current Socket Graphics Package Power (W)": "141.0", "VRAM Total Memory (B)": "206141652992",
        "VRAM Total Used Memory (B)": "297877504", "Card Series": "AMD Instinct MI300X"},
       "card1": {"Unique ID": "N/A", "GPU use (%)": "N/A", "Card series": "Raphael"},
       "system": {"Driver version": "6.8.5"}}\
      """;

  private static Gpu nvidia(VendorToolGpu.Run run) {
    return VendorToolGpu.open(new NvidiaSmi(), run);
  }

  @Test
  void nvidiasProgramIsRead() {
    Gpu gpu = nvidia(command -> H100);
    assertThat(gpu.cards())
        .containsExactly(new Gpu.Card("GPU-6f1e", "NVIDIA H100 80GB HBM3", 81_559L << 20, 90));
    assertThat(gpu.read())
        .containsExactly(
            new TelemetrySample.Gpu(
                Keccak.hashUtf8("GPU-6f1e"), 870, 412_530, 3_145 << 10, 61_000, UNKNOWN_U64));
    assertThat(gpu.driverVersion()).isEqualTo("570.86.15");
  }

  @Test
  void whatACardDoesNotSayIsUnknownAndNeverZero() {
    String silent = "GPU-1, GRID, [N/A], [N/A], 570, [N/A], [Not Supported], [N/A], [N/A]";
    assertThat(nvidia(command -> silent).read())
        .containsExactly(Readings.unknown(Keccak.hashUtf8("GPU-1")));
    Gpu amd = VendorToolGpu.open(new RocmSmi(), command -> MI300);
    assertThat(amd.read().getLast().utilPermille()).isEqualTo(UNKNOWN_U32);
    assertThat(amd.cards().getLast().memoryBytes()).isEqualTo(UNKNOWN_U64);
  }

  @Test
  void amdsProgramIsRead() {
    Gpu gpu = VendorToolGpu.open(new RocmSmi(), command -> MI300);
    assertThat(gpu.cards().getFirst())
        .isEqualTo(new Gpu.Card("AMD-9246aa", "AMD Instinct MI300X", 206_141_652_992L));
    assertThat(gpu.read().getFirst())
        .isEqualTo(
            new TelemetrySample.Gpu(
                Keccak.hashUtf8("AMD-9246aa"), 50, 141_000, 290_896, 53_000, UNKNOWN_U64));
    assertThat(gpu.driverVersion()).isEqualTo("6.8.5");
  }

  @Test
  void aCardThatFallsSilentStaysInItsPlace() {
    List<String> answers = new ArrayList<>(List.of(H100, "No devices were found"));
    Gpu gpu = nvidia(command -> answers.removeFirst());
    assertThat(gpu.read()).containsExactly(Readings.unknown(Keccak.hashUtf8("GPU-6f1e")));
  }

  @Test
  void aMissingProgramAndOtherTextAreNoCardWithAReason() {
    Gpu missing =
        nvidia(command -> {
          throw new IOException("no such file");
        });
    assertThat(missing.describe()).contains("nvidia-smi is not on this machine");
    assertThat(nvidia(command -> "garbage").describe())
        .startsWith("no GPU: nvidia-smi: The output does not have nine fields");
    assertThat(VendorToolGpu.open(new RocmSmi(), command -> "").describe())
        .startsWith("no GPU: rocm");
    assertThat(GpuDiscovery.open().describe()).isNotEmpty();
  }

  @Test
  void readsAmdSmi() {
    String description =
        """
        [{"gpu": 0, "asic": {"market_name": "MI300X", "asic_serial": "0xAB12"}, "driver": {"version": "6.8"}}]\
        """;
    String metrics =
        """
        {"gpu_data": [{"gpu": 0, "usage": {"gfx_activity": {"value": 94}}, "power": {"socket_power": {"value": 610}},
          "temperature": {"hotspot": "N/A", "edge": {"value": 61}},
          "mem_usage": {"total_vram": {"value": 1024}, "used_vram": {"value": 2}}}]}\
        """;
    Gpu gpu = AmdSmi.open(command -> command.contains("static") ? description : metrics);
    assertThat(gpu.cards()).containsExactly(new Gpu.Card("AMD-ab12", "MI300X", 1 << 30));
    assertThat(gpu.read())
        .containsExactly(
            new TelemetrySample.Gpu(
                Keccak.hashUtf8("AMD-ab12"),
                940,
                610_000,
                2_048,
                61_000,
                TelemetrySample.UNKNOWN_U64));
  }
}
