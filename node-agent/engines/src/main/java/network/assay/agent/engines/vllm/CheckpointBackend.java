package network.assay.agent.engines.vllm;

import java.util.ArrayList;
import java.util.List;
import network.assay.agent.engines.chat.Draft;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.audit.chat.GumbelReplay;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.checkpoint.CalibrationPrompts;
import network.assay.oracle.models.checkpoint.CheckpointCodec;
import network.assay.oracle.models.checkpoint.LongSample;
import network.assay.oracle.models.checkpoint.ReferenceLogits;
import network.assay.oracle.models.checkpoint.RenderingCodec;
import network.assay.oracle.models.vllm.Generation;
import network.assay.oracle.models.vllm.TokenEngine;

/**
 * Serves a checkpoint from a vLLM server that the provider runs. The server gets token ids, so it
 * may be any version.
 */
public final class CheckpointBackend extends VllmServer {
  private static final Bytes32 QUALIFICATION_CACHE = Keccak.hashUtf8("qualification");

  private final RenderingCodec codec;
  private volatile TokenEngine engine;

  public CheckpointBackend(Manifest manifest, RenderingCodec codec, EngineOptions options) {
    TokenEngine found = new TokenEngine(options.chat().vllm().orElseThrow(), manifest.name());
    super(manifest, options);
    this.codec = codec;
    this.engine = found;
  }

  @Override
  public EngineProfile identify() {
    engine = new TokenEngine(server, manifest.name());
    if (!isReplayed()) {
      return profile(Sampler.VLLM_GPU, engine.model());
    }
    requireSeededSpeculation();
    int[] prompt =
        codec.prompt(CalibrationPrompts.all(codec, false, TEST_TOKENS).getFirst()).tokens();
    List<Generation.Token> tokens = new ArrayList<>();
    engine.generate(test(prompt), List.of(), tokens::add);
    return profile(samplerOf(prompt, tokens), engine.model());
  }

  /** No oracle replays the sampler of a model that is sold sealed only, so it may speculate. */
  private boolean isReplayed() {
    return !manifest.modelKind().isSealedOnly();
  }

  /**
   * How far the server lies from the manifest's reference logits. Also checks that the renderer is
   * the manifest's.
   */
  @Override
  public double referenceDistance() {
    codec.requireListedRenderer();
    return ReferenceLogits.of(manifest).compare(codec, engine, Sampling.TOP_K).distance();
  }

  @Override
  public double generatedDistance(LongSample sample) {
    codec.requireListedRenderer();
    int needed = codec.prompt(sample.call()).tokens().length + LongSample.POSITIONS;
    if (needed > engine.model().contextTokens()) {
      throw new ModelException(
          "Qualification uses a long prompt. Start vLLM with a --max-model-len of at least %d."
              .formatted(needed));
    }
    return sample.distanceOf(sample.generatedBy(engine, codec, QUALIFICATION_CACHE));
  }

  @Override
  public void generate(Draft draft) {
    Generation generation =
        new Generation(
            codec.enginePrompt(draft.call()),
            draft.tokensLeft(),
            draft.sampling(),
            draft.cacheKey());
    GumbelReplay replay =
        new GumbelReplay(
            draft.sampling(), generation.prompt().tokens().length, generation.maxTokens());
    engine.generate(
        generation,
        codec.settings().endTokens(),
        new Generation.Listener() {
          @Override
          public boolean accept(Generation.Token token) {
            int id = known(codec.vocabulary(), token);
            if (isReplayed()) {
              requireReplayed(replay, draft, token);
            }
            draft.add(
                id,
                draft.size() < CheckpointCodec.LOGIT_POSITIONS
                    ? token.top().first(Sampling.TOP_K)
                    : TopLogits.NONE);
            return draft.flush();
          }

          @Override
          public void cached(int tokens) {
            draft.promptProgress(tokens);
          }
        });
  }
}
