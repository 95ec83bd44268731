package network.assay.oracle.inference.workload;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** How an engine turns a seed into tokens. Oracles replay it. */
public enum Sampler {
  /** MT19937, with no draw if one candidate is left. The only sampler of release 0.2.0. */
  LLAMA_9222(1),
  /** MT19937, with a draw for every token. */
  LLAMA(2),
  /** Gumbel noise from MurmurHash3, in vLLM's model runner V2. */
  VLLM_GPU(3),
  /** Gumbel noise from SplitMix64, in vLLM's model runner V1 on a CPU. */
  VLLM_CPU(4);

  private final int code;

  Sampler(int code) {
    this.code = code;
  }

  /** The first byte of a transcript. */
  public int code() {
    return code;
  }

  public static Optional<Sampler> ofCode(int code) {
    return Arrays.stream(values()).filter(sampler -> sampler.code == code).findFirst();
  }

  public boolean isVllm() {
    return this == VLLM_GPU || this == VLLM_CPU;
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
