package network.assay.oracle.inference.chat.grammar;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Regular expressions with intersection and complement, and their Brzozowski derivatives. Equal
 * terms are one object, so the derivatives of a term are the states of a deterministic automaton.
 */
final class Terms {
  static final int UNBOUNDED = Integer.MAX_VALUE;

  private enum Kind {
    NONE,
    EMPTY,
    RANGE,
    CONCAT,
    OR,
    AND,
    NOT,
    REPEAT,
    MULTIPLE
  }

  /**
   * The numbers are the ends of a range, the counts of a repetition, or a remainder and its
   * divisor.
   */
  private record Node(Kind kind, List<Term> parts, int low, int high) {}

  /** A set of strings. */
  static final class Term {
    final boolean matchesEmpty;
    private final Node node;
    private final int id;
    private final Map<Integer, Term> derivatives = new HashMap<>();

    private Term(Node node, int id, boolean matchesEmpty) {
      this.node = node;
      this.id = id;
      this.matchesEmpty = matchesEmpty;
    }
  }

  final Term none;
  final Term empty;
  final Term anyCharacter;
  final Term anything;
  private final Map<Node, Term> known = new HashMap<>();
  private final Steps steps;

  Terms(Steps steps) {
    this.steps = steps;
    none = new Term(new Node(Kind.NONE, List.of(), 0, 0), -1, false);
    empty = new Term(new Node(Kind.EMPTY, List.of(), 0, 0), -2, true);
    anything = new Term(new Node(Kind.NOT, List.of(none), 0, 0), -3, true);
    anyCharacter =
        new Term(new Node(Kind.RANGE, List.of(), 0, Character.MAX_CODE_POINT), -4, false);
    known.put(anything.node, anything);
  }

  Term range(int first, int last) {
    return term(new Node(Kind.RANGE, List.of(), first, last), false);
  }

  /** Strings whose digits, read as one integer, are a multiple of the divisor. */
  Term multipleOf(int divisor) {
    return divisor == 1 ? anything : remainder(0, divisor);
  }

  private Term remainder(int remainder, int divisor) {
    return term(new Node(Kind.MULTIPLE, List.of(), remainder, divisor), remainder == 0);
  }

  Term concat(Term head, Term tail) {
    if (head.equals(none) || tail.equals(empty)) {
      return head;
    }
    if (tail.equals(none) || head.equals(empty)) {
      return tail;
    }
    return term(
        new Node(Kind.CONCAT, List.of(head, tail), 0, 0), head.matchesEmpty && tail.matchesEmpty);
  }

  Term or(List<Term> options) {
    return join(Kind.OR, options, none, anything);
  }

  Term and(List<Term> conditions) {
    if (conditions.contains(empty)) {
      return conditions.stream().allMatch(each -> each.matchesEmpty) ? empty : none;
    }
    return join(Kind.AND, conditions, anything, none);
  }

  Term not(Term term) {
    return term.node.kind == Kind.NOT
        ? term.node.parts.getFirst()
        : term(new Node(Kind.NOT, List.of(term), 0, 0), !term.matchesEmpty);
  }

  Term repeat(Term term, int min, int max) {
    if (min > max) {
      return none;
    }
    if (term.equals(anyCharacter) && min == 0 && max == UNBOUNDED) {
      return anything;
    }
    int least = term.matchesEmpty ? 0 : min;
    return max == 0 ? empty : term(new Node(Kind.REPEAT, List.of(term), least, max), least == 0);
  }

  boolean matches(Term term, String text) {
    Term rest = term;
    for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
      rest = after(rest, text.codePointAt(at));
    }
    return rest.matchesEmpty;
  }

  /** The derivative: what may follow this character. */
  Term after(Term term, int character) {
    steps.spend(1);
    Term rest = term.derivatives.get(character);
    if (rest == null) {
      rest = derive(term, character);
      term.derivatives.put(character, rest);
    }
    return rest;
  }

  private Term derive(Term term, int character) {
    Node node = term.node;
    List<Term> rests = new ArrayList<>();
    for (Term part : leading(node)) {
      rests.add(after(part, character));
    }
    return switch (node.kind) {
      case NONE, EMPTY -> none;
      case RANGE -> character >= node.low && character <= node.high ? empty : none;
      case CONCAT -> {
        rests.set(0, followedBy(rests.getFirst(), node.parts.getLast()));
        yield or(rests);
      }
      case OR -> or(rests);
      case AND -> and(rests);
      case NOT -> not(rests.getFirst());
      case REPEAT ->
          followedBy(
              rests.getFirst(),
              repeat(
                  node.parts.getFirst(),
                  Math.max(0, node.low - 1),
                  node.high == UNBOUNDED ? UNBOUNDED : node.high - 1));
      case MULTIPLE ->
          character >= '0' && character <= '9'
              ? remainder((node.low * 10 + character - '0') % node.high, node.high)
              : term;
    };
  }

  /** Distributes over alternatives, so that more states turn out equal. */
  private Term followedBy(Term head, Term tail) {
    return head.node.kind == Kind.OR
        ? or(head.node.parts.stream().map(option -> concat(option, tail)).toList())
        : concat(head, tail);
  }

  /** Adds the characters at which the derivative can differ from that of the character before. */
  void addBoundaries(Term term, Set<Integer> boundaries) {
    steps.spend(1);
    if (term.node.kind == Kind.RANGE) {
      boundaries.add(term.node.low);
      boundaries.add(term.node.high + 1);
    } else if (term.node.kind == Kind.MULTIPLE) {
      IntStream.rangeClosed('0', '9' + 1).forEach(boundaries::add);
    }
    for (Term part : leading(term.node)) {
      addBoundaries(part, boundaries);
    }
  }

  private static List<Term> leading(Node node) {
    return node.kind == Kind.CONCAT && !node.parts.getFirst().matchesEmpty
        ? node.parts.subList(0, 1)
        : node.parts;
  }

  private Term join(Kind kind, List<Term> terms, Term neutral, Term absorbing) {
    if (terms.contains(absorbing)) {
      return absorbing;
    }
    SortedSet<Term> parts = new TreeSet<>((one, other) -> Integer.compare(one.id, other.id));
    for (Term term : terms) {
      List<Term> flat = term.node.kind == kind ? term.node.parts : List.of(term);
      steps.spend(flat.size());
      parts.addAll(flat);
    }
    parts.remove(neutral);
    if (parts.size() < 2) {
      return parts.isEmpty() ? neutral : parts.first();
    }
    long matching = parts.stream().filter(part -> part.matchesEmpty).count();
    return term(
        new Node(kind, List.copyOf(parts), 0, 0),
        kind == Kind.OR ? matching > 0 : matching == parts.size());
  }

  private Term term(Node node, boolean matchesEmpty) {
    steps.spend(2);
    return known.computeIfAbsent(node, _ -> new Term(node, known.size(), matchesEmpty));
  }
}
