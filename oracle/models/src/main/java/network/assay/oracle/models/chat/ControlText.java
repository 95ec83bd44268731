package network.assay.oracle.models.chat;

import java.util.BitSet;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Keeps a user's text from becoming control tokens. The text is escaped before the template sees
 * it, so every control string in the rendered prompt comes from the template.
 */
final class ControlText {
  private static final char ESCAPE = '\uE000';
  private static final Pattern ESCAPED = Pattern.compile(ESCAPE + "(\\p{XDigit}{4})");

  private final Map<String, Integer> tokens;

  /** The lengths of the control strings that start with a character, longest first. */
  private final Map<Character, List<Integer>> lengths;

  /** The characters that start a control string, and the escape character. Most text has few. */
  private final BitSet firstCharacters = new BitSet();

  ControlText(Map<String, Integer> tokens) {
    firstCharacters.set(ESCAPE);
    tokens.keySet().forEach(text -> firstCharacters.set(text.charAt(0)));
    this.tokens = tokens;
    this.lengths =
        tokens.keySet().stream()
            .collect(
                Collectors.groupingBy(
                    text -> text.charAt(0),
                    Collectors.collectingAndThen(
                        Collectors.mapping(String::length, Collectors.toSet()),
                        set -> set.stream().sorted(Comparator.reverseOrder()).toList())));
  }

  String escape(String text) {
    StringBuilder escaped = new StringBuilder();
    BitSet starts = starts(text);
    int copied = 0;
    for (int at = starts.nextSetBit(0); at >= 0; at = starts.nextSetBit(at + 1)) {
      int point = text.codePointAt(at);
      if (point == ESCAPE || controlAt(text, at).isPresent()) {
        escaped.append(text, copied, at);
        copied = at + Character.charCount(point);
        for (char unit : Character.toChars(point)) {
          escaped.append(ESCAPE).append(HexFormat.of().toHexDigits(unit));
        }
      }
    }
    return copied == 0 ? text : escaped.append(text, copied, text.length()).toString();
  }

  /** Where a control string could start. A search for one character reads many at a time. */
  private BitSet starts(String text) {
    BitSet starts = new BitSet();
    firstCharacters.stream()
        .forEach(first -> {
          for (int at = text.indexOf(first); at >= 0; at = text.indexOf(first, at + 1)) {
            starts.set(at);
          }
        });
    return starts;
  }

  /** Escapes only the escape character. */
  static String keepingControls(String text) {
    return text.replace(String.valueOf(ESCAPE), ESCAPE + HexFormat.of().toHexDigits(ESCAPE));
  }

  /** A rendered prompt as unescaped texts and control token ids. It starts with a text. */
  ArrayNode split(String prompt) {
    ArrayNode parts = JsonNodeFactory.instance.arrayNode();
    int start = 0;
    BitSet starts = starts(prompt);
    int at = starts.nextSetBit(0);
    while (at >= 0) {
      Optional<String> control = controlAt(prompt, at);
      if (control.isPresent()) {
        parts.add(unescape(prompt.substring(start, at))).add(tokens.get(control.get()));
        start = at + control.get().length();
      }
      at = starts.nextSetBit(Math.max(at + 1, start));
    }
    return parts.add(unescape(prompt.substring(start)));
  }

  private Optional<String> controlAt(String text, int at) {
    for (int length : lengths.getOrDefault(text.charAt(at), List.of())) {
      if (at + length <= text.length() && tokens.containsKey(text.substring(at, at + length))) {
        return Optional.of(text.substring(at, at + length));
      }
    }
    return Optional.empty();
  }

  private static String unescape(String text) {
    if (text.indexOf(ESCAPE) < 0) {
      return text;
    }
    return ESCAPED
        .matcher(text)
        .replaceAll(unit ->
            Matcher.quoteReplacement(
                String.valueOf((char) HexFormat.fromHexDigits(unit.group(1)))));
  }
}
