package network.assay.oracle.models.embeddings;

import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtProvider;
import ai.onnxruntime.OrtSession;
import ai.onnxruntime.providers.OrtCUDAProviderOptions;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;

/** ONNX Runtime's CUDA provider, which only its GPU build contains. */
public final class Cuda {
  private static final int NAME_BYTES = 128;

  private Cuda() {}

  public static boolean isInstalled() {
    return OrtEnvironment.getAvailableProviders().contains(OrtProvider.CUDA);
  }

  /** Selects the first visible GPU. */
  static void enable(OrtSession.SessionOptions options) throws OrtException {
    try (OrtCUDAProviderOptions cuda = new OrtCUDAProviderOptions(0)) {
      // The default, TF32, multiplies with the mantissa of fp16, which audits reject.
      cuda.add("use_tf32", "0");
      options.addCUDA(cuda);
    }
  }

  /** The driver's name of the GPU that {@link #enable} selects, once a session runs on it. */
  @SuppressWarnings("restricted")
  static String deviceName() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment function =
          SymbolLookup.libraryLookup("libcuda.so.1", arena).findOrThrow("cuDeviceGetName");
      FunctionDescriptor signature =
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT,
              ValueLayout.ADDRESS,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT);
      MemorySegment name = arena.allocate(NAME_BYTES);
      int status =
          (int)
              Linker.nativeLinker()
                  .downcallHandle(function, signature)
                  .invokeExact(name, NAME_BYTES - 1, 0);
      return status == 0 ? name.getString(0) : "CUDA GPU";
    } catch (Throwable noName) {
      return "CUDA GPU";
    }
  }
}
