package network.assay.oracle.models.llama;

import java.util.Optional;

/**
 * Where re-runs take place.
 *
 * @param threads 0 means one, which costs the least CPU time
 */
public record RerunOptions(int threads, boolean gpu, MemoryBudget memory) {
  /** On the CPU, so that the GPUs stay free for serving. */
  public static RerunOptions cpu(int threads) {
    return new RerunOptions(threads, false, new MemoryBudget(Optional.empty()));
  }
}
