package network.assay.coordinator.client.finetune.internal;

import static network.assay.coordinator.client.text.JsonLines.require;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Translates Gemini's turns and tools to OpenAI's. Its fields may be in camel case or in snake
 * case. Each method throws {@link IllegalArgumentException} with what is wrong.
 */
final class Gemini {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private Gemini() {}

  /** A system instruction is a text, or a turn. */
  static JsonNode system(JsonNode instruction) {
    return instruction.has("parts") ? instruction.path("parts") : instruction;
  }

  /** Each result of a function becomes a message of its own. */
  static List<JsonNode> messages(JsonNode turn) {
    require(
        turn.has("parts"),
        "Each turn in \"contents\" needs \"parts\", but one has the fields %.200s."
            .formatted(turn.propertyNames()));
    List<JsonNode> messages = new ArrayList<>();
    // Its other fields, such as a weight, go with it.
    ObjectNode message = ((ObjectNode) turn).deepCopy().without("parts");
    message.put("role", turn.path("role").stringValue("user"));
    ArrayNode content = message.putArray("content");
    JsonNode parts = turn.path("parts");
    for (JsonNode part : parts.isArray() ? parts.valueStream().toList() : List.of(parts)) {
      JsonNode call = field(part, "functionCall", "function_call");
      JsonNode result = field(part, "functionResponse", "function_response");
      if (call.isObject()) {
        ObjectNode function = message.withArrayProperty("tool_calls").addObject();
        function.set("name", call.get("name")).set("arguments", call.get("args"));
      } else if (result.isObject()) {
        messages.add(result(result));
      } else {
        content.add(text(part));
      }
    }
    if (!content.isEmpty() || message.has("tool_calls")) {
      messages.add(message);
    }
    return messages;
  }

  private static JsonNode result(JsonNode result) {
    JsonNode response = result.path("response");
    return NODES
        .objectNode()
        .put("role", "tool")
        .put("content", response.isString() ? response.stringValue() : response.toString())
        .set("name", result.get("name"));
  }

  private static JsonNode text(JsonNode part) {
    require(
        part.isString() || part.path("text").isString(),
        "A part has the fields %.200s, and only text and function calls can be learned."
            .formatted(part.propertyNames()));
    return part.path("thought").asBoolean(false)
        ? NODES.objectNode().put("type", "reasoning").set("text", part.get("text"))
        : part;
  }

  /** The functions that one tool declares. A tool of another format is its own function. */
  static Stream<JsonNode> functions(JsonNode tool) {
    JsonNode declared = field(tool, "functionDeclarations", "function_declarations");
    return declared.isArray() ? declared.valueStream() : Stream.of(tool);
  }

  private static JsonNode field(JsonNode node, String camel, String snake) {
    return node.hasNonNull(camel) ? node.path(camel) : node.path(snake);
  }
}
