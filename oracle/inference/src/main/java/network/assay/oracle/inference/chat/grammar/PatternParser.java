package network.assay.oracle.inference.chat.grammar;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.grammar.Terms.Term;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Reads an ECMAScript regular expression. Back references, lookbehind, word boundaries and Unicode
 * properties are refused.
 */
final class PatternParser {
  private static final int CHARS_MAX = 2000;
  private static final int DEPTH_MAX = 32;
  private static final int OPTIONAL_PARTS_MAX = 256;
  private static final Pattern QUANTIFIER = Pattern.compile("(?:([*+?])|\\{(\\d+)(,(\\d*))?})\\??");
  private static final Pattern GROUP = Pattern.compile("\\((?:\\?([:=!]|P?<\\w+>))?");
  private static final Pattern HEX =
      Pattern.compile("x\\p{XDigit}{2}|u(?![dD][89a-fA-F])\\p{XDigit}{4}");

  // The first and last character of each range.
  private static final String LINE_ENDS = "\n\n\r\r\u2028\u2029";
  private static final List<String> CLASSES =
      List.of(
          "09",
          "09AZ__az",
          "\t\r  \u00a0\u00a0\u1680\u1680\u2000\u200a\u2028\u2029\u202f\u202f\u205f\u205f\u3000\u3000\ufeff\ufeff");

  private enum Position {
    START,
    LATER,
    EITHER
  }

  /**
   * A part of a pattern. An assertion depends on what surrounds it, so it is not a term by itself.
   *
   * @param consumed the characters that the part reads, without its assertions
   * @param before joins the part to the rest of the string
   */
  private record Part(Term consumed, boolean asserts, BiFunction<Position, Term, Term> before) {}

  private final Terms terms;
  private final Fields source;
  private final String text;
  private int at;
  private int depth;
  private int optionalParts;

  private PatternParser(Terms terms, Fields source) {
    this.terms = terms;
    this.source = source;
    this.text = source.text();
  }

  /** The strings that contain a match. */
  static Term search(Terms terms, Fields pattern) {
    Part part = new PatternParser(terms, pattern).all();
    Term skipped = terms.concat(terms.anyCharacter, terms.anything);
    return terms.or(
        List.of(
            part.before.apply(Position.START, terms.anything),
            terms.concat(skipped, part.before.apply(Position.LATER, terms.anything))));
  }

  /** The strings that one of our own patterns matches from start to end. */
  static Term whole(Terms terms, String pattern) {
    return new PatternParser(terms, new Fields(JsonNodeFactory.instance.stringNode(pattern), ""))
        .all()
        .before
        .apply(Position.START, terms.empty);
  }

  private Part all() {
    require(text.length() <= CHARS_MAX, "more than " + CHARS_MAX + " characters");
    Part part = alternatives();
    require(at == text.length(), "an unmatched parenthesis");
    return part;
  }

  private Part alternatives() {
    require(++depth <= DEPTH_MAX, "too many nested groups");
    List<Part> options = new ArrayList<>();
    do {
      options.add(sequence());
    } while (skip("|"));
    depth--;
    return either(options);
  }

  private Part either(List<Part> options) {
    Term consumed = terms.or(options.stream().map(Part::consumed).toList());
    return options.stream().noneMatch(Part::asserts)
        ? plain(consumed)
        : new Part(
            consumed,
            true,
            (position, rest) ->
                terms.or(
                    options.stream().map(option -> option.before.apply(position, rest)).toList()));
  }

  private Part sequence() {
    List<Part> parts = new ArrayList<>();
    while (at < text.length() && text.charAt(at) != '|' && text.charAt(at) != ')') {
      parts.add(quantified(atom()));
      // A derivative recurses once for each of these.
      require(
          !parts.getLast().consumed.matchesEmpty || ++optionalParts <= OPTIONAL_PARTS_MAX,
          "too many optional parts");
    }
    Term consumed = terms.empty;
    for (Part part : parts.reversed()) {
      consumed = terms.concat(part.consumed, consumed);
    }
    return parts.stream().noneMatch(Part::asserts)
        ? plain(consumed)
        : new Part(consumed, true, (position, rest) -> chain(parts, position, rest));
  }

  private Term chain(List<Part> parts, Position first, Term rest) {
    List<Position> positions = new ArrayList<>(List.of(first));
    for (Part part : parts) {
      boolean stays = positions.getLast() == Position.LATER || part.consumed.equals(terms.empty);
      positions.add(
          stays
              ? positions.getLast()
              : part.consumed.matchesEmpty ? Position.EITHER : Position.LATER);
    }
    Term joined = rest;
    for (int i = parts.size() - 1; i >= 0; i--) {
      joined = parts.get(i).before.apply(positions.get(i), joined);
    }
    return joined;
  }

