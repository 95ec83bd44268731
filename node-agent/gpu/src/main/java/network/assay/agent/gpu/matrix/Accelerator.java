package network.assay.agent.gpu.matrix;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;

/**
 * A GPU or other compute device with its own memory. Hides the differences between OpenCL and CUDA.
 * Calls run in order, and every method throws {@link EngineException} on a driver error.
 */
interface Accelerator extends AutoCloseable {

  record Buffer(long handle, long bytes) {}

  String describe();

  /** Returns true for a GPU, and false for the machine's CPU. */
  boolean isCard();

  long memoryBytes();

  /** Returns whether multiplication uses the vendor's optimized library. */
  default boolean isTuned() {
    return false;
  }

  /** Allocates device memory, or throws {@link EngineException} if too little is free. */
  Buffer allocate(long bytes);

  void release(Buffer buffer);

  void write(Buffer to, byte[] bytes);

  /** Waits for running kernels, then fills {@code to}, which must be native memory. */
  void read(Buffer from, long offset, MemorySegment to);

  /**
   * Starts a kernel from common.h or from the device's own source file.
   *
   * @param items the number of threads that have work
   * @param arguments {@link Buffer}, {@link Integer} for u32, {@link Long} for u64
   */
  void run(String kernel, long items, Object... arguments);

  /**
   * Computes {@code rows} rows of the matrix product C = A·B. A and B must be in the format that
   * the kernel named by {@link #operands} writes.
   */
  void multiply(Buffer a, Buffer b, Buffer c, int rows, int n);

  /** Returns the name of the kernel that generates matrix rows in this device's input format. */
  String operands();

  /** Returns the size in bytes of one entry of an input matrix. */
  int operandBytes();

  @Override
  void close();

  /** Loads and concatenates kernel sources from this package's resources. */
  static String source(String... names) {
    StringBuilder text = new StringBuilder();
    for (String name : names) {
      try (InputStream in = Accelerator.class.getResourceAsStream(name)) {
        if (in == null) {
          throw new IllegalStateException("this build lacks " + name);
        }
        text.append(new String(in.readAllBytes(), StandardCharsets.UTF_8));
      } catch (IOException e) {
        throw new IllegalStateException("this build's " + name + " cannot be read", e);
      }
    }
    return text.toString();
  }
}
