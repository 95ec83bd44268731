package network.assay.agent.gpu;

import static network.assay.contracts.protocol.TelemetrySample.UNKNOWN_U32;
import static network.assay.contracts.protocol.TelemetrySample.UNKNOWN_U64;

import java.util.List;
import network.assay.agent.execute.Gpu;
import network.assay.agent.gpu.GpuDiscovery.Said;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.TelemetrySample;

/** Parses {@code nvidia-smi --query-gpu}, one line per GPU. Its man page defines the fields. */
final class NvidiaSmi implements GpuDiscovery.Vendor {
  private static final String FIELDS =
      "uuid,name,memory.total,compute_cap,driver_version,utilization.gpu,power.draw,memory.used,"
          + "temperature.gpu";
  private static final long MIB = 1L << 20;

  @Override
  public List<String> command() {
    return List.of("nvidia-smi", "--query-gpu=" + FIELDS, "--format=csv,noheader,nounits");
  }

  @Override
  public List<Said> read(String printed) {
    return printed
        .lines()
        .filter(line -> !line.isBlank())
        .limit(TelemetrySample.GPUS_MAX)
        .map(NvidiaSmi::card)
        .toList();
  }

  private static Said card(String line) {
    List<String> said = List.of(line.split(", ", -1));
    if (said.size() != 9 || !said.getFirst().startsWith("GPU-")) {
      throw new IllegalArgumentException(
          "The output does not have nine fields that start with a GPU's UUID.");
    }
    long capability = Readings.u32(said.get(3), 10);
    Gpu.Card card =
        new Gpu.Card(
            said.getFirst(),
            said.get(1).strip(),
            Readings.u64(said.get(2), MIB),
            capability == UNKNOWN_U32 ? 0 : (int) Math.min(capability, 999));
    TelemetrySample.Gpu reading =
        new TelemetrySample.Gpu(
            Keccak.hashUtf8(card.uuid()),
            Readings.u32(said.get(5), 10),
            Readings.u32(said.get(6), 1_000),
            Readings.kib(Readings.u64(said.get(7), MIB)),
            Readings.u32(said.get(8), 1_000),
            UNKNOWN_U64);
    return new Said(card, reading, said.get(4).strip());
  }
}
