package network.assay.agent.gpu;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import network.assay.agent.execute.Gpu;
import network.assay.agent.gpu.GpuDiscovery.Said;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.TelemetrySample;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * AMD's {@code amd-smi}, which replaces {@code rocm-smi}. It writes MB for MiB.
 *
 * @param descriptions from {@code amd-smi static}, in the order of the cards
 */
record AmdSmi(JsonNode descriptions) implements GpuDiscovery.Vendor {
  static Gpu open(VendorToolGpu.Run run) {
    try {
      return VendorToolGpu.open(
          new AmdSmi(cards(run.of(List.of("amd-smi", "static", "--json")))), run);
    } catch (IOException | IllegalArgumentException _) {
      return new NoGpu("amd-smi is not on this machine, or failed");
    }
  }

  @Override
  public List<String> command() {
    return List.of(
        "amd-smi", "metric", "--usage", "--power", "--temperature", "--mem-usage", "--json");
  }

  private static JsonNode cards(String printed) {
    try {
      JsonNode all = JsonMapper.shared().readTree(printed);
      return all.isArray() ? all : all.path("gpu_data");
    } catch (JacksonException e) {
      throw new IllegalArgumentException("The output is not JSON.", e);
    }
  }

  @Override
  public List<Said> read(String printed) {
    return cards(printed).valueStream().limit(TelemetrySample.GPUS_MAX).map(this::card).toList();
  }

  private Said card(JsonNode metrics) {
    int index = metrics.path("gpu").asInt(0);
    JsonNode description = descriptions.path(index);
    String serial = value(description, "/asic/asic_serial").toLowerCase(Locale.ROOT);
    var card =
        new Gpu.Card(
            "AMD-" + (serial.startsWith("0x") ? serial.substring(2) : "card" + index),
            value(description, "/asic/market_name"),
            Readings.u64(value(metrics, "/mem_usage/total_vram/value"), 1 << 20));
    var reading =
        new TelemetrySample.Gpu(
            Keccak.hashUtf8(card.uuid()),
            Readings.u32(value(metrics, "/usage/gfx_activity/value"), 10),
            Readings.u32(value(metrics, "/power/socket_power/value"), 1_000),
            Readings.u64(value(metrics, "/mem_usage/used_vram/value"), 1 << 10),
            Readings.u32(
                value(metrics, "/temperature/hotspot/value", "/temperature/edge/value"), 1_000),
            TelemetrySample.UNKNOWN_U64);
    return new Said(card, reading, value(description, "/driver/version"));
  }

  private static String value(JsonNode node, String... pointers) {
    return Stream.of(pointers)
        .map(pointer -> node.at(pointer).asString("N/A"))
        .filter(text -> !text.isEmpty() && !text.equals("N/A"))
        .findFirst()
        .orElse("");
  }
}
