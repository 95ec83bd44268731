package network.assay.agent.engines.llama;

import java.util.Arrays;
import java.util.List;
import network.assay.agent.engines.chat.Draft;
import network.assay.oracle.inference.chat.Penalties;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.models.chat.Vocabulary;
import network.assay.oracle.models.llama.LlamaServer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Generates one answer with llama-server. */
final class Generation {
  /** What all answers of an engine share. */
  record Backend(LlamaServer server, Vocabulary vocabulary, OmittedTokens omitted) {}

  /** Build 9222's default parser fails a whole request if the text is not valid UTF-8. */
  static final String PARSE_NOTHING =
      "{\"parsers\":[{\"type\":\"epsilon\"}],\"rules\":{},\"root\":0}";

  private final Backend backend;
  private final CallSlot slot;
  private final Draft draft;
  private final Sampling sampling;

  /** The number of leading tokens among which some were guessed. */
  private int uncertainTokens;

  Generation(Backend backend, CallSlot slot, Draft draft) {
    this.backend = backend;
    this.slot = slot;
    this.draft = draft;
    this.sampling = draft.sampling();
  }

  void run() {
    boolean goesOn = true;
    while (goesOn && draft.size() < sampling.openingTokens()) {
      generateOne();
      goesOn = draft.flush();
    }
    if (goesOn) {
      ObjectNode request =
          request(draft.tokensLeft()).put("stream", true).put("return_progress", true);
      backend.server().stream(
          request, event -> isProgress(event) || (accept(event) && draft.flush()));
    }
    if (draft.size() == 0) {
      // The limit fell inside the first character, so the stream omitted every token.
      generateOne();
    }
    if (uncertainTokens > 0) {
      draft.correct(slot.tokens(), uncertainTokens);
    }
  }

  private boolean isProgress(JsonNode event) {
    event
        .optional("prompt_progress")
        .ifPresent(progress -> draft.promptProgress(progress.path("cache").asInt(0)));
    return event.has("prompt_progress");
  }

  private void generateOne() {
    JsonNode result = backend.server().post("/completion", request(1).put("return_tokens", true));
    draft.promptProgress(result.at("/timings/cache_n").asInt(0));
    add(result.requiredAt("/tokens/0").asInt(), result.at("/completion_probabilities/0"));
  }

  /** Names every sampler, because llama-server's defaults would change the result. */
  private ObjectNode request(int maxTokens) {
    Sampling.Logits wanted = sampling.logitsAt(draft.size());
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    ArrayNode ids = request.putArray("prompt");
    Arrays.stream(draft.context()).forEach(ids::add);
    request
        .putArray("samplers")
        .add("penalties")
        .add("top_k")
        .add("temperature")
        .add("min_p")
        .add("top_p");
    Penalties penalties = sampling.penalties();
    penalties
        .bias()
        .forEach(
            (id, amount) -> request.withArrayProperty("logit_bias").addArray().add(id).add(amount));
    if (!sampling.grammar().isEmpty()) {
      request.put("grammar", sampling.grammar());
    }
    return slot.tag(request)
        .put("n_predict", maxTokens)
        .put("chat_parser", PARSE_NOTHING)
        .put("repeat_last_n", Penalties.WINDOW)
        .put("repeat_penalty", penalties.repetition())
        .put("frequency_penalty", penalties.frequency())
        .put("presence_penalty", penalties.presence())
        .put("min_p", sampling.options().minP())
        .put("top_k", sampling.options().topK())
        .put("temperature", sampling.temperature())
        .put("top_p", sampling.topP())
        .put("mirostat", 0)
        .put("seed", Integer.toUnsignedLong(sampling.callSeed(draft.size())))
        // Only events with probabilities carry raw bytes.
        .put("n_probs", wanted == Sampling.Logits.NONE ? 1 : Sampling.TOP_K)
        .put("post_sampling_probs", wanted != Sampling.Logits.RAW);
  }

  /** Adds the tokens of an event; false if they cannot be recovered, which ends the answer. */
  private boolean accept(JsonNode event) {
    JsonNode probabilities = event.at("/completion_probabilities/0");
    if (probabilities.isMissingNode()) {
      return true;
    }
    int token = probabilities.path("id").asInt();
    int omitted =
        sampling.openingTokens() + event.path("tokens_predicted").asInt() - draft.size() - 1;
    if (omitted > 0) {
      byte[] bytes = new byte[probabilities.path("bytes").size()];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = (byte) probabilities.path("bytes").path(i).asInt();
      }
      int length = bytes.length - backend.vocabulary().piece(token).length;
      List<List<Integer>> candidates = backend.omitted().candidates(bytes, length, omitted);
      if (candidates.isEmpty()) {
        return false;
      }
      candidates.getFirst().forEach(id -> add(id, JsonNodeFactory.instance.missingNode()));
      uncertainTokens = candidates.size() > 1 ? draft.size() : uncertainTokens;
    }
    add(token, probabilities);
    return true;
  }

  private void add(int token, JsonNode probabilities) {
    slot.promptRead();
    draft.add(
        token,
        switch (sampling.logitsAt(draft.size())) {
          case NONE -> TopLogits.NONE;
          case RAW, AFTER_GRAMMAR -> top(probabilities.path("top_logprobs"), 1);
          case AFTER_SAMPLER -> top(probabilities.path("top_probs"), sampling.temperature());
        });
  }

  private static TopLogits top(JsonNode entries, double temperature) {
    TopLogits top = new TopLogits(new int[entries.size()], new float[entries.size()]);
    int size = 0;
    for (JsonNode entry : entries) {
      double logProbability =
          entry.has("prob")
              ? Math.log(entry.path("prob").asDouble())
              : entry.path("logprob").asDouble();
      if (logProbability > -Sampling.LOG_PROBABILITY_RANGE - Math.log(Sampling.TOP_K)) {
        top.ids()[size] = entry.path("id").asInt();
        top.logits()[size++] = (float) (temperature * logProbability);
      }
    }
    return top.first(size);
  }
}
