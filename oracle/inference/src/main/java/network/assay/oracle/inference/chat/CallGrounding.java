package network.assay.oracle.inference.chat;

import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.oracle.inference.chat.request.ToolCall;
import tools.jackson.databind.JsonNode;

/**
 * Finds tool calls in raw text of any model's format: JSON, XML or Python. Every key and value must
 * stand there in order, close to the one before, and between a pair of delimiters.
 */
final class CallGrounding {
  /** The most markup between two values. */
  private static final int GAP_MAX = 160;

  /** The most markup before a call's first key, which may include its name and id. */
  private static final int FIRST_GAP_MAX = 1024;

  /** MiniMax M3 starts every tag with a token that opens with a bracket. */
  private static final Map<Character, String> QUOTES = Map.of('"', "\"", '\'', "'", '>', "<]");

  private static final String BARE_OPENERS = "=:{([,<";
  private static final String BARE_CLOSERS = "=:>)]},<";
  private static final Pattern NUMBER =
      Pattern.compile("-?\\d{1,64}(\\.\\d{0,64})?([eE][+-]?\\d{1,3})?");
  private static final Pattern ATTRIBUTES = Pattern.compile("\"( \\w{1,16}=\"\\w{0,16}\"){1,4}");
  private static final Pattern KEY =
      Pattern.compile("(?<![\\w/-])([\\w-]{1,64})([\"'][\\s:>]|[:=>]|</)");
  private static final Set<String> MARKUP_WORDS =
      Set.of(
          "name",
          "arguments",
          "parameters",
          "parameter",
          "function",
          "functions",
          "type",
          "string",
          "id",
          "invoke",
          "key",
          "value",
          "tool",
          "index",
          "to");

  /** Returns where a value that starts at a position ends, or -1. */
  private interface Reader {
    int end(int start);
  }

  private final String raw;
  private final boolean named;
  private final Map<String, Set<String>> tools;
  private final StringBuilder skipped = new StringBuilder();
  private int cursor;
  private int gapMax;

  /** Bounds the comparisons for hostile text, at a multiple of what honest text needs. */
  private long stepsLeft;

  CallGrounding(String raw, Map<String, Set<String>> tools, boolean named) {
    this.named = named;
    this.raw = raw;
    this.tools = tools;
    this.stepsLeft = 64L * raw.length() + 100_000;
  }

  boolean holds(List<ToolCall> calls) {
    if ((named && calls.size() > 1) || !calls.stream().allMatch(this::holds)) {
      return false;
    }
    // A parameter's name outside the matched parts means that an argument or a call was left out.
    Set<String> parameters =
        calls.stream()
            .flatMap(call -> tools.getOrDefault(call.name(), Set.of()).stream())
            .collect(Collectors.toSet());
    return KEY.matcher(skipped.append(raw, cursor, raw.length()))
        .results()
        .map(key -> key.group(1))
        .noneMatch(key ->
            parameters.contains(key) && !MARKUP_WORDS.contains(key) && !tools.containsKey(key));
  }

  private boolean holds(ToolCall call) {
    Matcher name =
        Pattern.compile("(?<![\\w-])" + Pattern.quote(call.name()) + "(?![\\w-])").matcher(raw);
    boolean hasName = !named && name.find(cursor);
    if (!tools.containsKey(call.name()) || !(hasName || named)) {
      return false;
    }
    // In JSON, the name may also follow the arguments.
    advance(hasName ? Math.max(cursor, name.start() - FIRST_GAP_MAX / 2) : cursor, 0);
    gapMax = FIRST_GAP_MAX;
    boolean found = ParsedAnswer.arguments(call).filter(this::find).isPresent();
    advance(hasName ? Math.max(cursor, name.end()) : cursor, 0);
    return found;
  }

