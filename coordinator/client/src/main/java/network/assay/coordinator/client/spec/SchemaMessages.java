package network.assay.coordinator.client.spec;

import com.networknt.schema.Error;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import network.assay.contracts.support.PrintableText;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Words a schema violation for users. A rule's {@code title} in the schema says what it takes. */
final class SchemaMessages {
  private static final int SHOWN_MAX = 60;

  private final JsonNode schema;

  SchemaMessages(JsonNode schema) {
    this.schema = schema;
  }

  /** The JSON pointer of the field that is wrong. */
  static String field(Error error) {
    String field = error.getInstanceLocation().toString();
    return "additionalProperties".equals(error.getKeyword())
        ? field + "/" + error.getProperty()
        : field;
  }

  String message(Error error) {
    String keyword = String.valueOf(error.getKeyword());
    return switch (keyword) {
      case "additionalProperties" -> "there is no such field";
      case "required" -> "the field " + error.getProperty() + " is missing";
      case "false" -> "this field does not apply to this workload";
      case "propertyNames" -> "use names of letters, digits and '_' that do not start with a digit";
      default ->
          "expected " + expected(keyword, error) + got(field(error), error.getInstanceNode());
    };
  }

  /** What a definition of the schema takes, such as {@code size}. */
  String title(String definition) {
    return schema.path("$defs").path(definition).path("title").asString();
  }

  private String expected(String keyword, Error error) {
    JsonNode rule = schema.at(error.getSchemaLocation().getFragment().getParent().toString());
    JsonNode value = Objects.requireNonNull(error.getSchemaNode());
    return switch (keyword) {
      case "minimum" -> "at least " + value;
      case "maximum" -> "at most " + value;
      case "maxLength" -> "at most " + value + " characters";
      case "minItems" -> "at least " + value + " entry";
      case "maxItems", "maxProperties" -> "at most " + value + " entries";
      case "uniqueItems" -> "each entry once";
      case "const" -> value.toString();
      case "enum" ->
          value
              .valueStream()
              .map(JsonNode::asString)
              .collect(Collectors.joining(", ", "one of ", ""));
      default -> Optional.ofNullable(rule.get("title")).map(JsonNode::asString).orElse(type(value));
    };
  }

  private static String type(JsonNode type) {
    return switch (type.isString() ? type.asString() : "") {
      case "object" -> "fields of the form 'name: value'";
      case "array" -> "a list";
      case "integer" -> "a whole number";
      case "number" -> "a number";
      case "boolean" -> "true or false";
      default -> "text";
    };
  }

  /** The whole file, the environment and the command may hold a secret, so they are not shown. */
  static String got(String field, @Nullable JsonNode node) {
    boolean maySecret = field.isEmpty() || field.startsWith("/env") || field.startsWith("/command");
    if (node == null || node.isContainer() || maySecret) {
      return "";
    }
    String shown = PrintableText.of(node.asString(), "?");
    if (shown.isEmpty()) {
      return ", got nothing";
    }
    return ", got " + (shown.length() <= SHOWN_MAX ? shown : shown.substring(0, SHOWN_MAX) + "…");
  }
}
