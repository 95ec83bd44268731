package network.assay.oracle.inference.chat.grammar;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import network.assay.oracle.inference.chat.grammar.Terms.Term;

/**
 * A deterministic automaton for the characters of a JSON string or number. Every state that it
 * keeps can reach an end.
 */
final class Automaton {
  private static final int STATES_MAX = 5000;
  private static final int END = Character.MAX_CODE_POINT + 1;

  /** Other control characters are never written. */
  private static final String ESCAPED = "\"\\\t\n\r";

  private static final String ESCAPES = "\"\\tnr";

  private record Span(int first, int last) {}

  private final Term start;
  private final Map<Term, Map<Term, List<Span>>> edges = new LinkedHashMap<>();

  Automaton(Terms terms, Term start) {
    this.start = start;
    Steps states = new Steps("patterns and bounds", STATES_MAX);
    Map<Term, List<Term>> sources = new HashMap<>();
    for (Deque<Term> open = new ArrayDeque<>(List.of(start)); !open.isEmpty(); ) {
      Term state = open.remove();
      if (!edges.containsKey(state)) {
        states.spend(1);
        Map<Term, List<Span>> targets = targets(terms, state);
        edges.put(state, targets);
        open.addAll(targets.keySet());
        targets
            .keySet()
            .forEach(target -> sources.computeIfAbsent(target, _ -> new ArrayList<>()).add(state));
      }
    }
    removeDeadEnds(sources);
  }

  private static Map<Term, List<Span>> targets(Terms terms, Term state) {
    SortedSet<Integer> boundaries = new TreeSet<>(List.of((int) ' ', END));
    ESCAPED.chars().forEach(character -> boundaries.addAll(List.of(character, character + 1)));
    terms.addBoundaries(state, boundaries);
    Map<Term, List<Span>> targets = new LinkedHashMap<>();
    int first = 0;
    for (int next : boundaries) {
      if (first >= ' ' || ESCAPED.indexOf(first) >= 0) {
        targets
            .computeIfAbsent(terms.after(state, first), _ -> new ArrayList<>())
            .add(new Span(first, next - 1));
      }
      first = next;
    }
    return targets;
  }

  private void removeDeadEnds(Map<Term, List<Term>> sources) {
    Set<Term> live = new HashSet<>();
    Deque<Term> open =
        new ArrayDeque<>(edges.keySet().stream().filter(state -> state.matchesEmpty).toList());
    while (!open.isEmpty()) {
      Term state = open.remove();
      if (live.add(state)) {
        open.addAll(sources.getOrDefault(state, List.of()));
      }
    }
    edges.keySet().retainAll(live);
    edges.values().forEach(targets -> targets.keySet().retainAll(live));
  }

  boolean isEmpty() {
    return edges.isEmpty();
  }

  /** The most alternatives in any of its rules. */
  int width() {
    return 1 + edges.values().stream().mapToInt(Map::size).max().orElse(0) + ESCAPED.length();
  }

  /** Adds a rule for each state, and returns the name of the first. */
  String addTo(Grammar grammar) {
    Map<Term, String> names = new HashMap<>();
    Function<Term, String> name = state -> names.computeIfAbsent(state, _ -> grammar.rule(""));
    edges.forEach((state, targets) -> {
      StringJoiner exits =
          new StringJoiner(" | ", "(", state.matchesEmpty ? ")?" : ")").setEmptyValue("\"\"");
      String loop = "";
      for (var target : targets.entrySet()) {
        if (target.getKey().equals(state)) {
          loop = characters(target.getValue()) + "* ";
        } else {
          exits.add(characters(target.getValue()) + " " + name.apply(target.getKey()));
        }
      }
      grammar.redefine(name.apply(state), loop + exits);
    });
    return name.apply(start);
  }

  private static String characters(List<Span> spans) {
    List<Span> plain = new ArrayList<>();
    StringBuilder escapes = new StringBuilder();
    for (Span span : spans) {
      int escape = ESCAPED.indexOf(span.first);
      if (escape >= 0) {
        escapes.append(Grammar.inClass(ESCAPES.charAt(escape)));
      } else {
        boolean adjoins = !plain.isEmpty() && plain.getLast().last + 1 == span.first;
        plain.add(adjoins ? new Span(plain.removeLast().first, span.last) : span);
      }
    }
    String unescaped =
        plain.stream()
            .map(span ->
                Grammar.inClass(span.first)
                    + (span.first == span.last ? "" : "-" + Grammar.inClass(span.last)))
            .collect(Collectors.joining("", "[", "]"));
    return escapes.isEmpty()
        ? unescaped
        : "("
            + (plain.isEmpty() ? "" : unescaped + " | ")
            + Grammar.literal("\\")
            + " ["
            + escapes
            + "])";
  }
}
