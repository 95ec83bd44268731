package network.assay.agent.gpu.matrix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An OpenCL 1.2 device: a GPU of any vendor, or a CPU through PoCL.
 *
 * <p>Functions and constants: Khronos, "The OpenCL Specification", 1.2, and cl.h. The driver must
 * be able to compile the kernels, and to allocate at least a quarter of its memory as one buffer.
 * Many drivers allow no more than that, so filling most of a GPU's memory needs CUDA or ROCm.
 */
final class OpenCl implements Accelerator {
  private static final MemorySegment NULL = MemorySegment.NULL;
  private static final int GROUP = 64;
  private static final int TILE = 64;
  private static final int TILE_GROUP = 256;
  private static final int NAMES_MAX = 16;

  // Constants from cl.h.
  private static final long DEVICE_TYPE_ALL = 0xffffffffL;
  private static final int DEVICE_TYPE = 0x1000;
  private static final int DEVICE_MEMORY = 0x101f;
  private static final int DEVICE_NAME = 0x102b;
  private static final int BUILD_LOG = 0x1183;
  private static final long TYPE_CPU = 2;
  private static final long READ_WRITE = 1;

  /**
   * An available OpenCL device.
   *
   * @param isProcessor true for the machine's CPU, false for a GPU
   */
  record Device(NativeLibrary cl, MemorySegment id, String name, long bytes, boolean isProcessor) {}

  private final Device device;
  private final NativeLibrary cl;
  private final MemorySegment context;
  private final MemorySegment queue;
  private final MemorySegment program;
  private final Map<String, MemorySegment> kernels = new ConcurrentHashMap<>();

  /**
   * Returns all devices, GPUs first. The list is empty if OpenCL is not installed or {@link
   * SignalChaining} is off. The method is synchronized because PoCL crashes the process if a second
   * thread calls it during its device setup.
   */
  static synchronized List<Device> devices() {
    if (!SignalChaining.isOn()) {
      return List.of();
    }
    Optional<NativeLibrary> library = NativeLibrary.open("libOpenCL.so.1", "libOpenCL.so");
    return library.map(OpenCl::devices).orElse(List.of());
  }

