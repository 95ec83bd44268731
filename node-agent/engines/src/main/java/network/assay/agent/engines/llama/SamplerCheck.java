package network.assay.agent.engines.llama;

import java.util.ArrayList;
import java.util.List;
import network.assay.oracle.audit.chat.Draws;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.chat.Vocabulary;
import network.assay.oracle.models.llama.LlamaInstallation;
import network.assay.oracle.models.llama.LlamaServer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Finds out which of the known samplers a llama-server has. */
final class SamplerCheck {
  private static final int TOKENS = 16;
  private static final int ATTEMPTS_MAX = 24;

  private SamplerCheck() {}

  /**
   * The samplers differ only after top-p has left a single candidate, so this may take several
   * answers.
   */
  static Sampler identify(LlamaServer server, Vocabulary vocabulary) {
    List<Sampler> possible = new ArrayList<>(List.of(Sampler.LLAMA_9222, Sampler.LLAMA));
    for (int attempt = 0; attempt < ATTEMPTS_MAX && possible.size() > 1; attempt++) {
      int seed = attempt;
      JsonNode result = server.post("/completion", request(vocabulary, seed));
      possible.removeIf(sampler -> !followsSeed(result, sampler, seed));
    }
    if (possible.size() != 1) {
      throw new ModelException(
          "This llama-server has an unknown sampler, so its answers would fail audits. Install llama.cpp 1.0.0 or build "
              + LlamaInstallation.BUILD
              + ".");
    }
    return possible.getFirst();
  }

  /** Asks for single letters, because the server leaves out the tokens of a split character. */
  private static ObjectNode request(Vocabulary vocabulary, int seed) {
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    ArrayNode bias = request.putArray("logit_bias");
    for (int id = 0; id < vocabulary.size(); id++) {
      byte[] piece = vocabulary.piece(id);
      if (piece.length == 1 && piece[0] >= 'a' && piece[0] <= 'z') {
        bias.addArray().add(id).add(100);
      }
    }
    request.putArray("samplers").add("top_k").add("temperature").add("top_p");
    return request
        .put("prompt", "Once upon a")
        .put("n_predict", TOKENS)
        .put("seed", seed)
        .put("top_k", Sampling.TOP_K)
        .put("temperature", 1 + seed / 8)
        .put("top_p", 0.4 + 0.25 * ((seed + 1) % 3 - 1))
        .put("n_probs", Sampling.TOP_K)
        .put("post_sampling_probs", true);
  }

  /** Replays the draws on the server's own probabilities. */
  static boolean followsSeed(JsonNode result, Sampler sampler, int seed) {
    double[] draws = Draws.first(TOKENS, seed);
    int used = 0;
    for (JsonNode row : result.path("completion_probabilities")) {
      JsonNode candidates = row.path("top_probs");
      double left = candidates.size() > 1 || sampler == Sampler.LLAMA ? draws[used++] : 0;
      int rank = -1;
      do {
        left -= candidates.path(++rank).path("prob").asDouble(1);
      } while (left > 0 && rank < candidates.size() - 1);
      if (!candidates.path(rank).path("id").equals(row.path("id"))) {
        return false;
      }
    }
    return true;
  }
}
