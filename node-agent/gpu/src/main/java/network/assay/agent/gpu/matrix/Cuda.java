package network.assay.agent.gpu.matrix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An NVIDIA GPU, accessed through the CUDA driver API. Tensor cores multiply int8 or bf16 values.
 *
 * <p>Functions and constants: NVIDIA, "CUDA Driver API" and cuda.h. The header's macros expand to
 * the {@code _v2} names. The current context is per thread, so every call sets it first.
 */
final class Cuda implements Accelerator {
  private static final MemorySegment NULL = MemorySegment.NULL;
  private static final int GROUP = 128;
  private static final int TILE = 128;
  private static final int TILE_GROUP = 256;

  // Constants from cuda.h.
  private static final int CAPABILITY_MAJOR = 75;
  private static final int CAPABILITY_MINOR = 76;
  private static final int OUT_OF_MEMORY = 2;

  /** The kernels' mma instructions need compute capability 8.0. */
  static final int CAPABILITY_MIN = 80;

  /** The number format in which the tensor cores multiply. Both give exact results. */
  enum Path {
    INT8("operands_s8", "gemm_s8", 1),
    BF16("operands_bf16", "gemm_bf16", 2);

    private final String operands;
    private final String gemm;
    private final int bytes;

    Path(String operands, String gemm, int bytes) {
      this.operands = operands;
      this.gemm = gemm;
      this.bytes = bytes;
    }
  }

  private final NativeLibrary cuda;
  private final Path path;
  private final int device;
  private final String name;
  private final long bytes;
  private final MemorySegment context;
  private final MemorySegment module;
  private final Map<String, MemorySegment> kernels = new ConcurrentHashMap<>();
  private Optional<CublasLt> cublas = Optional.empty();

