package network.assay.agent.gpu.matrix;

import java.util.Optional;

/** Compiles CUDA C to PTX, which the driver then compiles for its GPU. */
interface PtxCompiler {

  /**
   * Compiles the source for one GPU architecture.
   *
   * @param capability the compute capability, as major · 10 + minor
   * @return the PTX as NUL-terminated text, which the driver expects
   * @throws EngineException with the compiler's output, if compilation fails
   */
  byte[] compile(String source, int capability);

  /** Returns NVRTC if installed, otherwise nvcc. Both are part of the CUDA toolkit. */
  static Optional<PtxCompiler> find() {
    return Nvrtc.open().or(Nvcc::find);
  }
}
