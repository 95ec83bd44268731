package network.assay.oracle.models.vllm;

import java.util.Locale;
import java.util.Optional;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.ChatServing;

/**
 * What a running vLLM server has fitted into its GPUs.
 *
 * @param cacheTokens the size of its KV cache, if its metrics state it
 */
public record EngineCapacity(int contextTokens, Optional<Long> cacheTokens) {
  /** vLLM does not report its {@code --max-num-seqs}, so the printed commands set it to this. */
  public static final int SLOTS_MAX = 64;

  private static final int SLOTS_MIN = 4;

  /**
   * Requests share the cache, and vLLM queues what does not fit. So a slot needs no whole context.
   */
  private static final int SLOT_TOKENS = 4_096;

  public static EngineCapacity read(ChatServing.Vllm server, String listedName) {
    VllmHttp http = new VllmHttp(server);
    int context = ServedModel.find(http, server.model(), listedName).contextTokens();
    try {
      Optional<Long> tokens =
          http.cacheSetting("kv_cache_size_tokens")
              .filter(value -> value.matches("[1-9]\\d{0,8}"))
              .map(Long::valueOf);
      return new EngineCapacity(context, tokens);
    } catch (ModelException _) {
      // The slots have a default.
      return new EngineCapacity(context, Optional.empty());
    }
  }

  public int slots() {
    return cacheTokens
        .map(tokens -> Math.clamp(tokens / SLOT_TOKENS, SLOTS_MIN, SLOTS_MAX))
        .orElse(SLOTS_MAX);
  }

  public String slotsReason() {
    return cacheTokens
        .map(tokens -> String.format(Locale.ROOT, "vLLM's KV cache holds %,d tokens.", tokens))
        .orElse("vLLM's /metrics do not state its KV cache, so the slots are a default.");
  }
}
