package network.assay.oracle.models.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.ParsedAnswer;
import network.assay.oracle.inference.chat.request.ToolCall;
import network.assay.oracle.models.chat.Vocabulary;
import network.assay.oracle.models.vllm.EnginePrompt;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A checkpoint's control tokens, which only its template may write. vLLM tokenises the whole prompt
 * at once, so a user's {@code <|im_end|>} would become one.
 *
 * <p>Each such text is split by the separator, a special token that is removed from the prompt
 * again. The model thus reads the user's exact text. Where a vocabulary has no spare token, a
 * zero-width space stays in its place.
 */
final class ControlTokens {
  private final Set<String> texts = new HashSet<>();
  private final Set<String> starts = new HashSet<>();
  private final Map<Character, Set<Integer>> lengths = new HashMap<>();
  private final BitSet firstChars = new BitSet();
  private final OptionalInt separatorId;
  private final String separator;
  private final int longest;

  ControlTokens(Vocabulary vocabulary, CheckpointSettings settings) {
    texts.addAll(vocabulary.controlTokens().keySet());
    settings.markers().forEach(id -> texts.add(new String(vocabulary.text(id), UTF_8)));
    texts.removeIf(text -> text.codePointCount(0, text.length()) < 2);
    for (String text : texts) {
      firstChars.set(text.charAt(0));
      lengths.computeIfAbsent(text.charAt(0), _ -> new HashSet<>()).add(text.length());
      IntStream.range(1, text.length()).forEach(length -> starts.add(text.substring(0, length)));
    }
    longest = texts.stream().mapToInt(String::length).max().orElse(0);
    separatorId = settings.separator();
    separator =
        separatorId.isPresent()
            ? new String(vocabulary.text(separatorId.getAsInt()), UTF_8)
            : "\u200B";
  }

  /** The length of the longest control token at a position, or 0. */
  int lengthAt(CharSequence text, int at) {
    int found = 0;
    for (int length : lengths.getOrDefault(text.charAt(at), Set.of())) {
      if (length > found
          && at + length <= text.length()
          && texts.contains(text.subSequence(at, at + length).toString())) {
        found = length;
      }
    }
    return found;
  }

  /** A copy of a conversation in which no text can become a control token. */
  ObjectNode protect(ObjectNode conversation) {
    ObjectNode copy = (ObjectNode) protectAll(conversation);
    for (JsonNode function : copy.path("messages").findParents("arguments")) {
      // vLLM decodes the arguments, so a JSON escape could hide a control token.
      ParsedAnswer.arguments(new ToolCall("", function.path("arguments").asString()))
          .filter(values -> !protectAll(values).equals(values))
          .ifPresent(
              values -> ((ObjectNode) function).put("arguments", protectAll(values).toString()));
    }
    return copy;
  }

  private JsonNode protectAll(JsonNode node) {
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    if (node.isObject()) {
      ObjectNode copy = nodes.objectNode();
      node.forEachEntry((name, value) ->
          copy.set(
              protect(name),
              name.equals("arguments") && isJson(value) ? value : protectAll(value)));
      return copy;
    }
    if (node.isArray()) {
      return nodes.arrayNode().addAll(node.valueStream().map(this::protectAll).toList());
    }
    return node.isString() ? nodes.stringNode(protect(node.asString())) : node;
  }

  private static boolean isJson(JsonNode value) {
    return value.isString()
        && ParsedAnswer.arguments(new ToolCall("", value.asString())).isPresent();
  }

  private String protect(String text) {
    StringBuilder split = new StringBuilder();
    int copied = 0;
    for (int at = 0; at < text.length(); at++) {
      if (firstChars.get(text.charAt(at)) && lengthAt(text, at) > 0) {
        int second = text.offsetByCodePoints(at, 1);
        split.append(text, copied, second).append(separator);
        copied = second;
      }
    }
    split.append(text, copied, text.length());
    return split.append(endsInsideToken(text.stripTrailing()) ? separator : "").toString();
  }

  /** A template may trim a text and join it to the next, which could complete a control token. */
  private boolean endsInsideToken(String text) {
    return IntStream.range(Math.max(0, text.length() - longest), text.length())
        .anyMatch(at -> starts.contains(text.substring(at)));
  }

  EnginePrompt withoutSeparators(EnginePrompt split) {
    int[] tokens = withoutSeparators(split.tokens());
    return split.images().isEmpty()
        ? EnginePrompt.of(tokens)
        : new EnginePrompt(tokens, withoutSeparators(split.unexpanded()), split.images());
  }

  private int[] withoutSeparators(int[] tokens) {
    if (separatorId.isEmpty()) {
      return tokens;
    }
    // A filtered stream copies a long prompt twice.
    int separator = separatorId.getAsInt();
    int[] kept = new int[tokens.length];
    int count = 0;
    for (int id : tokens) {
      if (id != separator) {
        kept[count++] = id;
      }
    }
    return count == tokens.length ? tokens : Arrays.copyOf(kept, count);
  }
}
