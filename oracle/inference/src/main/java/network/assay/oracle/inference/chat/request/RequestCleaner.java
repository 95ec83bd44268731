package network.assay.oracle.inference.chat.request;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.oracle.inference.chat.request.internal.LimitFields;
import network.assay.oracle.inference.chat.request.internal.TextFiles;
import network.assay.oracle.inference.chat.request.internal.ThinkingBudget;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Prepares a client's request for signing: removes the fields that no rules version knows, and
 * gives each feature one spelling. A limit that cannot be enforced is refused.
 */
public final class RequestCleaner {
  /** Stands for a part of a message that the model cannot read. */
  public static final String LEFT_OUT = "[Left out: this model cannot read this content.]";

  private static final Set<String> FIELDS = ChatRequest.fields(true);

  private final ObjectNode request;
  private final Consumer<String> ignored;

  private final Target target;
  private Optional<Boolean> switched = Optional.empty();

  /** The kind of model that will read the request. */
  public enum Target {
    GGUF,
    CHECKPOINT,
    VISION_CHECKPOINT
  }

  private RequestCleaner(ObjectNode request, Target target, Consumer<String> ignored) {
    this.request = request;
    this.target = target;
    this.ignored = ignored;
  }

  /**
   * Returns the same array if nothing changes. {@code ignored} receives the name of each removed
   * field.
   */
  public static byte[] clean(byte[] body, Consumer<String> ignored) {
    return clean(body, Target.GGUF, ignored);
  }

  /** The same for a model of any kind. */
  public static byte[] clean(byte[] body, Target target, Consumer<String> ignored) {
    ObjectNode original = ChatRequest.read(body);
    RequestCleaner cleaner = new RequestCleaner(original.deepCopy(), target, ignored);
    cleaner.run();
    return cleaner.request.equals(original)
        ? body
        : JsonMapper.shared().writeValueAsBytes(cleaner.request);
  }

  private void run() {
    JsonNode templateArguments = request.path(CheckpointRequest.TEMPLATE_ARGUMENTS).deepCopy();
    HistoryRepair repair = new HistoryRepair(ignored);
    repair.replaceLoneSurrogates(request);
    // The buyer holds any other budget, because no signed request can state one.
    boolean zeroBudget =
        ThinkingBudget.of(new Fields(request, "")).filter(each -> each.tokens() == 0).isPresent();
    request.remove(ThinkingBudget.FIELD);
    LimitFields.translate(request);
    // OpenRouter's switch for the usage, which every answer has.
    request.remove("usage");
    TextFiles.inline(request.path("messages"));
    repair.leaveOutUnreadable(request.path("messages"), target == Target.VISION_CHECKPOINT);
    reasoning();
    tools();
    boolean continues = continues();
    Optional.ofNullable(request.remove("repeat_penalty"))
        .ifPresent(value -> request.putIfAbsent("repetition_penalty", value));
    if (request.path("top_k").isIntegralNumber()
        && request.path("top_k").asInt(0) >= SamplerOptions.TOP_K_MAX) {
      capTopK();
    }
    if (request.remove("verbosity") != null) {
      ignored.accept("verbosity");
    }
    keepOnly(request, "", FIELDS);
    keepTemplateArguments(templateArguments);
    if (continues) {
      continueWithoutThinking();
    } else if (zeroBudget && request.hasNonNull("messages")) {
      stopThinking();
    }
    keepOnly(request.path("stream_options"), "stream_options.", ChatRequest.STREAM_FIELDS);
    keepOnly(request.path("response_format"), "response_format.", Set.of("type", "json_schema"));
    keepOnly(
        request.at("/response_format/json_schema"),
        "response_format.json_schema.",
        OutputRules.SCHEMA_FIELDS);
    for (JsonNode message : request.path("messages")) {
      renameReasoning(message);
      keepOnly(message, "messages[].", Conversation.MESSAGE_FIELDS);
      repair.completeResult(message);
      message.path("tool_calls").forEach(RequestCleaner::customAsFunction);
      if (target != Target.GGUF) {
        message.path("tool_calls").forEach(repair::repairArguments);
      }
    }
  }

