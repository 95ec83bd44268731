package network.assay.oracle.inference.chat.grammar;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.POJONode;

/**
 * What a simplified schema can say beyond the keywords of {@link SchemaGrammar}. No request can
 * contain one.
 */
sealed interface Extension {
  /**
   * A string or a number.
   *
   * @param width how many alternatives an engine follows inside it
   */
  record Scalar(int width, Function<Grammar, String> body) implements Extension {}

  /** An array with one schema for each position. */
  record Tuple(List<JsonNode> items, int min) implements Extension {}

  /** An object whose names the model chooses. */
  record Entries(JsonNode name, JsonNode value, int min, int max) implements Extension {}

  default JsonNode toSchema() {
    return JsonNodeFactory.instance.pojoNode(this);
  }

  static @Nullable Extension of(JsonNode schema) {
    return schema instanceof POJONode wrapper ? (Extension) wrapper.getPojo() : null;
  }
}
