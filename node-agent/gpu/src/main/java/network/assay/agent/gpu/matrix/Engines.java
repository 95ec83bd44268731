package network.assay.agent.gpu.matrix;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import network.assay.agent.execute.Gpu;
import network.assay.contracts.protocol.Bytes32;

/** Opens a matrix engine by name. */
public final class Engines {
  public static final List<String> NAMES =
      List.of("auto", "cublas", "onnx", "cuda", "cuda-bf16", "opencl", "java");

  private static final System.Logger LOG = System.getLogger(Engines.class.getName());
  private static final String CUDA_DRIVER = "libcuda.so.1";
  private static final int SELF_TEST_SIZE = 128;

  private Engines() {}

  /**
   * Opens an engine.
   *
   * @param name one of {@link #NAMES}; auto picks a GPU if there is one, otherwise the CPU, and
   *     prefers the optimized libraries (cublas, onnx) to our own kernels
   * @param card the GPU's index in the driver's order, from 0
   * @throws EngineException if the engine is unavailable; the message names what is missing
   */
  public static MatrixEngine open(String name, int card) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "java" -> new JavaEngine();
      case "onnx" -> new OnnxEngine();
      case "cublas" -> cublas(card);
      case "opencl" -> openCl(card);
      case "cuda" -> new DeviceEngine(cuda(card, Cuda.Path.INT8));
      case "cuda-bf16" -> new DeviceEngine(cuda(card, Cuda.Path.BF16));
      case "auto" -> best(card);
      default ->
          throw new EngineException(
              "The engine must be one of " + NAMES + ", but is " + name + ".");
    };
  }

  /** Returns the name and memory size of each GPU that OpenCL reports. */
  public static List<Gpu.Card> openClCards() {
    return OpenCl.devices().stream()
        .filter(device -> !device.isProcessor())
        .map(device -> new Gpu.Card("", device.name(), device.bytes()))
        .toList();
  }

  /** Returns a message that explains why {@link #openClCards} is empty. */
  public static String whyNoOpenClCard() {
    return SignalChaining.isOn() ? "OpenCL reports no GPU" : SignalChaining.ADVICE;
  }

  private static MatrixEngine best(int card) {
    return best(
        name -> open(name, card),
        NativeLibrary.open(CUDA_DRIVER).isPresent(),
        () -> !openClCards().isEmpty(),
        warning -> LOG.log(System.Logger.Level.WARNING, warning));
  }

  /**
   * Returns the fastest engine that can be opened. Warns if NVIDIA's driver is installed but a CUDA
   * engine fails, because a slower engine may qualify only for a lower GPU class.
   */
  static MatrixEngine best(
      Function<String, MatrixEngine> open,
      boolean hasDriver,
      BooleanSupplier hasOpenClCard,
      Consumer<String> warn) {
    for (String name : hasDriver ? List.of("cublas", "cuda") : List.<String>of()) {
      try {
        return open.apply(name);
      } catch (EngineException e) {
        warn.accept("GPU engine " + name + " failed, so a slower one is used: " + e.getMessage());
      }
    }
    if (hasOpenClCard.getAsBoolean()) {
      return open.apply("opencl");
    }
    try {
      return open.apply("onnx");
    } catch (EngineException _) {
      return open.apply("java");
    }
  }

  private static MatrixEngine openCl(int card) {
    if (!SignalChaining.isOn()) {
      throw new EngineException(SignalChaining.ADVICE);
    }
    List<OpenCl.Device> devices = OpenCl.devices();
    if (card < 0 || card >= devices.size()) {
      throw new EngineException(
          ("There is no OpenCL device %s; this machine has %s. Install the GPU's driver, or"
                  + " PoCL for the CPU (Debian: pocl-opencl-icd and ocl-icd-libopencl1).")
              .formatted(card, devices.size()));
    }
    return new DeviceEngine(new OpenCl(devices.get(card)));
  }

  private static MatrixEngine cublas(int card) {
    NativeLibrary library =
        CublasLt.find()
            .orElseThrow(() ->
                new EngineException("libcublasLt.so was not found. Install the CUDA toolkit."));
    return withCublas(cuda(card, Cuda.Path.INT8), library);
  }

  /**
   * Creates an engine that uses cuBLASLt. Compares one small round with the Java engine first,
   * because the oracles would judge a wrong product as fraud.
   */
  static MatrixEngine withCublas(Cuda card, NativeLibrary library) {
    MatrixEngine engine = new DeviceEngine(card);
    try (MatrixEngine reference = new JavaEngine()) {
      card.use(library);
      if (!engine
          .round(Bytes32.ZERO, SELF_TEST_SIZE)
          .equals(reference.round(Bytes32.ZERO, SELF_TEST_SIZE))) {
        throw new EngineException("cuBLASLt computed a wrong product in its self-test.");
      }
      engine.rest();
      return engine;
    } catch (EngineException e) {
      engine.close();
      throw e;
    }
  }

  private static Cuda cuda(int card, Cuda.Path path) {
    Optional<NativeLibrary> driver = NativeLibrary.open(CUDA_DRIVER);
    if (driver.isEmpty()) {
      throw new EngineException(
          "The NVIDIA driver (libcuda.so.1) was not found. Install it, or use opencl.");
    }
    Optional<PtxCompiler> compiler = PtxCompiler.find();
    if (compiler.isEmpty()) {
      throw new EngineException(
          "No CUDA compiler (libnvrtc.so or nvcc) was found. Install the CUDA"
              + " toolkit, or use opencl.");
    }
    return new Cuda(driver.get(), compiler.get(), card, path);
  }
}
