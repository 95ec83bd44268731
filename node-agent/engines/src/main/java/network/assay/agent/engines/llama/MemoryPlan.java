package network.assay.agent.engines.llama;

import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.llama.Footprint;

/** The slots and the context that fit a device. */
record MemoryPlan(int slots, int contextTokens) {
  /** The context shrinks to this size before a slot is given up. */
  private static final int USEFUL_TOKENS = 8192;

  private static final int LEAST_TOKENS = 2048;

  /** llama.cpp rounds each slot's cache up to a multiple of this. */
  private static final int STEP_TOKENS = 256;

  /**
   * The largest part of this plan that fits.
   *
   * @param fixedContext whether only the slots may shrink
   * @param share of the free memory that the engine may take, unless even the smallest plan needs
   *     more
   */
  MemoryPlan fit(Footprint footprint, long freeBytes, double share, boolean fixedContext) {
    int least = fixedContext ? contextTokens : Math.min(contextTokens, LEAST_TOKENS);
    if (footprint.bytes(least) > freeBytes) {
      throw new ModelException(
          "The model needs %s for one request of %d tokens, but %s are free. Use more GPUs or a smaller model, or set contextTokens for the other models."
              .formatted(Footprint.text(footprint.bytes(least)), least, Footprint.text(freeBytes)));
    }
    long tokens =
        ((long) (share * (double) freeBytes) - footprint.fixedBytes()) / footprint.tokenBytes();
    int fitting = Math.clamp(tokens / Math.clamp(USEFUL_TOKENS, least, contextTokens), 1, slots);
    return new MemoryPlan(
        fitting, Math.clamp(tokens / fitting / STEP_TOKENS * STEP_TOKENS, least, contextTokens));
  }
}