  private boolean find(JsonNode value) {
    if (value.isObject()) {
      return value.properties().stream()
          .allMatch(field -> key(field.getKey()) && find(field.getValue()));
    }
    if (value.isArray()) {
      return value.valueStream().allMatch(this::find);
    }
    if (value.isString()) {
      // A parser turns a bare number into a string where the schema asks for one.
      return next(
          start -> text(value.asString(), start), NUMBER.matcher(value.asString()).matches());
    }
    return next(
        start -> value.isNumber() ? number(value.decimalValue(), start) : constant(value, start),
        true);
  }

  private boolean key(String name) {
    if (!next(start -> text(name, start), true)) {
      return false;
    }
    // An attribute such as DeepSeek's string="false" is not the value.
    Matcher attributes = ATTRIBUTES.matcher(raw).region(cursor, raw.length());
    advance(attributes.lookingAt() ? attributes.end() : cursor, 0);
    return true;
  }

  private boolean next(Reader reader, boolean mayBeBare) {
    for (int start = cursor;
        start <= Math.min(raw.length(), cursor + gapMax) && stepsLeft > 0;
        start++) {
      String closers = closers(start, mayBeBare);
      int end = closers.isEmpty() ? -1 : reader.end(start);
      if (end >= 0 && closers.indexOf(visibleFrom(end, 1)) >= 0) {
        advance(start, end - start);
        gapMax = GAP_MAX;
        return true;
      }
    }
    return false;
  }

  private void advance(int start, int length) {
    skipped.append(raw, cursor, start).append(length > 0 ? " " : "");
    cursor = start + length;
  }

  /** The characters that may end a value that starts here; none if no value can start here. */
  private String closers(int start, boolean mayBeBare) {
    char opener = visibleFrom(start - 1, -1);
    if (QUOTES.containsKey(opener)) {
      return start >= 2 && raw.startsWith("\\" + opener, start - 2)
          ? ""
          : QUOTES.getOrDefault(opener, "");
    }
    return mayBeBare && BARE_OPENERS.indexOf(opener) >= 0 ? BARE_CLOSERS : "";
  }

  /** The nearest character in a direction that is not white space. */
  private char visibleFrom(int position, int step) {
    int at = position;
    while (at >= 0
        && at < raw.length()
        && Character.isWhitespace(raw.charAt(at))
        && --stepsLeft > 0) {
      at += step;
    }
    return at >= 0 && at < raw.length() ? raw.charAt(at) : '\0';
  }

  /** XML formats write a string as it is. The others escape it. */
  private int text(String value, int start) {
    int at = start;
    boolean escapes = visibleFrom(start - 1, -1) != '>';
    for (int i = 0; i < value.length(); i++, stepsLeft--) {
      int length = at < raw.length() ? spelling(value.charAt(i), at, escapes) : 0;
      if (length == 0) {
        return -1;
      }
      at += length;
    }
    return at;
  }

  /** The length of the character's spelling at a position, or 0 if another stands there. */
  private int spelling(char wanted, int at, boolean escapes) {
    if (!escapes || raw.charAt(at) != '\\') {
      return raw.charAt(at) == wanted ? 1 : 0;
    }
    if (raw.regionMatches(true, at + 1, "u" + HexFormat.of().toHexDigits(wanted), 0, 5)) {
      return 6;
    }
    int index = "\n\r\t\b\f\"'/\\".indexOf(wanted);
    return index >= 0 && raw.startsWith("nrtbf\"'/\\".substring(index, index + 1), at + 1) ? 2 : 0;
  }

  private int number(BigDecimal value, int start) {
    Matcher number = NUMBER.matcher(raw).region(start, raw.length());
    return number.lookingAt() && new BigDecimal(number.group()).compareTo(value) == 0
        ? number.end()
        : -1;
  }

  /** Python writes True, False and None. */
  private int constant(JsonNode value, int start) {
    return (value.isNull() ? Stream.of("null", "none") : Stream.of(value.asString()))
        .filter(word -> raw.regionMatches(true, start, word, 0, word.length()))
        .mapToInt(word -> start + word.length())
        .findFirst()
        .orElse(-1);
  }
}
