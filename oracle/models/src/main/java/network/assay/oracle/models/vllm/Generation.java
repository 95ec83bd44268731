package network.assay.oracle.models.vllm;

import java.util.Map;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.chat.Penalties;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.manifest.ModelException;
import tools.jackson.databind.node.ObjectNode;

/**
 * One answer that an engine generates from token ids.
 *
 * @param cacheKey the engine reuses only what it cached under this key, unless it is zero
 */
public record Generation(EnginePrompt prompt, int maxTokens, Sampling sampling, Bytes32 cacheKey) {
  /**
   * A generated token. The list has the most likely tokens and this one, which a tie can put last.
   */
  public record Token(int id, TopLogits top) {
    public static Token of(int id, Map<Integer, Float> logits) {
      if (!logits.containsKey(id)) {
        throw new ModelException("vLLM sent a token without its log probability.");
      }
      return new Token(id, TopLogits.sorted(logits));
    }
  }

  /** Receives an answer while it is generated. */
  public interface Listener {
    /** Returns whether the answer goes on. */
    boolean accept(Token token);

    /** How many tokens of the prompt the engine found in its cache. */
    default void cached(int tokens) {}
  }

  /**
   * Names every parameter, because the server takes defaults from the model's
   * generation_config.json.
   */
  public ObjectNode addSampling(ObjectNode parameters) {
    Penalties penalties = sampling.penalties();
    return parameters
        .put("max_tokens", maxTokens)
        .put("seed", Integer.toUnsignedLong(sampling.callSeed(0)))
        .put("temperature", sampling.temperature())
        .put("top_k", sampling.options().topK())
        .put("top_p", sampling.topP())
        .put("min_p", sampling.options().minP())
        .put("repetition_penalty", penalties.repetition())
        .put("frequency_penalty", penalties.frequency())
        .put("presence_penalty", penalties.presence())
        .put("watermarking", false)
        .put("logprobs", Sampling.TOP_K);
  }

  public void addBias(ObjectNode parameters) {
    sampling
        .penalties()
        .bias()
        .forEach(
            (id, amount) -> parameters.withObjectProperty("logit_bias").put(id.toString(), amount));
  }
}
