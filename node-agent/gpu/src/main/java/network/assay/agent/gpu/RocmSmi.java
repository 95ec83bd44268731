package network.assay.agent.gpu;

import static network.assay.contracts.protocol.TelemetrySample.UNKNOWN_U64;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import network.assay.agent.execute.Gpu;
import network.assay.agent.gpu.GpuDiscovery.Said;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.TelemetrySample;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Parses the output of AMD's {@code rocm-smi --json}, an object with one member for each GPU. The
 * field names differ between versions 5 and 7, so every known name of a reading is tried.
 */
final class RocmSmi implements GpuDiscovery.Vendor {

  @Override
  public List<String> command() {
    return List.of(
        "rocm-smi",
        "--showuniqueid",
        "--showproductname",
        "--showmeminfo",
        "vram",
        "--showuse",
        "--showpower",
        "--showtemp",
        "--showdriverversion",
        "--json");
  }

  @Override
  public List<Said> read(String printed) {
    JsonNode all;
    try {
      all = JsonMapper.shared().readTree(printed.substring(Math.max(0, printed.indexOf('{'))));
    } catch (JacksonException e) {
      throw new IllegalArgumentException("The output is not JSON.", e);
    }
    String driver = of(all.path("system"), "Driver version");
    List<Said> cards = new ArrayList<>();
    for (Map.Entry<String, JsonNode> member : all.properties()) {
      if (member.getKey().matches("card[0-9]{1,3}") && cards.size() < TelemetrySample.GPUS_MAX) {
        cards.add(card(member.getKey(), member.getValue(), driver));
      }
    }
    return List.copyOf(cards);
  }

  private static Said card(String place, JsonNode said, String driver) {
    String id = of(said, "Unique ID");
    Gpu.Card card =
        new Gpu.Card(
            id.startsWith("0x") ? "AMD-" + id.substring(2) : "AMD-" + place,
            of(said, "Card Series", "Card series", "Device Name"),
            Readings.u64(of(said, "VRAM Total Memory (B)"), 1));
    TelemetrySample.Gpu reading =
        new TelemetrySample.Gpu(
            Keccak.hashUtf8(card.uuid()),
            Readings.u32(of(said, "GPU use (%)"), 10),
            Readings.u32(
                of(
                    said,
                    "Current Socket Graphics Package Power (W)",
                    "Average Graphics Package Power (W)"),
                1_000),
            Readings.kib(Readings.u64(of(said, "VRAM Total Used Memory (B)"), 1)),
            Readings.u32(
                of(said, "Temperature (Sensor junction) (C)", "Temperature (Sensor edge) (C)"),
                1_000),
            UNKNOWN_U64);
    return new Said(card, reading, driver);
  }

  private static String of(JsonNode said, String... names) {
    for (String name : names) {
      String value = said.path(name).asString("");
      if (!value.isEmpty() && !value.equals("N/A")) {
        return value.strip();
      }
    }
    return "";
  }
}
