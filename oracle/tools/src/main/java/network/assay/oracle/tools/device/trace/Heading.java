package network.assay.oracle.tools.device.trace;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.telemetry.Field;

/**
 * A column's name, split into lower-case words without accents, and the unit in its brackets.
 *
 * @param column counted from zero
 */
record Heading(int column, String text, List<String> words, String unit) {
  static final int NO_MATCH = Integer.MAX_VALUE;

  private static final Pattern BRACKETS = Pattern.compile("[\\[(]([^\\])]*)[\\])]");
  private static final Pattern BOUNDARY =
      Pattern.compile(
          "[^\\p{L}\\d]+|(?<=\\p{Ll}{2})(?=\\p{Lu})|(?<=\\p{L})(?=\\d)|(?<=\\d)(?=\\p{L})");

  /** Words that do not change which quantity a column holds. */
  private static final Pattern NEUTRAL =
      Pattern.compile(
          "\\d+|m|gpu|core|edge|avg|average|mean|value|current|sensor|measured|instant|draw|out"
              + "|outdoor|outside|air|ambient|surface|gps|position|vehicle|inv|inverter|ac|pv|deg"
              + "|degrees|in|hourly|system");

  private static final int LOOSE_MATCH = 100;
  private static final int LENGTH_MAX = 200;

  static Heading of(int column, String cell, String unitBelow) {
    String text = cell.substring(0, Math.min(cell.length(), LENGTH_MAX));
    Matcher brackets = BRACKETS.matcher(text);
    String unit = brackets.find() ? brackets.group(1) : unitBelow.replaceAll("[\\[\\]()]", "");
    return new Heading(column, text, words(brackets.replaceAll(" ").replace("%", " pct")), unit);
  }

  private static List<String> words(String text) {
    String plain = Normalizer.normalize(text, Normalizer.Form.NFKD).replaceAll("\\p{M}", "");
    return BOUNDARY
        .splitAsStream(plain)
        .filter(word -> !word.isEmpty())
        .map(word -> word.toLowerCase(Locale.ROOT))
        .toList();
  }

  /** The words, separated by spaces. */
  String name() {
    return String.join(" ", words);
  }

  String label() {
    return text.isEmpty() ? "column " + (column + 1) : "\"" + text + "\"";
  }

  /**
   * The unit in brackets or at the end of the name, as in {@code power_kW}, if it fits the field.
   */
  Optional<Unit> unitFor(Field field) {
    int suffix = suffixWords(field);
    String last = text.replaceFirst(".*[^\\p{L}]", "");
    return Unit.of(unit, field)
        .or(() -> suffix == 1 ? Unit.of(last, field) : Optional.empty())
        .or(() -> Unit.of(lastWords(suffix), field));
  }

  private int suffixWords(Field field) {
    for (int count = Math.min(3, words.size() - 1); count > 0; count--) {
      if (Unit.of(lastWords(count), field).isPresent()) {
        return count;
      }
    }
    return 0;
  }

  private String lastWords(int count) {
    return String.join("", words.subList(words.size() - count, words.size()));
  }

  /** How well the heading names the field: lower is better. */
  int rank(Field field) {
    if (Unit.of(field.unit()).isPresent()
        && Unit.of(unit).filter(u -> !u.fits(field)).isPresent()) {
      return NO_MATCH;
    }
    List<String> own = words.subList(0, words.size() - suffixWords(field));
    List<String> names = new ArrayList<>(List.of(field.name()));
    names.addAll(field.aliases());
    int best = NO_MATCH;
    for (int i = 0; i < names.size() && !own.isEmpty(); i++) {
      List<String> name = words(names.get(i));
      if (String.join("", name).equals(String.join("", own))) {
        return i;
      }
      if (!essence(own).isEmpty() && essence(own).equals(essence(name))) {
        best = Math.min(best, LOOSE_MATCH + i);
      }
    }
    return best;
  }

  private static List<String> essence(List<String> words) {
    return words.stream().filter(word -> !NEUTRAL.matcher(word).matches()).sorted().toList();
  }
}