  private static List<Device> devices(NativeLibrary cl) {
    List<Device> all = new ArrayList<>();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment count = arena.allocate(JAVA_INT);
      MemorySegment platforms = arena.allocate(ADDRESS, NAMES_MAX);
      if (cl.call("clGetPlatformIDs", NAMES_MAX, platforms, count) != 0) {
        return List.of(); // OpenCL returns an error if no driver is installed
      }
      int platformCount = Math.min(count.get(JAVA_INT, 0), NAMES_MAX);
      for (int p = 0; p < platformCount; p++) {
        MemorySegment platform = platforms.getAtIndex(ADDRESS, p);
        MemorySegment ids = arena.allocate(ADDRESS, NAMES_MAX);
        int code = cl.call("clGetDeviceIDs", platform, DEVICE_TYPE_ALL, NAMES_MAX, ids, count);
        for (int d = 0; code == 0 && d < Math.min(count.get(JAVA_INT, 0), NAMES_MAX); d++) {
          all.add(described(cl, ids.getAtIndex(ADDRESS, d), arena));
        }
      }
    }
    all.sort(Comparator.comparing(Device::isProcessor));
    return List.copyOf(all);
  }

  private static Device described(NativeLibrary cl, MemorySegment id, Arena arena) {
    MemorySegment text = arena.allocate(256);
    MemorySegment number = arena.allocate(JAVA_LONG);
    check("clGetDeviceInfo", cl.call("clGetDeviceInfo", id, DEVICE_NAME, 255L, text, NULL));
    check("clGetDeviceInfo", cl.call("clGetDeviceInfo", id, DEVICE_MEMORY, 8L, number, NULL));
    long bytes = number.get(JAVA_LONG, 0);
    check("clGetDeviceInfo", cl.call("clGetDeviceInfo", id, DEVICE_TYPE, 8L, number, NULL));
    boolean isProcessor = (number.get(JAVA_LONG, 0) & TYPE_CPU) != 0;
    return new Device(cl, id, text.getString(0).strip(), bytes, isProcessor);
  }

  OpenCl(Device device) {
    this.device = device;
    this.cl = device.cl();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment code = arena.allocate(JAVA_INT);
      MemorySegment id = arena.allocateFrom(ADDRESS, device.id());
      context = cl.pointer("clCreateContext", NULL, 1, id, NULL, NULL, code);
      check("clCreateContext", code.get(JAVA_INT, 0));
      queue = cl.pointer("clCreateCommandQueue", context, device.id(), 0L, code);
      check("clCreateCommandQueue", code.get(JAVA_INT, 0));
      MemorySegment source = arena.allocateFrom(Accelerator.source("common.h", "gemm.cl"));
      MemorySegment sources = arena.allocateFrom(ADDRESS, source);
      program = cl.pointer("clCreateProgramWithSource", context, 1, sources, NULL, code);
      check("clCreateProgramWithSource", code.get(JAVA_INT, 0));
      MemorySegment options = arena.allocateFrom("-cl-std=CL1.2");
      if (cl.call("clBuildProgram", program, 1, id, options, NULL, NULL) != 0) {
        throw new EngineException(device.name() + " does not compile the kernels: " + log(arena));
      }
    }
  }

  private String log(Arena arena) {
    MemorySegment text = arena.allocate(1 << 16);
    int code =
        cl.call(
            "clGetProgramBuildInfo",
            program,
            device.id(),
            BUILD_LOG,
            text.byteSize() - 1,
            text,
            NULL);
    return code == 0 ? text.getString(0).strip() : "no log";
  }

  /** Throws unless the code means success. The error codes are those of cl.h. */
  private static void check(String function, int code) {
    if (code == 0) {
      return;
    }
    boolean memory = code == -4 || code == -5 || code == -6 || code == -61;
    throw new EngineException(
        memory
            ? "The OpenCL device is out of memory (%s returned %s). Free some, or request less."
                .formatted(function, code)
            : "OpenCL: " + function + " returned " + code);
  }

  @Override
  public String describe() {
    return device.name() + " through OpenCL";
  }

  @Override
  public boolean isCard() {
    return !device.isProcessor();
  }

  @Override
  public long memoryBytes() {
    return device.bytes();
  }

  @Override
  public Buffer allocate(long bytes) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment code = arena.allocate(JAVA_INT);
      MemorySegment memory = cl.pointer("clCreateBuffer", context, READ_WRITE, bytes, NULL, code);
      check("clCreateBuffer", code.get(JAVA_INT, 0));
      return new Buffer(memory.address(), bytes);
    }
  }

  private static MemorySegment memory(Buffer buffer) {
    return MemorySegment.ofAddress(buffer.handle());
  }

  @Override
  public void release(Buffer buffer) {
    check("clReleaseMemObject", cl.call("clReleaseMemObject", memory(buffer)));
  }

  @Override
  public void write(Buffer to, byte[] bytes) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment from = arena.allocateFrom(JAVA_BYTE, bytes);
      check(
          "clEnqueueWriteBuffer",
          cl.call(
              "clEnqueueWriteBuffer",
              queue,
              memory(to),
              1,
              0L,
              (long) bytes.length,
              from,
              0,
              NULL,
              NULL));
    }
  }

  @Override
  public void read(Buffer from, long offset, MemorySegment to) {
    check(
        "clEnqueueReadBuffer",
        cl.call(
            "clEnqueueReadBuffer",
            queue,
            memory(from),
            1,
            offset,
            to.byteSize(),
            to,
            0,
            NULL,
            NULL));
  }

  @Override
  public void run(String kernel, long items, Object... arguments) {
    launch(kernel, (items + GROUP - 1) / GROUP, GROUP, arguments);
  }

  @Override
  public void multiply(Buffer a, Buffer b, Buffer c, int rows, int n) {
    launch("gemm", (long) (rows / TILE) * (n / TILE), TILE_GROUP, a, b, c, rows, n);
  }

  private void launch(String name, long groups, long group, Object... arguments) {
    MemorySegment kernel = kernels.computeIfAbsent(name, this::kernel);
    try (Arena arena = Arena.ofConfined()) {
      for (int i = 0; i < arguments.length; i++) {
        MemorySegment value = NativeArguments.value(arena, arguments[i]);
        check("clSetKernelArg", cl.call("clSetKernelArg", kernel, i, value.byteSize(), value));
      }
      MemorySegment all = arena.allocateFrom(JAVA_LONG, groups * group);
      MemorySegment some = arena.allocateFrom(JAVA_LONG, group);
      check(
          "clEnqueueNDRangeKernel",
          cl.call("clEnqueueNDRangeKernel", queue, kernel, 1, NULL, all, some, 0, NULL, NULL));
    }
  }

  private MemorySegment kernel(String name) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment code = arena.allocate(JAVA_INT);
      MemorySegment made = cl.pointer("clCreateKernel", program, arena.allocateFrom(name), code);
      check("clCreateKernel", code.get(JAVA_INT, 0));
      return made;
    }
  }

  @Override
  public String operands() {
    return "operands_s8";
  }

  @Override
  public int operandBytes() {
    return 1;
  }

  @Override
  public void close() {
    kernels.values().forEach(kernel -> check("", cl.call("clReleaseKernel", kernel)));
    kernels.clear();
    check("clReleaseProgram", cl.call("clReleaseProgram", program));
    check("clReleaseCommandQueue", cl.call("clReleaseCommandQueue", queue));
    check("clReleaseContext", cl.call("clReleaseContext", context));
  }
}
