package network.assay.oracle.inference.chat.grammar;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Parses the GBNF that {@link Grammar} writes. A rule is parsed when it is first used. */
final class GbnfRules {
  static final int UNBOUNDED = Integer.MAX_VALUE;

  sealed interface Symbol {}

  /** One character that is in one of the ranges or, if negated, in none. */
  record Characters(List<Range> ranges, boolean negated) implements Symbol {
    boolean contains(int point) {
      return negated
          != ranges.stream().anyMatch(range -> range.first() <= point && point <= range.last());
    }
  }

  record Range(int first, int last) {}

  record Rule(String name) implements Symbol {}

  record Repeat(Symbol symbol, int min, int max) implements Symbol {}

  private final Map<String, String> bodies = new HashMap<>();
  private final Map<String, List<List<Symbol>>> parsed = new HashMap<>();
  private String body = "";
  private int at;

  GbnfRules(String grammar) {
    grammar
        .lines()
        .map(line -> line.split(" ::= ", 2))
        .forEach(rule -> bodies.put(rule[0], rule[1]));
  }

  /** The alternatives of a rule, each a sequence of symbols. */
  List<List<Symbol>> alternatives(Rule rule) {
    List<List<Symbol>> known = parsed.get(rule.name());
    if (known == null) {
      body = Objects.requireNonNull(bodies.get(rule.name()), rule.name());
      at = 0;
      known = readAlternatives();
      parsed.put(rule.name(), known);
    }
    return known;
  }

  private List<List<Symbol>> readAlternatives() {
    List<List<Symbol>> alternatives = new ArrayList<>(List.of(new ArrayList<>()));
    while (at < body.length() && !skip(')')) {
      List<Symbol> sequence = alternatives.getLast();
      switch (body.charAt(at++)) {
        case ' ' -> {}
        case '|' -> alternatives.add(new ArrayList<>());
        case '(' -> sequence.add(group(readAlternatives()));
        case '"' -> sequence.add(group(List.of(readLiteral())));
        case '[' -> sequence.add(readClass());
        case '.' -> sequence.add(new Characters(List.of(), true));
        case '?' -> sequence.add(new Repeat(sequence.removeLast(), 0, 1));
        case '*' -> sequence.add(new Repeat(sequence.removeLast(), 0, UNBOUNDED));
        case '{' -> sequence.add(readRepeat(sequence.removeLast()));
        default -> sequence.add(readName());
      }
    }
    return alternatives;
  }

  /** Makes a rule of a group. No other name starts with a parenthesis. */
  private Rule group(List<List<Symbol>> alternatives) {
    Rule rule = new Rule("(" + parsed.size());
    parsed.put(rule.name(), alternatives);
    return rule;
  }

  private List<Symbol> readLiteral() {
    List<Symbol> characters = new ArrayList<>();
    while (!skip('"')) {
      int point = readCharacter();
      characters.add(new Characters(List.of(new Range(point, point)), false));
    }
    return characters;
  }

  private Characters readClass() {
    boolean negated = skip('^');
    List<Range> ranges = new ArrayList<>();
    while (!skip(']')) {
      int first = readCharacter();
      boolean isRange = !body.startsWith("-]", at) && skip('-');
      ranges.add(new Range(first, isRange ? readCharacter() : first));
    }
    return new Characters(ranges, negated);
  }

  private int readCharacter() {
    if (!skip('\\')) {
      return body.charAt(at++);
    }
    char escape = body.charAt(at++);
    return switch (escape) {
      case 'x' -> readHex(2);
      case 'u' -> readHex(4);
      case 'U' -> readHex(8);
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      default -> escape;
    };
  }

  private int readHex(int digits) {
    at += digits;
    return Integer.parseInt(body, at - digits, at, 16);
  }

  private Repeat readRepeat(Symbol symbol) {
    int end = body.indexOf('}', at);
    List<String> bounds = List.of(body.substring(at, end).split(",", -1));
    at = end + 1;
    int max = bounds.getLast().isEmpty() ? UNBOUNDED : Integer.parseInt(bounds.getLast());
    return new Repeat(symbol, Integer.parseInt(bounds.getFirst()), max);
  }

  private Rule readName() {
    int start = at - 1;
    while (at < body.length() && Character.isLetterOrDigit(body.charAt(at))) {
      at++;
    }
    return new Rule(body.substring(start, at));
  }

  private boolean skip(char expected) {
    boolean found = body.charAt(at) == expected;
    at += found ? 1 : 0;
    return found;
  }
}
