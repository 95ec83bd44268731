package network.assay.agent.engines.vllm;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.vllm.Generation;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The requests and events of vLLM's {@code /v1/completions}, in token ids. */
final class Completion {
  static final String ROUTE = "/v1/completions";
  private static final String ID_PREFIX = "token_id:";

  private Completion() {}

  static ObjectNode request(Generation generation, String model) {
    Sampling sampling = generation.sampling();
    Bytes32 cacheKey = generation.cacheKey();
    ObjectNode request = JsonNodeFactory.instance.objectNode().put("model", model);
    request.putPOJO("prompt", generation.prompt().tokens());
    if (!sampling.grammar().isEmpty()) {
      // xgrammar has no wildcard.
      request
          .putObject("structured_outputs")
          .put("grammar", sampling.grammar().replace(") .*\n", ") [^\\x00]*\n"));
    }
    if (!cacheKey.isZero()) {
      request.put("cache_salt", cacheKey.hex());
    }
    generation.addBias(request);
    request.putObject("stream_options").put("include_usage", true);
    return generation.addSampling(request).put("return_tokens_as_token_ids", true);
  }

  /** The tokens of one event. A busy server sends several at once. */
  static List<Generation.Token> tokens(JsonNode event) {
    JsonNode choice = event.at("/choices/0");
    JsonNode names = choice.at("/logprobs/tokens");
    List<Generation.Token> tokens = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      Map<Integer, Float> logits = new TreeMap<>();
      for (var entry : choice.at("/logprobs/top_logprobs/" + i).properties()) {
        // Tokens that the grammar forbids are listed with -9999.
        if (entry.getValue().asDouble() > -2 * Sampling.LOG_PROBABILITY_RANGE) {
          logits.put(id(entry.getKey()), (float) entry.getValue().asDouble());
        }
      }
      tokens.add(Generation.Token.of(id(names.path(i).asString()), logits));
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
