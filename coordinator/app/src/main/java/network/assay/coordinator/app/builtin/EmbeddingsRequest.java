package network.assay.coordinator.app.builtin;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.media.Schema.RequiredMode;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.work.Passages;
import network.assay.coordinator.app.json.Decimal;
import network.assay.coordinator.app.pay.Work;
import network.assay.coordinator.app.problem.RefusedException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** The body of {@code POST /v1/embeddings}. */
@Schema(name = "EmbeddingsAsk", description = "For a built-in model")
public record EmbeddingsRequest(
    @Schema(description = "Name or registered hash") String model,
    @Schema(
            anyOf = {String.class, String[].class},
            requiredMode = RequiredMode.REQUIRED)
        @Nullable JsonNode input,
    @Schema(allowableValues = {"float", "base64"}) @JsonProperty("encoding_format")
        @Nullable String encodingFormat,
    @Nullable Decimal dimensions,
    @Schema(implementation = String.class) @Nullable Object user) {

  public Work toWork() {
    Bytes32 _ = Work.model(model); // An unknown model is the first thing to report.
    Work work = Work.embeddings(model, texts(input == null ? MissingNode.getInstance() : input));
    if (Decimal.orElse(dimensions, 16, Work.DIMENSIONS) != Work.DIMENSIONS) {
      throw RefusedException.malformed(
          "WRONG_DIMENSIONS", "This model has " + Work.DIMENSIONS + " dimensions.");
    }
    return work;
  }

  private static List<String> texts(JsonNode input) {
    if (input.isString()) {
      return List.of(input.stringValue());
    }
    if (input.path(0).isNumber() || input.path(0).isArray()) {
      throw RefusedException.malformed(
          "WRONG_TYPE",
          "This model takes texts, not token ids. In LangChain, set check_embedding_ctx_length=False.");
    }
    if (!input.isArray()
        || input.size() > Passages.PASSAGES_MAX
        || !input.valueStream().allMatch(JsonNode::isString)) {
      throw RefusedException.malformed(
          "WRONG_TYPE",
          "The input must be a string or 1 to %d strings.".formatted(Passages.PASSAGES_MAX));
    }
    return input.valueStream().map(JsonNode::stringValue).toList();
  }

  public boolean wantsBase64() {
    return switch (encodingFormat == null ? "float" : encodingFormat) {
      case "float" -> false;
      case "base64" -> true;
      default ->
          throw RefusedException.malformed(
              "WRONG_FORMAT", "encoding_format must be float or base64.");
    };
  }
}
