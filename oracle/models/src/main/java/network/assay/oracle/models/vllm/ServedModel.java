package network.assay.oracle.models.vllm;

import java.util.List;
import java.util.Optional;
import network.assay.oracle.inference.manifest.ModelException;
import tools.jackson.databind.JsonNode;

/**
 * The model that a server runs.
 *
 * @param isReference whether the server is Assay's reference server, and not vLLM
 * @param hasBranches whether it evaluates the common start of two texts once
 */
public record ServedModel(
    String name, int contextTokens, boolean isReference, boolean hasBranches) {
  private static final String REFERENCE_OWNER = "assay-reference";

  /** Finds the configured name, the server's only model, or the listed name. */
  public static ServedModel find(VllmHttp http, Optional<String> configured, String listedName) {
    List<JsonNode> models = http.get("/v1/models").path("data").valueStream().toList();
    List<String> names = models.stream().map(model -> model.path("id").asString("")).toList();
    String wanted = configured.orElse(names.size() == 1 ? names.getFirst() : listedName);
    if (!names.contains(wanted)) {
      throw new ModelException(
          "vLLM does not serve " + wanted + ". Set vllm.model to one of " + names + ".");
    }
    JsonNode found = models.get(names.indexOf(wanted));
    return new ServedModel(
        wanted,
        found.path("max_model_len").asInt(Integer.MAX_VALUE),
        found.path("owned_by").asString("").equals(REFERENCE_OWNER),
        found.path("has_branches").asBoolean(false));
  }
}
