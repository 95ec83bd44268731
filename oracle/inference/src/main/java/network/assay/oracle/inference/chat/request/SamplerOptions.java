package network.assay.oracle.inference.chat.request;

import java.util.Collections;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import network.assay.oracle.inference.workload.Fields;

/**
 * What a request asks of the sampler, besides temperature, top-p and seed.
 *
 * @param bias added to the logits of these token ids
 * @param logprobs how many alternatives to report for each token; empty to report no probabilities
 */
public record SamplerOptions(
    int topK,
    float minP,
    float frequencyPenalty,
    float presencePenalty,
    float repetitionPenalty,
    Map<Integer, Float> bias,
    OptionalInt logprobs) {
  public static final int TOP_K_MAX = 20;
  public static final SamplerOptions DEFAULT =
      new SamplerOptions(TOP_K_MAX, 0, 0, 0, 1, Map.of(), OptionalInt.empty());
  private static final int BIASED_TOKENS_MAX = 1024;

  static SamplerOptions parse(Fields request) {
    // vLLM's -1 and llama.cpp's 0 both mean no limit.
    long topK =
        request.get("top_k").isAbsent() ? 0 : request.get("top_k").integer(-1, Long.MAX_VALUE);
    int alternatives =
        request.get("top_logprobs").isAbsent()
            ? 0
            : (int) request.get("top_logprobs").integer(0, TOP_K_MAX);
    return new SamplerOptions(
        topK <= 0 ? TOP_K_MAX : (int) Math.min(topK, TOP_K_MAX),
        (float) request.get("min_p").number(0, 1, 0),
        (float) request.get("frequency_penalty").number(-2, 2, 0),
        (float) request.get("presence_penalty").number(-2, 2, 0),
        (float) request.get("repetition_penalty").number(0.5, 2, 1),
        bias(request.get("logit_bias")),
        request.get("logprobs").flag(alternatives > 0)
            ? OptionalInt.of(alternatives)
            : OptionalInt.empty());
  }

  private static Map<Integer, Float> bias(Fields field) {
    if (!field.isAbsent()
        && (!field.node().isObject()
            || field.node().size() > BIASED_TOKENS_MAX
            || !field.node().propertyNames().stream()
                .allMatch(id -> id.matches("0|[1-9]\\d{0,8}")))) {
      throw field.refuse("must map at most " + BIASED_TOKENS_MAX + " token ids to numbers");
    }
    Map<Integer, Float> bias = new TreeMap<>();
    field
        .node()
        .propertyNames()
        .forEach(id -> bias.put(Integer.valueOf(id), (float) field.get(id).number(-100, 100, 0)));
    return Collections.unmodifiableMap(bias);
  }

  /** Greedy decoding has no use for top-k and min-p. */
  public SamplerOptions withoutCuts() {
    return new SamplerOptions(
        TOP_K_MAX, 0, frequencyPenalty, presencePenalty, repetitionPenalty, bias, logprobs);
  }
}
