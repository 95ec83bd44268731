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

  /** A buffer in device memory. */
  record Buffer(long handle, long bytes) {}

  String describe();

  /** Returns true for a GPU, and false for the machine's CPU. */
  boolean isCard();

  long memoryBytes();

  /** Returns whether multiplication uses the vendor's optimized library. */
  default boolean isTuned() {
    return false;
  }

  /**
   * Allocates device memory.
   *
   * @throws EngineException if there is not enough
   */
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

  /** Computes C = A·B for {@code rows} rows of A, in the format of {@link #operands}. */
  void multiply(Buffer a, Buffer b, Buffer c, int rows, int n);

  /** Returns the name of the kernel that expands rows into this device's operand format. */
  String operands();

  /** Returns the size of one operand entry in bytes. */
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