  /** vLLM asks for this with a field of the request. DeepSeek and Mistral mark the message. */
  private boolean continues() {
    JsonNode last = request.path("messages").path(request.path("messages").size() - 1);
    boolean asked =
        request.path(PromptForm.CONTINUE).booleanValue(false)
            || last.path("prefix").booleanValue(false);
    if (!asked || !PromptForm.canContinue(request)) {
      return false;
    }
    request.remove(List.of(PromptForm.CONTINUE, "add_generation_prompt"));
    ((ObjectNode) last).remove("prefix");
    return true;
  }

  /** A reasoning trace would have to precede the text that is continued. */
  private void continueWithoutThinking() {
    request.put(PromptForm.CONTINUE, true);
    stopThinking();
  }

  private void stopThinking() {
    request.remove("reasoning_effort");
    if (target != Target.GGUF) {
      request
          .withObjectProperty(CheckpointRequest.TEMPLATE_ARGUMENTS)
          .put("enable_thinking", false)
          .put("thinking", false);
    }
  }

  /** Without the field, a checkpoint would use its publisher's value. */
  private void capTopK() {
    if (target == Target.GGUF) {
      request.remove("top_k");
    } else if (request.path("top_k").asInt(0) > SamplerOptions.TOP_K_MAX) {
      ignored.accept("top_k above " + SamplerOptions.TOP_K_MAX);
      request.put("top_k", SamplerOptions.TOP_K_MAX);
    }
  }

  /** The switches of vLLM, Qwen, DeepSeek, Ollama and OpenRouter become OpenAI's. */
  private void reasoning() {
    Optional<Boolean> thinks =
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
            .map(value -> !Set.of("false", "disabled", "none", "0").contains(value.asString()));
    if (target == Target.GGUF) {
      thinks.ifPresent(on -> request.put("reasoning_effort", on ? "medium" : "none"));
    } else {
      thinks.ifPresent(this::switchThinking);
    }
    request.remove(
        List.of("chat_template_kwargs", "enable_thinking", "think", "thinking", "reasoning"));
  }

  /**
   * A checkpoint gets the level that the client names, and otherwise thinks at its own default
   * level.
   */
  private void switchThinking(boolean on) {
    Stream.of("/reasoning/effort", "/think")
        .map(path -> request.at(path).asString(""))
        .filter(CheckpointRequest.EFFORTS::contains)
        .findFirst()
        .ifPresent(level -> request.put("reasoning_effort", level));
    switched = Optional.of(on);
  }

  /** A checkpoint's template gets the settings of its reasoning as the client wrote them. */
  private void keepTemplateArguments(JsonNode arguments) {
    switched.ifPresent(on ->
        request
            .withObjectProperty(CheckpointRequest.TEMPLATE_ARGUMENTS)
            .put("enable_thinking", on)
            .put("thinking", on));
    for (Map.Entry<String, JsonNode> argument : arguments.properties()) {
      String name = argument.getKey();
      if (target != Target.GGUF && CheckpointRequest.isTemplateArgument(name)) {
        request
            .withObjectProperty(CheckpointRequest.TEMPLATE_ARGUMENTS)
            .set(name, argument.getValue());
      } else if (!name.equals("enable_thinking")
          && !name.equals("thinking")
          && !argument.getValue().isNull()) {
        ignored.accept("chat_template_kwargs." + name);
      }
    }
  }

  /** vLLM and OpenRouter call the field "reasoning". */
  private void renameReasoning(JsonNode message) {
    if (target != Target.GGUF && message.path("reasoning").isString()) {
      ((ObjectNode) message)
          .putIfAbsent("reasoning_content", ((ObjectNode) message).remove("reasoning"));
    }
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
