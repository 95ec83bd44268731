package network.assay.oracle.inference.chat.cost;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the structure of any pattern. Whether the pattern is valid is for the renderer to decide,
 * so unknown syntax counts as literal text.
 */
final class RegexReader {
  private static final int DEPTH_MAX = 64;
  private static final Pattern QUANTIFIER =
      Pattern.compile("(?:([*+?])|\\{ *(\\d+) *(, *(\\d*) *)?})\\??");
  private static final Pattern GROUP = Pattern.compile("\\((?:\\?(<?[=!]|:|P?<\\w+>))?");
  private static final Pattern HEX =
      Pattern.compile("x(\\p{XDigit}{2})|u(\\p{XDigit}{4})|u\\{(\\p{XDigit}{1,6})}");

  private final String text;
  private final String field;
  private int at;
  private int depth;
  private boolean isUsual;

  /**
   * A pattern.
   *
   * @param isAutomaton whether xgrammar is sure to build a finite automaton for it, and not rules
   */
  record Parsed(Regex regex, boolean isAutomaton) {}

  private RegexReader(String text, String field) {
    this.text = text;
    this.field = field;
    this.isUsual = text.chars().allMatch(each -> each >= ' ' && each <= '~');
  }

  static Parsed read(String pattern, String field) {
    RegexReader reader = new RegexReader(pattern, field);
    Regex regex = reader.choice();
    return new Parsed(regex, reader.isUsual && regex.hasPlainMatch());
  }

  private Regex choice() {
    if (++depth > DEPTH_MAX) {
      throw SchemaCost.refusal(field, "has a pattern with more than " + DEPTH_MAX + " levels");
    }
    List<Regex> options = new ArrayList<>();
    do {
      List<Regex> parts = new ArrayList<>();
      while (at < text.length() && !isNext("|") && !(depth > 1 && isNext(")"))) {
        parts.add(repeated(atom()));
      }
      options.add(new Regex.Sequence(parts));
    } while (skip("|"));
    depth--;
    return new Regex.Choice(options);
  }

  private Regex repeated(Regex body) {
    Matcher count = read(QUANTIFIER);
    if (!count.hasMatch()) {
      return body;
    }
    if (read(QUANTIFIER).hasMatch()) {
      throw SchemaCost.refusal(field, "has a pattern with two quantifiers in a row");
    }
    String sign = count.group(1);
    if (sign != null) {
      return new Regex.Repeat(body, sign.equals("+") ? 1 : 0, 1, !sign.equals("?"));
    }
    int min = number(count.group(2));
    String max = Objects.requireNonNullElse(count.group(4), count.group(2));
    int copies = Math.max(1, Math.max(min, max.isEmpty() ? 0 : number(max)));
    return new Regex.Repeat(body, min, copies, max.isEmpty());
  }

  private static int number(String digits) {
    return digits.length() < 10 ? Integer.parseInt(digits) : Integer.MAX_VALUE;
  }

  private Regex atom() {
    Matcher group = read(GROUP);
    if (group.hasMatch()) {
      Regex inner = choice();
      isUsual &= skip(")");
      String kind = Objects.requireNonNullElse(group.group(1), "");
      // xgrammar ignores a lookahead, and refuses a lookbehind.
      return kind.endsWith("=") || kind.endsWith("!") ? Regex.empty() : inner;
    }
    if (skip("^") || skip("$")) {
      isUsual &= !QUANTIFIER.matcher(text).region(at, text.length()).lookingAt();
      return Regex.empty();
    }
    isUsual &= "]{})*+?".indexOf(text.charAt(at)) < 0;
    return new Regex.Step(skip(".") ? Characters.ANY : skip("[") ? characterClass() : member());
  }

  private Characters characterClass() {
    boolean negated = skip("^");
    List<Characters.Range> ranges = new ArrayList<>();
    while (at < text.length() && !skip("]")) {
      List<Characters.Range> first = member().ranges();
      ranges.addAll(first);
      if (first.size() == 1 && at + 1 < text.length() && !isNext("-]") && skip("-")) {
        List<Characters.Range> last = member().ranges();
        ranges.addAll(last);
        ranges.add(
            isOneCharacter(first) && isOneCharacter(last)
                ? new Characters.Range(first.getFirst().first(), last.getFirst().last())
                : new Characters.Range('-', '-'));
        isUsual &= ranges.getLast().first() <= ranges.getLast().last();
      }
    }
    isUsual &= !ranges.isEmpty();
    return new Characters(ranges, negated);
  }

  private static boolean isOneCharacter(List<Characters.Range> ranges) {
    return ranges.size() == 1 && ranges.getFirst().first() == ranges.getFirst().last();
  }

  private Characters member() {
    if (at + 1 == text.length() || !skip("\\")) {
      return single(next());
    }
    Matcher hex = read(HEX);
    if (hex.hasMatch()) {
      return single(Integer.parseInt(hex.group().replaceAll("[xu{}]", ""), 16));
    }
    return escaped(next());
  }

  private Characters escaped(int letter) {
    return switch (letter) {
      case 'd' -> Characters.DIGITS;
      case 'D' -> Characters.DIGITS.complement();
      case 'w' -> Characters.WORD;
      case 'W' -> Characters.WORD.complement();
      case 's' -> Characters.SPACE;
      case 'S' -> Characters.SPACE.complement();
      case 't', 'n', 'v', 'f', 'r' -> single('\t' + "tnvfr".indexOf(letter));
      default -> {
        isUsual &= !Character.isLetterOrDigit(letter);
        yield single(letter);
      }
    };
  }

  private static Characters single(int codePoint) {
    return Characters.of(codePoint, codePoint);
  }

  private int next() {
    int codePoint = text.codePointAt(at);
    at += Character.charCount(codePoint);
    return codePoint;
  }

  private Matcher read(Pattern syntax) {
    Matcher matcher = syntax.matcher(text).region(at, text.length());
    at = matcher.lookingAt() ? matcher.end() : at;
    return matcher;
  }

  private boolean isNext(String symbol) {
    return text.startsWith(symbol, at);
  }

  private boolean skip(String symbol) {
    boolean found = isNext(symbol);
    at += found ? symbol.length() : 0;
    return found;
  }
}
