package network.assay.agent.engines.vllm;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.audit.chat.GumbelReplay;
import network.assay.oracle.inference.chat.Penalties;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.manifest.ModelException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** One request to vLLM's {@code /v1/completions}, in token ids. */
record Completion(int[] prompt, int maxTokens, Sampling sampling, Bytes32 cacheKey) {
  private static final String ID_PREFIX = "token_id:";

  /**
   * A generated token. The list has the most likely tokens and this one, which a tie can put last.
   */
  record Token(int id, TopLogits top) {
    double margin(GumbelReplay replay, int position) {
      return replay.margin(position, top, id, top.logits()[top.rankOf(id)]);
    }
  }

  /**
   * Names every sampling parameter, because the server takes defaults from the model's
   * generation_config.json.
   */
  ObjectNode request(String model) {
    ObjectNode request = JsonNodeFactory.instance.objectNode().put("model", model);
    Arrays.stream(prompt).forEach(request.putArray("prompt")::add);
    if (!sampling.grammar().isEmpty()) {
      // xgrammar has no wildcard.
      request
          .putObject("structured_outputs")
          .put("grammar", sampling.grammar().replace(") .*\n", ") [^\\x00]*\n"));
    }
    if (!cacheKey.isZero()) {
      request.put("cache_salt", cacheKey.hex());
    }
    Penalties penalties = sampling.penalties();
    penalties
        .bias()
        .forEach(
            (id, amount) -> request.withObjectProperty("logit_bias").put(id.toString(), amount));
    request.putObject("stream_options").put("include_usage", true);
    return request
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
        .put("logprobs", Sampling.TOP_K)
        .put("return_tokens_as_token_ids", true);
  }

  /** The tokens of one event. A busy server sends several at once. */
  static List<Token> tokens(JsonNode event) {
    JsonNode choice = event.at("/choices/0");
    JsonNode names = choice.at("/logprobs/tokens");
    List<Token> tokens = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      Map<Integer, Float> logits = new TreeMap<>();
      for (var entry : choice.at("/logprobs/top_logprobs/" + i).properties()) {
        // Tokens that the grammar forbids are listed with -9999.
        if (entry.getValue().asDouble() > -2 * Sampling.LOG_PROBABILITY_RANGE) {
          logits.put(id(entry.getKey()), (float) entry.getValue().asDouble());
        }
      }
      tokens.add(new Token(id(names.path(i).asString()), TopLogits.sorted(logits)));
      if (!logits.containsKey(tokens.getLast().id())) {
        throw new ModelException("vLLM sent a token without its log probability.");
      }
    }
    return tokens;
  }

  private static int id(String name) {
    if (!name.startsWith(ID_PREFIX)) {
      throw new ModelException(
          "The server does not return token ids. Attach vLLM itself, not a gateway that rewrites requests.");
    }
    return Integer.parseInt(name, ID_PREFIX.length(), name.length(), 10);
  }
}
