package network.assay.oracle.inference.chat.request;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Prepares a client's request for signing: removes the fields that no rules version knows, and
 * gives each feature one spelling.
 */
public final class RequestCleaner {
  private static final Set<String> FIELDS = ChatRequest.fields(true);

  private final ObjectNode request;
  private final Consumer<String> ignored;

  private RequestCleaner(ObjectNode request, Consumer<String> ignored) {
    this.request = request;
    this.ignored = ignored;
  }

  /**
   * Returns the same array if nothing changes. {@code ignored} receives the name of each removed
   * field.
   */
  public static byte[] clean(byte[] body, Consumer<String> ignored) {
    ObjectNode original = ChatRequest.read(body);
    RequestCleaner cleaner = new RequestCleaner(original.deepCopy(), ignored);
    cleaner.run();
    return cleaner.request.equals(original)
        ? body
        : JsonMapper.shared().writeValueAsBytes(cleaner.request);
  }

  private void run() {
    reasoning();
    tools();
    Optional.ofNullable(request.remove("repeat_penalty"))
        .ifPresent(value -> request.putIfAbsent("repetition_penalty", value));
    if (request.path("top_k").isIntegralNumber()
        && request.path("top_k").asInt(0) >= SamplerOptions.TOP_K_MAX) {
      request.remove("top_k");
    }
    if (request.remove("verbosity") != null) {
      ignored.accept("verbosity");
    }
    keepOnly(request, "", FIELDS);
    keepOnly(request.path("stream_options"), "stream_options.", ChatRequest.STREAM_FIELDS);
    keepOnly(request.path("response_format"), "response_format.", Set.of("type", "json_schema"));
    keepOnly(
        request.at("/response_format/json_schema"),
        "response_format.json_schema.",
        OutputRules.SCHEMA_FIELDS);
    for (JsonNode message : request.path("messages")) {
      keepOnly(message, "messages[].", Conversation.MESSAGE_FIELDS);
      message.path("tool_calls").forEach(RequestCleaner::customAsFunction);
    }
  }

  /** The switches of vLLM, Qwen, DeepSeek, Ollama and OpenRouter become OpenAI's. */
  private void reasoning() {
    Stream.of(
            "/chat_template_kwargs/enable_thinking",
            "/chat_template_kwargs/thinking",
            "/enable_thinking",
            "/think",
            "/thinking/type",
            "/reasoning/enabled",
            "/reasoning/effort",
            "/reasoning/max_tokens")
        .map(request::at)
        .filter(value -> value.isValueNode() && !value.isNull())
        .findFirst()
        .ifPresent(value ->
            request.put(
                "reasoning_effort",
                Set.of("false", "disabled", "none", "0").contains(value.asString())
                    ? "none"
                    : "medium"));
    keepOnly(
        request.path("chat_template_kwargs"),
        "chat_template_kwargs.",
        Set.of("enable_thinking", "thinking"));
    request.remove(
        List.of("chat_template_kwargs", "enable_thinking", "think", "thinking", "reasoning"));
  }

  private void tools() {
    if (!(request.path("tools") instanceof ArrayNode tools)) {
      return;
    }
    JsonNode allowed = request.at("/tool_choice/allowed_tools");
    Set<String> names =
        allowed.path("tools").valueStream().map(RequestCleaner::nameOf).collect(Collectors.toSet());
    ArrayNode kept = request.putArray("tools");
    for (JsonNode tool : tools) {
      String type = tool.path("type").asString("function");
      if (!type.equals("function") && !type.equals("custom")) {
        ignored.accept("tools[]." + type);
      } else if (!allowed.isObject() || names.contains(nameOf(tool))) {
        keepOnly(tool.path("function"), "tools[].function.", OutputRules.FUNCTION_FIELDS);
        kept.add(tool);
      }
    }
    if (allowed.isObject()) {
      request.put("tool_choice", allowed.path("mode").asString("auto"));
    }
    customAsFunction(request.path("tool_choice"));
  }

  private static String nameOf(JsonNode tool) {
    return tool.path(tool.path("type").asString("")).path("name").asString("");
  }

  private static void customAsFunction(JsonNode call) {
    if (call instanceof ObjectNode object && object.path("custom") instanceof ObjectNode custom) {
      Optional.ofNullable(custom.remove("input"))
          .ifPresent(input -> custom.put("arguments", ToolCall.BEFORE_INPUT + input + "}"));
      object.put("type", "function").set("function", object.remove("custom"));
    }
  }

  private void keepOnly(JsonNode node, String path, Set<String> known) {
    if (node instanceof ObjectNode object) {
      object.properties().stream()
          .filter(field -> !known.contains(field.getKey()) && !field.getValue().isNull())
          .forEach(field -> ignored.accept(path + field.getKey()));
      object.retain(known);
    }
  }
}
