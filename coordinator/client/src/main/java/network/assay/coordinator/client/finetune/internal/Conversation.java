package network.assay.coordinator.client.finetune.internal;

import static network.assay.coordinator.client.text.JsonLines.require;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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

  /** The names under which tools say whether a message is learned. */
  private static final List<String> WEIGHTS =
      List.of("weight", "loss_weight", "loss", "train", "trainable");

  private static final Set<String> FIELDS =
      Set.of(
          "role",
          "from",
          "content",
          "value",
          "tool_calls",
          "function_call",
          "tool_call_id",
          "name");

  private final Set<String> unusedFields = new TreeSet<>();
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
    require(
        message.has("role") || message.has("from"),
        "Each message needs \"role\" and \"content\", but one has the fields %.200s."
            .formatted(message.propertyNames()));
    String given = either(message, "role", "from").stringValue("").toLowerCase(Locale.ROOT);
    require(
        ROLES.containsKey(given),
        "Each role must be system, user, assistant or tool, but one is \"%.40s\"."
            .formatted(given));
    JsonNode content = either(message, "content", "value");
    boolean isCall = given.equals("function_call");
    List<JsonNode> calls = isCall ? oneOrMany(unquoted(content, given)) : calls(message);
    boolean silent = isCall || (!calls.isEmpty() && (content.isNull() || content.isMissingNode()));
    Content read = silent ? new Content("", "") : Content.of(content, message);
    ObjectNode turn = turns.addObject().put("role", ROLES.get(given)).put("content", read.text());
    message
        .propertyStream()
        .filter(field -> !field.getValue().isNull() && !isUsed(field.getKey(), field.getValue()))
        .forEach(field -> unusedFields.add(field.getKey()));
    switch (turn.path("role").asString()) {
      case "assistant" -> addAnswerFields(message, calls, read.reasoning(), turn);
      case "tool" ->
          Stream.of("tool_call_id", "name")
              .filter(message::hasNonNull)
              .forEach(name -> turn.set(name, message.get(name)));
      default -> require(calls.isEmpty(), "Only an assistant's message can have tool calls.");
    }
  }

  /** OpenAI's older format has one call, in {@code function_call}. */
  private static List<JsonNode> calls(JsonNode message) {
    List<JsonNode> calls = list(message.get("tool_calls"), "tool_calls");
    return calls.isEmpty() && message.hasNonNull("function_call")
        ? oneOrMany(unquoted(message.path("function_call"), "function_call"))
        : calls;
  }

  private static boolean isUsed(String field, JsonNode value) {
    return FIELDS.contains(field)
        || REASONING.contains(field)
        || (WEIGHTS.contains(field) && flag(value).isPresent());
  }

  /** 0 or 1, or false or true, perhaps as a text. */
  private static Optional<Boolean> flag(JsonNode value) {
    String text = value.asString("").strip().toLowerCase(Locale.ROOT);
    return Optional.of(text.matches("1(\\.0+)?|true"))
        .filter(isSet -> isSet || text.matches("0(\\.0+)?|false"));
  }

  /** The fields of messages that had no meaning. */
  Set<String> unusedFields() {
    return unusedFields;
  }

  /** A message is learned in full or not at all. */
  private static boolean isLearned(JsonNode message) {
    for (String name : List.of("weight", "loss_weight")) {
      double value = message.path(name).asDouble(1);
      require(value >= 0 && value == Math.rint(value), "\"" + name + "\" must be 0 or 1.");
    }
    return WEIGHTS.stream().allMatch(name -> flag(message.path(name)).orElse(true));
  }

  private static void addAnswerFields(
      JsonNode message, List<JsonNode> calls, String reasoning, ObjectNode turn) {
    turn.put("weight", isLearned(message) ? 1 : 0);
    Stream.concat(
            REASONING.stream().map(name -> message.path(name).stringValue("")),
            Stream.of(reasoning))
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
