package network.assay.coordinator.client.finetune.internal;

import static network.assay.coordinator.client.text.JsonLines.require;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Collects an example's messages in the one form that chat templates read. Each method throws
 * {@link IllegalArgumentException} with what is wrong.
 */
final class Conversation {
  static final List<String> REASONING = List.of("reasoning_content", "reasoning", "thinking");
  private static final int TURNS_MAX = 256;

  private static final Map<String, String> ROLES =
      Map.ofEntries(
          Map.entry("system", "system"),
          Map.entry("developer", "system"),
          Map.entry("user", "user"),
          Map.entry("human", "user"),
          Map.entry("assistant", "assistant"),
          Map.entry("gpt", "assistant"),
          Map.entry("model", "assistant"),
          Map.entry("function_call", "assistant"),
          Map.entry("tool", "tool"),
          Map.entry("function", "tool"),
          Map.entry("observation", "tool"));

  private final ArrayNode turns = JsonNodeFactory.instance.arrayNode();

  /** A list, which CSV and many Parquet files hold as a string of JSON. */
  static List<JsonNode> list(@Nullable JsonNode field, String name) {
    if (field == null
        || field.isNull()
        || field.isMissingNode()
        || field.stringValue("?").isBlank()) {
      return List.of();
    }
    JsonNode list = unquoted(field, name);
    require(list.isArray(), "\"" + name + "\" must be a list.");
    return list.valueStream().toList();
  }

  private static JsonNode unquoted(JsonNode value, String name) {
    try {
      return value.isString() ? JsonMapper.shared().readTree(value.stringValue()) : value;
    } catch (JacksonException e) {
      throw new IllegalArgumentException("\"" + name + "\" is a text that is not valid JSON.", e);
    }
  }

  /** Adds a text under this role, or a list of messages under their own. */
  void add(String role, JsonNode textOrMessages) {
    addAll(
        textOrMessages.isArray()
            ? textOrMessages.valueStream().toList()
            : List.of(turns.objectNode().put("role", role).set("content", textOrMessages)));
  }

  void addAll(List<JsonNode> messages) {
    require(turns.size() + messages.size() <= TURNS_MAX, "It exceeds " + TURNS_MAX + " messages.");
    messages.forEach(this::addMessage);
  }

  private void addMessage(JsonNode message) {
    String given = either(message, "role", "from").stringValue("").toLowerCase(Locale.ROOT);
    require(
        ROLES.containsKey(given),
        "Each role must be system, user, assistant or tool, but one is \"%.40s\"."
            .formatted(given));
    JsonNode content = either(message, "content", "value");
    boolean isCall = given.equals("function_call");
    List<JsonNode> calls =
        isCall
            ? oneOrMany(unquoted(content, given))
            : list(message.get("tool_calls"), "tool_calls");
    boolean silent = isCall || (!calls.isEmpty() && (content.isNull() || content.isMissingNode()));
    ObjectNode turn =
        turns.addObject().put("role", ROLES.get(given)).put("content", silent ? "" : text(content));
    switch (turn.path("role").asString()) {
      case "assistant" -> addAnswerFields(message, calls, turn);
      case "tool" ->
          Stream.of("tool_call_id", "name")
              .filter(message::hasNonNull)
              .forEach(name -> turn.set(name, message.get(name)));
      default -> require(calls.isEmpty(), "Only an assistant's message can have tool calls.");
    }
  }

  private static void addAnswerFields(JsonNode message, List<JsonNode> calls, ObjectNode turn) {
    turn.put("weight", message.path("weight").asInt(1) == 0 ? 0 : 1);
    REASONING.stream()
        .map(name -> message.path(name).stringValue(""))
        .filter(text -> !text.isBlank())
        .findFirst()
        .ifPresent(text -> turn.put("reasoning_content", text));
    calls.forEach(call -> turn.withArrayProperty("tool_calls").add(call(call)));
  }

  /** OpenAI's format has the arguments as a string, and templates want an object. */
  private static ObjectNode call(JsonNode given) {
    JsonNode function = given.has("function") ? given.path("function") : given;
    JsonNode arguments =
        function.hasNonNull("arguments")
            ? unquoted(function.path("arguments"), "arguments")
            : JsonNodeFactory.instance.objectNode();
    require(
        function.path("name").isString() && arguments.isObject(),
        "Each tool call needs a name, and an object as its arguments.");
    ObjectNode call = JsonNodeFactory.instance.objectNode().put("type", "function");
    if (given.hasNonNull("id")) {
      call.set("id", given.get("id"));
    }
    call.putObject("function").set("name", function.get("name")).set("arguments", arguments);
    return call;
  }

  private static String text(JsonNode content) {
    List<JsonNode> parts =
        content.isArray()
            ? content.valueStream().map(part -> part.path("text")).toList()
            : List.of(content);
    require(parts.stream().allMatch(JsonNode::isString), "Each content must be text.");
    return parts.stream().map(JsonNode::stringValue).collect(Collectors.joining());
  }

  private static JsonNode either(JsonNode message, String name, String otherName) {
    return message.has(name) ? message.path(name) : message.path(otherName);
  }

  private static List<JsonNode> oneOrMany(JsonNode value) {
    return value.isArray() ? value.valueStream().toList() : List.of(value);
  }

  /** The messages after the last one to learn are left out, because they change nothing. */
  ObjectNode toExample(List<JsonNode> tools) {
    while (!turns.isEmpty() && turns.get(turns.size() - 1).path("weight").asInt(0) == 0) {
      turns.remove(turns.size() - 1);
    }
    require(turns.size() > 1, "It needs an assistant's message to learn, after another message.");
    ObjectNode example = turns.objectNode().set("messages", turns);
    for (JsonNode tool : tools) {
      JsonNode function = tool.has("function") ? tool.path("function") : tool;
      require(function.path("name").isString(), "Each tool needs a name.");
      example
          .withArrayProperty("tools")
          .addObject()
          .put("type", "function")
          .set("function", function);
    }
    return example;
  }
}
