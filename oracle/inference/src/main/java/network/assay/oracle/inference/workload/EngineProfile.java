package network.assay.oracle.inference.workload;

import network.assay.contracts.protocol.inference.InferenceTier;

/**
 * What a chat engine offers on this device.
 *
 * @param contextTokens at most the manifest's
 */
public record EngineProfile(Sampler sampler, InferenceTier tier, int slots, int contextTokens) {
  /** The same engine with a context of at most this many tokens. */
  public EngineProfile within(int tokens) {
    return new EngineProfile(sampler, tier, slots, Math.min(contextTokens, tokens));
  }

  /**
   * The part of a request's largest usage that fits this engine's context.
   *
   * @throws RequestRefused if the prompt leaves no room
   */
  public Usage fit(Usage most) {
    long room = contextTokens - most.inputTokens();
    if (room <= 0) {
      throw RequestRefused.tooLong(contextTokens, most.inputTokens() + " tokens");
    }
    return new Usage(most.inputTokens(), Math.min(room, most.outputTokens()));
  }
}
