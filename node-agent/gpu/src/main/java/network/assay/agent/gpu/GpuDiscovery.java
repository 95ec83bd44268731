package network.assay.agent.gpu;

import java.nio.file.Path;
import java.util.List;
import network.assay.agent.execute.Gpu;
import network.assay.agent.gpu.matrix.Engines;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.TelemetrySample;

/**
 * Finds this machine's cards: NVIDIA's library, else NVIDIA's program, else AMD's, else OpenCL.
 * What a card says of itself is for people and for matching; what it can do, a challenge shows.
 */
public final class GpuDiscovery {
  private GpuDiscovery() {}

  /** The cards, or a {@link NoGpu} with every reason. Never throws for what is missing. */
  public static Gpu open() {
    DriverRoot.load(
        Path.of(System.getenv().getOrDefault("NVIDIA_DRIVER_ROOT", "/run/nvidia/driver")),
        "libnvidia-ml.so.1",
        "libcuda.so.1");
    Gpu library = Nvml.open();
    if (!(library instanceof NoGpu(String noLibrary))) {
      return library;
    }
    Gpu nvidia = VendorToolGpu.open(new NvidiaSmi(), VendorToolGpu::run);
    if (!(nvidia instanceof NoGpu(String noNvidia))) {
      return nvidia;
    }
    Gpu amd = VendorToolGpu.open(new RocmSmi(), VendorToolGpu::run);
    if (!(amd instanceof NoGpu(String noAmd))) {
      return amd;
    }
    Gpu newerAmd = AmdSmi.open(VendorToolGpu::run);
    if (!(newerAmd instanceof NoGpu(String noNewerAmd))) {
      return newerAmd;
    }
    List<Gpu.Card> cards = Engines.openClCards();
    return cards.isEmpty()
        ? new NoGpu(
            String.join("; ", noLibrary, noNvidia, noAmd, noNewerAmd, Engines.whyNoOpenClCard()))
        : new Named(cards);
  }

  /** Cards that only OpenCL knows; without identifiers and readings. */
  private record Named(List<Gpu.Card> cards) implements Gpu {
    @Override
    public List<TelemetrySample.Gpu> read() {
      return cards.stream().map(_ -> Readings.unknown(Keccak.hashUtf8(""))).toList();
    }

    @Override
    public String describe() {
      return cards.size()
          + " GPU(s) through OpenCL: "
          + String.join(", ", cards.stream().map(Card::name).toList());
    }
  }

  /**
   * What a vendor's program says of one card.
   *
   * @param driver version; empty where it does not tell
   */
  record Said(Gpu.Card card, TelemetrySample.Gpu reading, String driver) {}

  /** A vendor's program: how to ask it, and how to read it. */
  interface Vendor {
    List<String> command();

    /**
     * Reads what it printed.
     *
     * @throws IllegalArgumentException where that is something else
     */
    List<Said> read(String printed);
  }
}
