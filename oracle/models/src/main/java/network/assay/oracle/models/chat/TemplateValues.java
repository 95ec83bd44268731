package network.assay.oracle.models.chat;

import java.util.List;
import java.util.Map;
import network.assay.oracle.models.chat.TemplateRun.Namespace;
import network.assay.oracle.models.chat.TemplateRun.Special;
import network.assay.oracle.models.chat.TemplateRun.Unsupported;

/**
 * The operations on a template's values. Each throws {@link Unsupported} where implementations of
 * Jinja could differ: nothing is converted, and no string is measured or indexed.
 */
final class TemplateValues {
  private static final String SPACE = " \t\r\n";

  /** llama.cpp calculates with doubles. */
  private static final long NUMBER_MAX = 1L << 31;

  private TemplateValues() {}

  static <T> T as(Class<T> type, Object value) {
    require(type.isInstance(value));
    return type.cast(value);
  }

  static void require(boolean supported) {
    if (!supported) {
      throw new Unsupported();
    }
  }

  static boolean isTrue(Object value) {
    return switch (value) {
      case Boolean flag -> flag;
      case String text -> !text.isEmpty();
      case Long number -> number != 0;
      case List<?> list -> !list.isEmpty();
      case Map<?, ?> map -> !map.isEmpty();
      case Special _ -> false;
      default -> throw new Unsupported();
    };
  }

  static Object binary(String operator, Object left, Object right) {
    return switch (operator) {
      case "==" -> areEqual(left, right);
      case "!=" -> !areEqual(left, right);
      case "in" -> contains(right, left);
      case "not in" -> !contains(right, left);
      case "~" -> as(String.class, left) + as(String.class, right);
      default ->
          operator.equals("+") && left instanceof String text
              ? text + as(String.class, right)
              : arithmetic(operator, as(Long.class, left), as(Long.class, right));
    };
  }

  private static Object arithmetic(String operator, long left, long right) {
    require(Math.abs(left) < NUMBER_MAX && Math.abs(right) < NUMBER_MAX);
    require(!operator.equals("%") || (left >= 0 && right > 0));
    return switch (operator) {
      case "+" -> left + right;
      case "-" -> left - right;
      case "%" -> left % right;
      case "<" -> left < right;
      case ">" -> left > right;
      case "<=" -> left <= right;
      case ">=" -> left >= right;
      default -> throw new Unsupported();
    };
  }

  private static boolean areEqual(Object left, Object right) {
    require(
        left instanceof String
            ? right instanceof String || right instanceof Special
            : left instanceof Special
                ? right instanceof String
                : (left instanceof Long || left instanceof Boolean)
                    && left.getClass() == right.getClass());
    return left.equals(right);
  }

  private static boolean contains(Object container, Object item) {
    String text = as(String.class, item);
    // A long needle could make the search quadratic.
    require(!text.isEmpty() && text.length() <= 64);
    return switch (container) {
      case String whole -> whole.contains(text);
      case Map<?, ?> map -> map.containsKey(text);
      case List<?> list -> list.stream().anyMatch(each -> areEqual(each, text));
      default -> throw new Unsupported();
    };
  }

  static Object member(Object owner, Object key) {
    if (owner instanceof List<?> list) {
      long index = as(Long.class, key);
      require(index >= -list.size() && index < list.size());
      return list.get(Math.floorMod(index, list.size()));
    }
    Map<?, ?> fields = owner instanceof Namespace space ? space.fields() : as(Map.class, owner);
    Object value = fields.get(as(String.class, key));
    require(value != Special.UNKNOWN);
    return value == null ? Special.UNDEFINED : value;
  }

  /** An absent bound is {@link Special#NONE}. */
  static Object slice(Object owner, Object from, Object to, Object step) {
    List<?> list = as(List.class, owner);
    if (step != Special.NONE) {
      require(step.equals(-1L) && from == Special.NONE && to == Special.NONE);
      return List.copyOf(list.reversed());
    }
    int start = from == Special.NONE ? 0 : bound(from, list.size());
    int end = to == Special.NONE ? list.size() : bound(to, list.size());
    require(start <= end);
    return list.subList(start, end);
  }

  private static int bound(Object value, int size) {
    long index = as(Long.class, value);
    require(index >= -size && index <= size);
    return (int) (index < 0 ? index + size : index);
  }

  static boolean test(String name, Object value) {
    return switch (name) {
      case "defined" -> value != Special.UNDEFINED;
      case "undefined" -> value == Special.UNDEFINED;
      case "none" -> value == Special.NONE;
      case "string" -> value instanceof String;
      case "true" -> value.equals(true);
      case "false" -> value.equals(false);
      default -> throw new Unsupported();
    };
  }

  static Object filter(String name, Object value) {
    return switch (name) {
      case "trim" -> method("strip", value, List.of());
      case "length" -> (long) as(List.class, value).size();
      default -> throw new Unsupported();
    };
  }

  static Object method(String name, Object owner, List<Object> arguments) {
    String text = as(String.class, owner);
    require(arguments.size() <= 1);
    String argument = arguments.isEmpty() ? SPACE : as(String.class, arguments.getFirst());
    require(!argument.isEmpty() && (!arguments.isEmpty() || name.endsWith("strip")));
    return switch (name) {
      case "startswith" -> text.startsWith(argument);
      case "endswith" -> text.endsWith(argument);
      case "strip" -> stripEnd(stripStart(text, argument), argument);
      case "lstrip" -> stripStart(text, argument);
      case "rstrip" -> stripEnd(text, argument);
      default -> throw new Unsupported();
    };
  }

  private static String stripStart(String text, String characters) {
    int start = 0;
    while (start < text.length() && isStripped(text.charAt(start), characters)) {
      start++;
    }
    return text.substring(start);
  }

  private static String stripEnd(String text, String characters) {
    int end = text.length();
    while (end > 0 && isStripped(text.charAt(end - 1), characters)) {
      end--;
    }
    return text.substring(0, end);
  }

  /** Which other characters are white space depends on the implementation. */
  private static boolean isStripped(char character, String characters) {
    require(characters.equals(SPACE) || characters.equals("\n"));
    require(
        SPACE.indexOf(character) >= 0
            || !(Character.isSpaceChar(character) || Character.isISOControl(character)));
    return characters.indexOf(character) >= 0;
  }
}
