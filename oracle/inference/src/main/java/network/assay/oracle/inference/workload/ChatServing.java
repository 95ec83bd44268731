package network.assay.oracle.inference.workload;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.RatioLimits;

/**
 * A provider's choices for one chat model.
 *
 * @param vllm serves the model instead of llama.cpp
 * @param llamaHome an installation of llama.cpp other than the machine's
 * @param gpus llama.cpp's device names or their positions, or the driver's numbers or UUIDs of the
 *     GPUs that vLLM uses; empty for all
 * @param contextTokens empty to size it to the memory
 * @param quant the type of the weights that llama.cpp serves; Q8_0 by default
 */
public record ChatServing(
    Optional<Vllm> vllm,
    Optional<Path> llamaHome,
    List<String> gpus,
    Optional<Integer> contextTokens,
    Optional<String> quant,
    InferenceTier tier) {
  public static final ChatServing DEFAULT = llama(Optional.empty(), Optional.empty());

  private static final int CONTEXT_TOKENS_MIN = 256;

  /**
   * A running vLLM server.
   *
   * @param model the name under which it serves the model, if it serves several
   * @param renderer for a checkpoint, the URL of {@code assay models render}; by default the node
   *     runs its own
   */
  public record Vllm(
      String url, Optional<Path> apiKeyFile, Optional<String> model, Optional<String> renderer) {
    /** A server without an API key that serves one model. */
    public static Vllm at(String url) {
      return new Vllm(url, Optional.empty(), Optional.empty(), Optional.empty());
    }

    public Vllm {
      if (!Stream.concat(Stream.of(url), renderer.stream())
          .allMatch(each -> each.matches("https?://[\\w.:\\[\\]-]+(/[\\w./-]*)?"))) {
        throw new IllegalArgumentException(
            "The URL of vLLM must look like http://127.0.0.1:8000, without a password or a query.");
      }
    }
  }

  public ChatServing {
    gpus = List.copyOf(gpus);
    if (vllm.isPresent() && quant.isPresent()) {
      throw new IllegalArgumentException(
          "quant applies only to llama.cpp. Choose the weights in vLLM's own command line.");
    }
    if (contextTokens.filter(tokens -> tokens < CONTEXT_TOKENS_MIN).isPresent()) {
      throw new IllegalArgumentException(
          "The context must have at least " + CONTEXT_TOKENS_MIN + " tokens.");
    }
    if (tier == InferenceTier.NONE) {
      throw new IllegalArgumentException("The tier must be full or reduced.");
    }
  }

  /** llama.cpp on all GPUs, at the full tier. */
  public static ChatServing llama(Optional<Path> home, Optional<String> quant) {
    return new ChatServing(
        Optional.empty(), home, List.of(), Optional.empty(), quant, InferenceTier.FULL);
  }

  /** vLLM at the full tier. */
  public static ChatServing on(Vllm server) {
    return new ChatServing(
        Optional.of(server),
        Optional.empty(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        InferenceTier.FULL);
  }

  public ChatServing withGpus(List<String> names) {
    return new ChatServing(vllm, llamaHome, names, contextTokens, quant, tier);
  }

  /** Only a model with reference weights or with ratio limits has tiers. */
  public InferenceTier tierOf(Manifest manifest) {
    if (manifest.hasReference()) {
      return tier;
    }
    return RatioLimits.of(manifest)
        .map(limits -> limits.hasReducedTier() ? tier : InferenceTier.FULL)
        .orElse(InferenceTier.NONE);
  }
}
