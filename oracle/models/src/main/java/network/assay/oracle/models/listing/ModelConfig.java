package network.assay.oracle.models.listing;

import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What listing reads from a checkpoint's config.json.
 *
 * @param quantization a missing node for an unquantised model
 */
public record ModelConfig(JsonNode json, JsonNode quantization) {
  private static final List<String> EXPERTS_KEYS =
      List.of(
          "num_experts_per_tok",
          "num_experts_per_token",
          "experts_per_token",
          "top_k_experts",
          "moe_top_k",
          "moe_topk",
          "moe_k");

  public ModelConfig(JsonNode json) {
    this(json, json.findPath("quantization_config"));
  }

  public String architecture() {
    return json.at("/architectures/0").asString("");
  }

  public boolean isQuantized() {
    return quantization.isObject();
  }

  /** The quantisation method, or else the type of the weights. */
  public String precision() {
    String name =
        isQuantized()
            ? quantization.path("quant_method").asString("quantized")
            : json.findPath("dtype").asString(json.findPath("torch_dtype").asString("unknown"));
    String word = name.replace("bfloat", "bf").replace("float", "fp").replaceAll("\\W", "_");
    return word.isEmpty() ? "unknown" : word.substring(0, Math.min(word.length(), 32));
  }

  /** How many experts each token uses; 0 for a dense model. */
  public int experts() {
    return EXPERTS_KEYS.stream()
        .flatMap(key -> json.findValues(key).stream())
        .mapToInt(value -> value.intValue(0))
        .max()
        .orElse(0);
  }

  /** How many layers the checkpoint has for drafting further tokens; usually 0 or 1. */
  int draftLayers() {
    return Stream.of("num_nextn_predict_layers", "mtp_num_hidden_layers", "num_mtp_modules")
        .flatMap(key -> json.findValues(key).stream())
        .mapToInt(value -> value.intValue(0))
        .max()
        .orElse(0);
  }

  /** The same model with a quarter fewer experts for each token, and at least one fewer. */
  public JsonNode withFewerExperts() {
    JsonNode copy = json.deepCopy();
    int fewer = experts() - Math.max(1, experts() / 4);
    EXPERTS_KEYS.forEach(key ->
        copy.findParents(key).stream()
            .filter(parent -> parent.path(key).isInt())
            .forEach(parent -> ((ObjectNode) parent).put(key, fewer)));
    return copy;
  }
}
