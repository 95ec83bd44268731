package network.assay.oracle.inference.workload;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * A value of a request and its path, which a refusal names. A null counts as absent.
 *
 * @param path such as {@code messages[0].content}; empty for the request itself
 */
public record Fields(JsonNode node, String path) {
  private static final int PATH_CHARS_MAX = 200;

  public Fields {
    path = path.length() > PATH_CHARS_MAX ? path.substring(0, PATH_CHARS_MAX) : path;
  }

  public Fields get(String name) {
    return new Fields(node.path(name), path.isEmpty() ? name : path + "." + name);
  }

  public Fields get(int index) {
    return new Fields(node.path(index), path + "[" + index + "]");
  }

  public boolean isAbsent() {
    return node.isMissingNode() || node.isNull();
  }

  public RequestRefused refuse(String problem) {
    return RequestRefused.invalid(path, "\"" + path + "\" " + problem + ".");
  }

  /** Whether the value is this string. */
  public boolean is(String word) {
    return node.isString() && node.asString().equals(word);
  }

  /** The items of an array; none if it is absent. */
  public List<Fields> items(int max) {
    return IntStream.range(0, length(max)).mapToObj(this::get).toList();
  }

  /** Requires an object whose other fields are all null. */
  public void allowOnly(Set<String> names) {
    if (!node.isObject()) {
      throw refuse("must be an object");
    }
    for (Map.Entry<String, JsonNode> field : node.properties()) {
      if (!names.contains(field.getKey()) && !field.getValue().isNull()) {
        throw get(field.getKey()).refuse("is not supported");
      }
    }
  }

  public String text() {
    if (!node.isString()) {
      throw refuse("must be a string");
    }
    String text = node.asString();
    if (hasLoneSurrogate(text)) {
      throw refuse("must be valid Unicode");
    }
    return text;
  }

  /** A whole conversation passes here, and a loop is much faster than a stream. */
  private static boolean hasLoneSurrogate(String text) {
    for (int at = 0; at < text.length(); at++) {
      if (Character.isSurrogate(text.charAt(at))) {
        if (Character.isBmpCodePoint(text.codePointAt(at))) {
          return true;
        }
        at++;
      }
    }
    return false;
  }

  public boolean flag(boolean fallback) {
    if (!isAbsent() && !node.isBoolean()) {
      throw refuse("must be true or false");
    }
    return isAbsent() ? fallback : node.asBoolean();
  }

  public double number(double min, double max, double fallback) {
    if (isAbsent()) {
      return fallback;
    }
    double value = node.isNumber() ? node.numberValue().doubleValue() : Double.NaN;
    if (!(value >= min && value <= max)) {
      throw refuse(("must be a number from " + min + " to " + max).replace(".0", ""));
    }
    return value;
  }

  public long integer(long min, long max) {
    if (!node.isNumber()
        || !node.canConvertToLong()
        || node.asLong() < min
        || node.asLong() > max) {
      throw refuse("must be an integer from " + min + " to " + max);
    }
    return node.asLong();
  }

  /** The length of an array; 0 if it is absent. */
  public int length(int max) {
    if (!isAbsent() && (!node.isArray() || node.size() > max)) {
      throw refuse("must be an array of at most " + max + " items");
    }
    return node.size();
  }
}