  /**
   * Opens a GPU and compiles the kernels for it.
   *
   * @param number the GPU's index, in the driver's order
   */
  Cuda(NativeLibrary cuda, PtxCompiler compiler, int number, Path path) {
    this.cuda = cuda;
    this.path = path;
    check("cuInit", 0);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment out = arena.allocate(JAVA_LONG);
      check("cuDeviceGet", out, number);
      device = out.get(JAVA_INT, 0);
      MemorySegment text = arena.allocate(256);
      check("cuDeviceGetName", text, 255, device);
      name = text.getString(0);
      check("cuDeviceTotalMem_v2", out, device);
      bytes = out.get(JAVA_LONG, 0);
      int capability = attribute(out, CAPABILITY_MAJOR) * 10 + attribute(out, CAPABILITY_MINOR);
      if (capability < CAPABILITY_MIN) {
        throw new EngineException(
            "%s has compute capability %s, but tensor kernels need 80. Use OpenCL."
                .formatted(name, capability));
      }
      byte[] ptx = compiler.compile(Accelerator.source("common.h", "gemm.cu"), capability);
      check("cuDevicePrimaryCtxRetain", out, device);
      context = out.get(ADDRESS, 0);
      check("cuCtxSetCurrent", context);
      check("cuModuleLoadData", out, arena.allocateFrom(JAVA_BYTE, ptx));
      module = out.get(ADDRESS, 0);
    }
  }

  /** Switches multiplication to cuBLASLt. Valid only with {@link Path#INT8}. */
  void use(NativeLibrary cublasLt) {
    cublas = Optional.of(new CublasLt(cublasLt, allocate(CublasLt.WORKSPACE_BYTES)));
  }

  @Override
  public boolean isTuned() {
    return cublas.isPresent();
  }

  private int attribute(MemorySegment out, int attribute) {
    check("cuDeviceGetAttribute", out, attribute, device);
    return out.get(JAVA_INT, 0);
  }

  private void check(String function, Object... arguments) {
    int code = cuda.call(function, arguments);
    if (code == OUT_OF_MEMORY) {
      throw new EngineException(
          "the GPU is out of memory: stop other programs on it, or request less");
    }
    if (code != 0) {
      throw new EngineException("CUDA: " + function + " answered " + code + advice(code));
    }
  }

  /** Returns advice for the CUresult codes that a misconfigured machine causes. */
  private static String advice(int code) {
    return switch (code) {
      case 46 ->
          ". Another process has exclusive use of the GPU, or its compute mode is prohibited.";
      case 100 -> ". CUDA sees no GPU: check CUDA_VISIBLE_DEVICES, and whether MIG mode is on.";
      case 222 ->
          ". The CUDA toolkit is newer than the driver: update the driver, or install the toolkit version that nvidia-smi shows.";
      case 802 ->
          ". The system is not ready: start the fabric manager, or in confidential mode set the ready state (nvidia-smi conf-compute -srs 1).";
      case 803 -> ". The driver's library and kernel module differ in version: reboot.";
      default -> "";
    };
  }

  /** Like {@link #check}, but first makes the GPU's context current in this thread. */
  private void onCard(String function, Object... arguments) {
    check("cuCtxSetCurrent", context);
    check(function, arguments);
  }

  @Override
  public String describe() {
    return name
        + " through CUDA, "
        + (isTuned() ? "cuBLASLt" : path.name().toLowerCase(Locale.ROOT));
  }

  @Override
  public boolean isCard() {
    return true;
  }

  @Override
  public long memoryBytes() {
    return bytes;
  }

  @Override
  public Buffer allocate(long size) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment out = arena.allocate(JAVA_LONG);
      onCard("cuMemAlloc_v2", out, size);
      return new Buffer(out.get(JAVA_LONG, 0), size);
    }
  }

  @Override
  public void release(Buffer buffer) {
    onCard("cuMemFree_v2", buffer.handle());
  }

  @Override
  public void write(Buffer to, byte[] from) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytesThere = arena.allocateFrom(JAVA_BYTE, from);
      onCard("cuMemcpyHtoD_v2", to.handle(), bytesThere, (long) from.length);
    }
  }

  @Override
  public void read(Buffer from, long offset, MemorySegment to) {
    onCard("cuMemcpyDtoH_v2", to, from.handle() + offset, to.byteSize());
  }

  @Override
  public void run(String kernel, long items, Object... arguments) {
    launch(kernel, (items + GROUP - 1) / GROUP, GROUP, arguments);
  }

  @Override
  public void multiply(Buffer a, Buffer b, Buffer c, int rows, int n) {
    if (cublas.isPresent()) {
      check("cuCtxSetCurrent", context);
      cublas.get().multiply(a, b, c, rows, n);
      return;
    }
    long tiles = (long) ((rows + TILE - 1) / TILE) * ((n + TILE - 1) / TILE);
    launch(path.gemm, tiles, TILE_GROUP, a, b, c, rows, n);
  }

  private void launch(String kernel, long groups, int group, Object... arguments) {
    MemorySegment function = kernels.computeIfAbsent(kernel, this::function);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment values = arena.allocate(ADDRESS, arguments.length);
      for (int i = 0; i < arguments.length; i++) {
        values.setAtIndex(ADDRESS, i, NativeArguments.value(arena, arguments[i]));
      }
      int grid = Math.toIntExact(groups);
      onCard("cuLaunchKernel", function, grid, 1, 1, group, 1, 1, 0, NULL, values, NULL);
    }
  }

  private MemorySegment function(String kernel) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment out = arena.allocate(ADDRESS);
      onCard("cuModuleGetFunction", out, module, arena.allocateFrom(kernel));
      return out.get(ADDRESS, 0);
    }
  }

  @Override
  public String operands() {
    return path.operands;
  }

  @Override
  public int operandBytes() {
    return path.bytes;
  }

  @Override
  public void close() {
    cublas.ifPresent(library -> {
      release(library.workspace());
      library.close();
    });
    onCard("cuModuleUnload", module);
    check("cuDevicePrimaryCtxRelease_v2", device);
  }
}
