package network.assay.coordinator.app.builtin;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.swagger.v3.oas.annotations.media.ArraySchema;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.media.Schema.AdditionalPropertiesValue;
import io.swagger.v3.oas.annotations.media.Schema.RequiredMode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.work.Conversation;
import network.assay.coordinator.app.json.Decimal;
import network.assay.coordinator.app.json.RequestBodies;
import network.assay.coordinator.app.problem.RefusedException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A chat request. Decoding is greedy so that oracles can repeat it; other settings are refused. */
@Schema(
    name = "ChatAsk",
    description =
        "For a built-in model. OpenAI's other fields are accepted with neutral values only.",
    additionalProperties = AdditionalPropertiesValue.TRUE)
public record BuiltInChatRequest(
    @Schema(description = "Name or registered hash") String model,
    @Schema(description = "At most 4,096 bytes of text in all; the last one from the user")
        @ArraySchema(minItems = 1, maxItems = Conversation.MESSAGES_MAX)
        List<ChatMessage> messages,
    @JsonProperty("max_tokens") @Nullable Decimal maxTokens,
    @JsonProperty("max_completion_tokens") @Nullable Decimal maxCompletionTokens,
    @Schema(nullable = true) @Nullable Boolean stream,
    @JsonProperty("stream_options") @Nullable StreamOptions streamOptions,
    @Schema(description = "Only 0") @Nullable Object temperature,
    @Schema(description = "Only 1") @JsonProperty("top_p") @Nullable Object topP,
    @Schema(description = "Only 1") @Nullable Object n,
    @Schema(anyOf = {String.class, String[].class}) @Nullable JsonNode stop,
    @Schema(implementation = Long.class) @Nullable Object seed,
    @Schema(implementation = String.class) @Nullable Object user) {

  /** Fields that the built-in model supports only with the values that change nothing. */
  private static final Map<String, Predicate<JsonNode>> NEUTRAL =
      Map.of(
          "presence_penalty", BuiltInChatRequest::isZero,
          "frequency_penalty", BuiltInChatRequest::isZero,
          "top_logprobs", BuiltInChatRequest::isZero,
          "logprobs", value -> value.isBoolean() && !value.booleanValue(),
          "store", value -> value.isBoolean() && !value.booleanValue(),
          "parallel_tool_calls", JsonNode::isBoolean,
          "tool_choice",
              value -> value.isString() && Set.of("none", "auto").contains(value.stringValue()),
          "response_format", value -> value.path("type").toString().equals("\"text\""),
          "metadata", JsonNode::isObject);

  private static final int STOPS_MAX = 4;

  /** Fields whose only neutral value is null or empty. */
  private static final Set<String> UNSUPPORTED = Set.of("tools", "functions", "logit_bias");

  public record StreamOptions(@JsonProperty("include_usage") @Nullable Boolean includeUsage) {}

  @Schema(additionalProperties = AdditionalPropertiesValue.TRUE)
  public record ChatMessage(
      @Schema(allowableValues = {"system", "developer", "user", "assistant"}) String role,
      @Schema(anyOf = {String.class, ContentPart[].class}) JsonNode content,
      @Schema(implementation = String.class) @Nullable Object name) {

    Conversation.Message toMessage() {
      Conversation.Role parsed =
          switch (role) {
            case "system", "developer" -> Conversation.Role.SYSTEM;
            case "user" -> Conversation.Role.USER;
            case "assistant" -> Conversation.Role.ASSISTANT;
            default ->
                throw RefusedException.malformed(
                    "WRONG_ROLE", "The role must be system, developer, user or assistant.");
          };
      if (content.isString()) {
        return new Conversation.Message(parsed, content.stringValue());
      }
      if (!content.isArray()
          || content.isEmpty()
          || !content.valueStream().allMatch(JsonNode::isObject)) {
        throw RefusedException.malformed(
            "WRONG_TYPE", "The content must be a string or a list of text parts.");
      }
      return new Conversation.Message(
          parsed, content.valueStream().map(ContentPart::read).collect(Collectors.joining("\n")));
    }
  }

  @JsonIgnoreProperties(ignoreUnknown = true)
  public record ContentPart(
      @Schema(allowableValues = "text") String type,
      @Schema(requiredMode = RequiredMode.REQUIRED) @Nullable String text) {
    static String read(JsonNode tree) {
      ContentPart part = RequestBodies.bind(tree, ContentPart.class);
      if (!part.type.equals("text")) {
        throw RefusedException.malformed(
            "WRONG_TYPE", "This model reads only content parts of type text.");
      }
      if (part.text == null) {
        throw RefusedException.malformed("MISSING_FIELD", "expected messages.content.text");
      }
      return part.text;
    }
  }

  /** Binds a body after dropping the fields that change nothing. */
  public static BuiltInChatRequest of(ObjectNode body) {
    for (String name : List.copyOf(RequestBodies.removeEmpty(body).propertyNames())) {
      if (NEUTRAL.getOrDefault(name, _ -> false).test(body.get(name))) {
        body.remove(name);
      } else if (NEUTRAL.containsKey(name) || UNSUPPORTED.contains(name)) {
        throw RefusedException.malformed(
            "UNKNOWN_FIELD",
            "This built-in model does not support this value of %s. See GET /v1/models for other models."
                .formatted(name));
      }
    }
    if (!body.path("stream").asBoolean(false)) {
      body.remove("stream_options");
    }
    for (JsonNode each : body.path("messages")) {
      if (each instanceof ObjectNode message) {
        JsonNode content = message.get("content");
        RequestBodies.removeEmpty(message);
        if (content != null && !content.isNull()) {
          message.set("content", content); // Empty content is a wrong type, not a missing field.
        }
      }
    }
    return RequestBodies.bind(body, BuiltInChatRequest.class);
  }

  private static boolean isZero(JsonNode value) {
    return value.isNumber() && value.doubleValue() == 0;
  }

  /** A token limit above the model's is lowered, which the response's finish_reason shows. */
  public Conversation conversation() {
    require("temperature", temperature, 0);
    require("top_p", topP, 1);
    require("n", n, 1);
    int max = Conversation.ANSWER_TOKENS_MAX;
    long limit =
        Decimal.orElse(maxCompletionTokens == null ? maxTokens : maxCompletionTokens, 32, max);
    return new Conversation(
        (int) Math.min(limit, max), messages.stream().map(ChatMessage::toMessage).toList());
  }

  private static void require(String name, @Nullable Object value, int expected) {
    if (value != null && !(value instanceof Number number && number.doubleValue() == expected)) {
      throw RefusedException.malformed(
          "NOT_VERIFIABLE",
          "Set %s to %d or omit it. This model always picks the most likely token."
              .formatted(name, expected));
    }
  }

  /** The sequences before which the answer ends. */
  public List<String> stops() {
    if (stop == null || stop.isNull()) {
      return List.of();
    }
    List<JsonNode> all = stop.isArray() ? stop.valueStream().toList() : List.of(stop);
    if (all.size() > STOPS_MAX || !all.stream().allMatch(JsonNode::isString)) {
      throw RefusedException.malformed(
          "WRONG_TYPE", "stop must be a string or a list of at most " + STOPS_MAX + " strings.");
    }
    return all.stream().map(JsonNode::stringValue).filter(text -> !text.isEmpty()).toList();
  }

  public boolean wantsUsage() {
    return streamOptions != null && Boolean.TRUE.equals(streamOptions.includeUsage());
  }
}
