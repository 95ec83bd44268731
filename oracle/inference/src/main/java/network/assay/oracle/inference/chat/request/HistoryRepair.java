package network.assay.oracle.inference.chat.request;

import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Repairs or leaves out what would make a model refuse a conversation. A client resends its whole
 * history, so one refusal would fail every later turn.
 *
 * @param warn receives the name of each kind of change
 */
public record HistoryRepair(Consumer<String> warn) {
  private static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");
  private static final Set<String> TEXT_PARTS = Set.of("text", "refusal");

  /** Replaces half a character, as JavaScript leaves it when it cuts an emoji, in every text. */
  public void replaceLoneSurrogates(JsonNode container) {
    if (container instanceof ObjectNode object) {
      object.properties().forEach(field -> field.setValue(repaired(field.getValue())));
    } else if (container instanceof ArrayNode array) {
      for (int i = 0; i < array.size(); i++) {
        array.set(i, repaired(array.get(i)));
      }
    }
  }

  private JsonNode repaired(JsonNode value) {
    if (!value.isString()) {
      replaceLoneSurrogates(value);
    } else if (hasLoneSurrogate(value.stringValue())) {
      warn.accept("lone surrogate");
      return StringNode.valueOf(LONE_SURROGATE.matcher(value.stringValue()).replaceAll("\uFFFD"));
    }
    return value;
  }

  /** Every request passes here, and a loop is much faster than the pattern. */
  private static boolean hasLoneSurrogate(String text) {
    for (int at = 0; at < text.length(); at++) {
      if (Character.isSurrogate(text.charAt(at))) {
        return LONE_SURROGATE.matcher(text).find(at);
      }
    }
    return false;
  }

  /**
   * Replaces each part that the model cannot read with a note. The user's latest message stays as
   * it is, so that nobody pays for an answer to a question that the model never saw.
   */
  public void leaveOutUnreadable(JsonNode messages, boolean readsImages) {
    for (int at = 0; at < messages.size(); at++) {
      JsonNode message = messages.path(at);
      String role = message.path("role").asString("");
      boolean showsImages = readsImages && (role.equals("user") || role.equals("tool"));
      if (isQuestion(messages, at)) {
        return;
      }
      for (JsonNode part : message.path("content")) {
        String type = part.path("type").asString("text");
        if (!TEXT_PARTS.contains(type) && !(showsImages && type.equals("image_url"))) {
          leaveOut((ObjectNode) part, role);
        }
      }
    }
  }

  /** Whether this message is the one that the answer is about. */
  public static boolean isQuestion(JsonNode messages, int index) {
    return index == messages.size() - 1
        && messages.path(index).path("role").asString("").equals("user");
  }

  /** Puts a note in place of a part of a message with this role. */
  public void leaveOut(ObjectNode part, String role) {
    String type = part.path("type").asString("").replace("image_url", "image");
    warn.accept((role.equals("tool") ? "tool result of type " : "earlier content of type ") + type);
    part.removeAll().put("type", "text").put("text", RequestCleaner.LEFT_OUT);
  }

  /** Gives a tool's result a text, also where the tool returned nothing or a JSON value. */
  void completeResult(JsonNode message) {
    JsonNode content = message.path("content");
    if (message instanceof ObjectNode result
        && result.path("role").asString("").equals("tool")
        && !content.isString()
        && !content.isArray()) {
      result.put("content", result.hasNonNull("content") ? content.toString() : "");
    }
  }

  /**
   * A checkpoint's template decodes the arguments of earlier calls, which may have been cut off.
   */
  void repairArguments(JsonNode call) {
    if (call.path("function") instanceof ObjectNode function
        && function.path("arguments").isString()) {
      String text = function.path("arguments").stringValue();
      if (text.isBlank()) {
        function.put("arguments", "{}");
      } else if (!isJsonObject(text)) {
        warn.accept("invalid JSON in arguments");
        function.put("arguments", function.objectNode().put("invalid_json", text).toString());
      }
    }
  }

  private static boolean isJsonObject(String text) {
    try {
      return JsonMapper.shared().readTree(text).isObject();
    } catch (JacksonException _) {
      return false;
    }
  }
}
