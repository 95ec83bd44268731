package network.assay.oracle.inference.chat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.oracle.inference.chat.request.ToolCall;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The message that a checkpoint's own parsers make of its raw text. */
public record ParsedAnswer(String reasoning, String content, List<ToolCall> calls) {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build();

  public static ParsedAnswer plain(String text) {
    return new ParsedAnswer("", text, List.of());
  }

  /** A call's arguments, if they are one JSON object. */
  public static Optional<ObjectNode> arguments(ToolCall call) {
    try {
      return JSON.readTree(call.arguments()) instanceof ObjectNode object
          ? Optional.of(object)
          : Optional.empty();
    } catch (JacksonException | NumberFormatException _) {
      return Optional.empty();
    }
  }

  /** Like {@code equals}, but compares arguments as JSON values. */
  public boolean means(ParsedAnswer other) {
    return reasoning.equals(other.reasoning)
        && content.equals(other.content)
        && values().equals(other.values());
  }

  private List<Map.Entry<String, Optional<ObjectNode>>> values() {
    return calls.stream().map(call -> Map.entry(call.name(), arguments(call))).toList();
  }

  void write(ObjectNode out) {
    ArrayNode list = out.put("reasoning", reasoning).put("content", content).putArray("calls");
    calls.forEach(
        call -> list.addObject().put("name", call.name()).put("arguments", call.arguments()));
  }

  static ParsedAnswer read(JsonNode in) {
    return new ParsedAnswer(
        in.required("reasoning").asString(),
        in.required("content").asString(),
        in.required("calls")
            .valueStream()
            .map(call ->
                new ToolCall(
                    call.required("name").asString(), call.required("arguments").asString()))
            .toList());
  }
}
