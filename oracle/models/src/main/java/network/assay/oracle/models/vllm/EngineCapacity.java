package network.assay.oracle.models.vllm;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
      return new EngineCapacity(context, cacheTokensIn(http.text("/metrics")));
    } catch (ModelException _) {
      // A gateway may hide the metrics.
      return new EngineCapacity(context, Optional.empty());
    }
  }

  /** Older versions state only the blocks, which misstate the cache of a hybrid model. */
  private static Optional<Long> cacheTokensIn(String metrics) {
    return label(metrics, "kv_cache_size_tokens")
        .or(() ->
            label(metrics, "num_gpu_blocks")
                .flatMap(blocks -> label(metrics, "block_size").map(size -> blocks * size)));
  }

  private static Optional<Long> label(String metrics, String name) {
    Matcher found =
        Pattern.compile("(?m)^vllm:cache_config_info.*[{,]" + name + "=\"([1-9]\\d{0,8})\"")
            .matcher(metrics);
    return found.find() ? Optional.of(Long.parseLong(found.group(1))) : Optional.empty();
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
