package network.assay.agent.gpu.matrix;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import network.assay.agent.execute.Gpu;

/** Finds an engine by name. */
public final class Engines {
  /** What {@link #open} takes. */
  public static final List<String> NAMES = List.of("auto", "cuda", "cuda-bf16", "opencl", "java");

  private Engines() {}

  /**
   * Opens an engine.
   *
   * @param name of {@link #NAMES}; auto: a card through CUDA or OpenCL, else the processor through
   *     plain Java
   * @param card which one, in the driver's order, from 0
   * @throws EngineException where this machine has none such, saying what is missing
   */
  public static MatrixEngine open(String name, int card) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "java" -> new JavaEngine();
      case "opencl" -> openCl(card);
      case "cuda" -> cuda(card, Cuda.Path.INT8);
      case "cuda-bf16" -> cuda(card, Cuda.Path.BF16);
      case "auto" -> best(card);
      default -> throw new EngineException("want an engine of " + NAMES + ", got " + name);
    };
  }

  /** Cards that OpenCL knows: name and memory, without readings. */
  public static List<Gpu.Card> openClCards() {
    return OpenCl.devices().stream()
        .filter(device -> !device.isProcessor())
        .map(device -> new Gpu.Card("", device.name(), device.bytes()))
        .toList();
  }

  /** Why {@link #openClCards} is empty, for people. */
  public static String whyNoOpenClCard() {
    return SignalChaining.isOn() ? "OpenCL knows no card" : SignalChaining.ADVICE;
  }

  private static MatrixEngine best(int card) {
    if (NativeLibrary.open("libcuda.so.1").isPresent()) {
      try {
        return cuda(card, Cuda.Path.INT8);
      } catch (EngineException e) {
        // an older card, or no compiler: the same card speaks OpenCL
      }
    }
    boolean hasCard = OpenCl.devices().stream().anyMatch(device -> !device.isProcessor());
    return hasCard ? openCl(card) : new JavaEngine();
  }

  private static MatrixEngine openCl(int card) {
    if (!SignalChaining.isOn()) {
      throw new EngineException(SignalChaining.ADVICE);
    }
    List<OpenCl.Device> devices = OpenCl.devices();
    if (card < 0 || card >= devices.size()) {
      throw new EngineException(
          "want OpenCL device "
              + card
              + ", this machine has "
              + devices.size()
              + ": install the card's driver, or PoCL for the processor (Debian:"
              + " pocl-opencl-icd and ocl-icd-libopencl1)");
    }
    return new DeviceEngine(new OpenCl(devices.get(card)));
  }

  private static MatrixEngine cuda(int card, Cuda.Path path) {
    Optional<NativeLibrary> driver = NativeLibrary.open("libcuda.so.1");
    if (driver.isEmpty()) {
      throw new EngineException("no NVIDIA driver here (libcuda.so.1): install it, or use opencl");
    }
    Optional<PtxCompiler> compiler = PtxCompiler.find();
    if (compiler.isEmpty()) {
      throw new EngineException(
          "no CUDA compiler here (libnvrtc.so or nvcc): install the CUDA toolkit, or use opencl");
    }
    return new DeviceEngine(new Cuda(driver.get(), compiler.get(), card, path));
  }
}
