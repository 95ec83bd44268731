package network.assay.oracle.tools.device.trace;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.telemetry.Field;

/**
 * A column's name, split into lower-case words without accents, and the unit in its brackets.
 *
 * @param column counted from zero
 * @param qualifier the words in its other brackets
 * @param mapped whether the user gave this name
 */
record Heading(
    int column, String text, List<String> words, String unit, String qualifier, boolean mapped) {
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

  private static final Pattern OTHER_SENSOR =
      Pattern.compile("(in|indoor|inside|memory|gust)|sensor(memory|hbm.*)");
  private static final int CLASS_MATCH = 1_000;
  private static final int LOOSE_MATCH = 2_000;
  private static final int LENGTH_MAX = 200;

  static Heading of(int column, String cell, String unitBelow) {
    String text = cell.substring(0, Math.min(cell.length(), LENGTH_MAX));
    List<String> inBrackets =
        new ArrayList<>(BRACKETS.matcher(text).results().map(found -> found.group(1)).toList());
    String unit =
        inBrackets.reversed().stream()
            .filter(each -> Unit.of(each).isPresent())
            .findFirst()
            .orElse(
                inBrackets.isEmpty() || Unit.of(unitBelow).isPresent()
                    ? unitBelow.replaceAll("[\\[\\]()]", "")
                    : inBrackets.getLast());
    inBrackets.removeIf(each -> Unit.of(each).isPresent());
    // Data loggers put their processing after the unit.
    String name = BRACKETS.matcher(text).replaceAll(" ").replaceFirst("_(Avg|Smp)$", "");
    return new Heading(
        column,
        text,
        words(name.replace("%", " pct")),
        unit,
        String.join("", words(inBrackets.toString())),
        false);
  }

  Heading renamed(String name) {
    Heading given = of(column, name, unit);
    return new Heading(column, given.text, given.words, given.unit, "", true);
  }

  /** The option that renames this column, quoted for a shell. */
  String option(String name) {
    return "--map '" + (column + 1) + "=" + name + "'";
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
        .or(() -> Unit.of(lastWords(suffix), field))
        .or(() -> vendorName(field).flatMap(known -> Unit.of(known.unit, field)));
  }

  private Optional<Heading> vendorName(Field field) {
    List<String> spellings =
        List.of(String.join("", words) + qualifier, String.join("", ownWords(field)) + qualifier);
    return Vendors.headings(field).stream()
        .filter(known -> spellings.contains(String.join("", known.words)))
        .findFirst();
  }

  boolean isVendorName(Field field) {
    return vendorName(field).isPresent();
  }

  /** Whether this column is known to suit the field better than the other, which also fits it. */
  boolean isPreferredTo(Heading other, Field field) {
    return rank(field) < Math.min(CLASS_MATCH, other.rank(field));
  }

  private List<String> ownWords(Field field) {
    return words.subList(0, words.size() - suffixWords(field));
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

  /** Whether it names a field that has another unit, but gives it in percent. */
  boolean isShareOf(Field field) {
    return unit.equals("%")
        && rank(field) == NO_MATCH
        && new Heading(column, text, words, "", qualifier, mapped).rank(field) != NO_MATCH;
  }

  /** How well the heading names the field: lower is better. */
  int rank(Field field) {
    if (Unit.of(field.unit()).isPresent()
        && Unit.of(unit).filter(u -> !u.fits(field)).isPresent()) {
      return NO_MATCH;
    }
    List<String> own = ownWords(field);
    if (OTHER_SENSOR.matcher(qualifier).matches()
        || (!own.isEmpty() && own.getFirst().equals("in"))) {
      return NO_MATCH;
    }
    int rank =
        vendorName(field)
            .map(Vendors.headings(field)::indexOf)
            .orElseGet(() -> classRank(field, own));
    return mapped && rank != NO_MATCH ? -1 : rank;
  }

  private static int classRank(Field field, List<String> own) {
    List<String> names = new ArrayList<>(List.of(field.name()));
    names.addAll(field.aliases());
    int best = NO_MATCH;
    for (int i = 0; i < names.size() && !own.isEmpty(); i++) {
      List<String> name = words(names.get(i));
      if (String.join("", name).equals(String.join("", own))) {
        return CLASS_MATCH + i;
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