  private Part quantified(Part part) {
    Matcher count = read(QUANTIFIER);
    if (!count.hasMatch()) {
      return part;
    }
    String sign = Objects.requireNonNullElse(count.group(1), "");
    if (sign.equals("?")) {
      return either(List.of(part, plain(terms.empty)));
    }
    require(!part.asserts, "an assertion inside a repetition");
    int min = sign.isEmpty() ? number(count.group(2)) : sign.equals("+") ? 1 : 0;
    int max =
        !sign.isEmpty() ? Terms.UNBOUNDED : count.group(3) == null ? min : number(count.group(4));
    return plain(terms.repeat(part.consumed, min, max));
  }

  private int number(String digits) {
    require(digits.length() < 10, "a count that is too large");
    return digits.isEmpty() ? Terms.UNBOUNDED : Integer.parseInt(digits);
  }

  private Part atom() {
    Matcher group = read(GROUP);
    if (group.hasMatch()) {
      return group(Objects.requireNonNullElse(group.group(1), ""));
    }
    if (skip("^")) {
      return assertion(position -> {
        require(position != Position.EITHER, "a ^ after an optional part");
        return position == Position.START ? terms.anything : terms.none;
      });
    }
    if (skip("$")) {
      return assertion(_ -> terms.empty);
    }
    require(!read(QUANTIFIER).hasMatch(), "flags, a lookbehind or a misplaced quantifier");
    return plain(
        skip(".") ? except(ranges(LINE_ENDS)) : skip("[") ? characterClass() : member(false));
  }

  private Part group(String kind) {
    Part inner = alternatives();
    require(skip(")"), "an unmatched parenthesis");
    return switch (kind) {
      case "=" -> assertion(position -> inner.before.apply(position, terms.anything));
      case "!" -> assertion(position -> terms.not(inner.before.apply(position, terms.anything)));
      default -> inner;
    };
  }

  private Term characterClass() {
    boolean negated = skip("^");
    List<Term> members = new ArrayList<>();
    while (!skip("]")) {
      members.add(member(true));
    }
    return negated ? except(terms.or(members)) : terms.or(members);
  }

  private Term member(boolean inClass) {
    int shorthand = shorthandAt(at);
    if (shorthand >= 0) {
      at += 2;
      Term members = ranges(CLASSES.get(shorthand % CLASSES.size()));
      return shorthand < CLASSES.size() ? members : except(members);
    }
    int first = character();
    int last =
        inClass && !text.startsWith("-]", at) && shorthandAt(at + 1) < 0 && skip("-")
            ? character()
            : first;
    require(first <= last, "a reversed range");
    return terms.range(first, last);
  }

  private int shorthandAt(int index) {
    return text.startsWith("\\", index) && index + 1 < text.length()
        ? "dwsDWS".indexOf(text.charAt(index + 1))
        : -1;
  }

  private int character() {
    if (!skip("\\")) {
      return next();
    }
    Matcher hex = read(HEX);
    if (hex.hasMatch()) {
      return Integer.parseInt(hex.group().substring(1), 16);
    }
    int escaped = next();
    int control = "tnvfr".indexOf(escaped);
    require(
        control >= 0 || escaped > 'z' || !Character.isLetterOrDigit(escaped),
        "the escape \\" + Character.toString(escaped));
    return control >= 0 ? '\t' + control : escaped;
  }

  private int next() {
    require(at < text.length(), "an unfinished class or escape");
    int character = text.codePointAt(at);
    at += Character.charCount(character);
    return character;
  }

  private Term ranges(String ends) {
    return terms.or(
        IntStream.range(0, ends.length() / 2)
            .mapToObj(i -> terms.range(ends.charAt(2 * i), ends.charAt(2 * i + 1)))
            .toList());
  }

  private Term except(Term characters) {
    return terms.and(List.of(terms.anyCharacter, terms.not(characters)));
  }

  private Part plain(Term term) {
    return new Part(term, false, (_, rest) -> terms.concat(term, rest));
  }

  private Part assertion(Function<Position, Term> condition) {
    return new Part(
        terms.empty, true, (position, rest) -> terms.and(List.of(condition.apply(position), rest)));
  }

  private Matcher read(Pattern syntax) {
    Matcher matcher = syntax.matcher(text).region(at, text.length());
    at = matcher.lookingAt() ? matcher.end() : at;
    return matcher;
  }

  private boolean skip(String symbol) {
    boolean found = text.startsWith(symbol, at);
    at += found ? symbol.length() : 0;
    return found;
  }

  private void require(boolean supported, String what) {
    if (!supported) {
      throw source.refuse("cannot be enforced, because it has " + what);
    }
  }
}
