package network.assay.oracle.inference.embeddings;

import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** What a request says about inputs that are longer than the model reads. */
final class Truncation {
  private Truncation() {}

  /**
   * False for {@code "truncate": false}, as Ollama and Text Embeddings Inference spell it, Cohere's
   * {@code "NONE"}, and the {@code "truncation": false} of Jina and Voyage.
   */
  static boolean isAllowed(JsonNode request) {
    return Stream.of("truncate", "truncation")
        .map(request::path)
        .noneMatch(
            value -> !value.booleanValue(true) || value.stringValue("").equalsIgnoreCase("none"));
  }
}
