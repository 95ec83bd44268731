package network.assay.agent.gpu.matrix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * NVIDIA's run-time compiler from CUDA C to PTX, which the driver then compiles for the GPU. It is
 * installed with the CUDA toolkit or a machine-learning framework, but not with the driver.
 *
 * <p>Source: NVIDIA, "NVRTC", functions and nvrtcResult.
 */
final class Nvrtc implements PtxCompiler {
  private final NativeLibrary nvrtc;

  private Nvrtc(NativeLibrary nvrtc) {
    this.nvrtc = nvrtc;
  }

  /** Loads NVRTC from the library path, or else from the toolkit's default directory. */
  static Optional<PtxCompiler> open() {
    return NativeLibrary.open(
            "libnvrtc.so.13",
            "libnvrtc.so.12",
            "libnvrtc.so.11.2",
            "libnvrtc.so",
            "/usr/local/cuda/lib64/libnvrtc.so")
        .map(Nvrtc::new);
  }

  @Override
  public byte[] compile(String source, int capability) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment made = arena.allocate(ADDRESS);
      MemorySegment nothing = MemorySegment.NULL;
      MemorySegment text = arena.allocateFrom(source);
      MemorySegment name = arena.allocateFrom("assay.cu");
      check("nvrtcCreateProgram", made, text, name, 0, nothing, nothing);
      MemorySegment program = made.get(ADDRESS, 0);
      try {
        MemorySegment option = arena.allocateFrom("--gpu-architecture=compute_" + capability);
        MemorySegment options = arena.allocateFrom(ADDRESS, option);
        if (nvrtc.call("nvrtcCompileProgram", program, 1, options) != 0) {
          throw new EngineException(
              "NVRTC does not compile the kernels for capability "
                  + capability
                  + ": "
                  + log(arena, program));
        }
        return bytes(arena, program, "nvrtcGetPTXSize", "nvrtcGetPTX");
      } finally {
        int ignored = nvrtc.call("nvrtcDestroyProgram", made);
      }
    }
  }

  private String log(Arena arena, MemorySegment program) {
    byte[] log = bytes(arena, program, "nvrtcGetProgramLogSize", "nvrtcGetProgramLog");
    return new String(log, StandardCharsets.UTF_8).strip();
  }

  private byte[] bytes(Arena arena, MemorySegment program, String size, String get) {
    MemorySegment bytes = arena.allocate(JAVA_LONG);
    check(size, program, bytes);
    MemorySegment text = arena.allocate(bytes.get(JAVA_LONG, 0));
    check(get, program, text);
    return text.toArray(JAVA_BYTE);
  }

  private void check(String function, Object... arguments) {
    int code = nvrtc.call(function, arguments);
    if (code != 0) {
      throw new EngineException("NVRTC: " + function + " answered " + code);
    }
  }
}
