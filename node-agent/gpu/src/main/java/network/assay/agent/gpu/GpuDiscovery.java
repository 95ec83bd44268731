package network.assay.agent.gpu;

import java.nio.file.Path;
import java.util.List;
import network.assay.agent.execute.Gpu;
import network.assay.agent.gpu.matrix.Engines;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.TelemetrySample;

/**
 * Finds this machine's GPUs by trying NVML, nvidia-smi, AMD's tools and OpenCL, in that order. The
 * data is used for display and order matching. Only a GPU challenge verifies performance.
 */
public final class GpuDiscovery {
  private GpuDiscovery() {}

  /** Returns the GPUs or, if none is found, a {@link NoGpu} that lists why each method failed. */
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

  /** GPUs that only OpenCL lists, without identifiers or readings. */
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
   * One GPU as a vendor's tool reports it.
   *
   * @param driver the driver's version; empty if unknown
   */
  record Said(Gpu.Card card, TelemetrySample.Gpu reading, String driver) {}

  /** A vendor's tool: its command line, and the parser for its output. */
  interface Vendor {
    List<String> command();

    /** Parses the tool's output, or throws IllegalArgumentException if it is malformed. */
    List<Said> read(String printed);
  }
}
