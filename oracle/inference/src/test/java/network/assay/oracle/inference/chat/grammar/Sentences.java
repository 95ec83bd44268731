package network.assay.oracle.inference.chat.grammar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads GBNF on its own, to write random sentences of a grammar and to recognise given ones. */
final class Sentences {
  private static final Pattern TOKEN =
      Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"|\\[(?:[^]\\\\]|\\\\.)*+]|\\{[\\d,]+}|\\w+|\\S");
  private static final Pattern CHARACTER = Pattern.compile("\\\\(?:x(..)|u(.{4})|U(.{8})|(.))|.");
  private static final int[] ALPHABET =
      IntStream.concat(IntStream.range(0, 127), "£é中😀".codePoints()).toArray();

  private sealed interface Node {}

  private record Text(String text) implements Node {}

  private record OneOf(List<Integer> characters) implements Node {}

  private record Rule(String name) implements Node {}

  private record Repeat(Node node, int min, int max) implements Node {}

  private record Options(List<List<Node>> sequences) implements Node {}

  private final Map<String, Node> rules = new HashMap<>();

  private final String grammar;

  Sentences(String grammar) {
    this.grammar = grammar;
    grammar
        .lines()
        .map(line -> line.split(" ::= ", 2))
        .forEach(rule -> rules.put(rule[0], options(TOKEN.matcher(rule[1]))));
  }

  private static Node options(Matcher tokens) {
    List<List<Node>> sequences = new ArrayList<>(List.of(new ArrayList<>()));
    while (tokens.find() && !tokens.group().equals(")")) {
      String token = tokens.group();
      String inner = token.length() > 1 ? token.substring(1, token.length() - 1) : "";
      List<Node> last = sequences.getLast();
      switch (token.charAt(0)) {
        case '|' -> sequences.add(new ArrayList<>());
        case '(' -> last.add(options(tokens));
        case '"' ->
            last.add(
                new Text(
                    CHARACTER
                        .matcher(inner)
                        .results()
                        .map(each -> Character.toString(point(each)))
                        .collect(Collectors.joining())));
        case '[' -> last.add(characters(token));
        case '.' -> last.add(new OneOf(IntStream.of(ALPHABET).boxed().toList()));
        case '?' -> last.add(new Repeat(last.removeLast(), 0, 1));
        case '*' -> last.add(new Repeat(last.removeLast(), 0, Integer.MAX_VALUE));
        case '{' ->
            last.add(
                new Repeat(
                    last.removeLast(),
                    Integer.parseInt(inner.replaceFirst(",.*", "")),
                    inner.endsWith(",")
                        ? Integer.MAX_VALUE
                        : Integer.parseInt(inner.replaceFirst(".*,", ""))));
        default -> last.add(new Rule(token));
      }
    }
    return new Options(sequences);
  }

  private static int point(MatchResult character) {
    String hex =
        Stream.of(1, 2, 3).map(character::group).filter(Objects::nonNull).findFirst().orElse("");
    return hex.isEmpty()
        ? character.group().translateEscapes().codePointAt(0)
        : Integer.parseInt(hex, 16);
  }

  private static Node characters(String token) {
    Predicate<String> member =
        Pattern.compile(token.replaceAll("\\\\U(.{8})", "\\\\x{$1}")).asMatchPredicate();
    return new OneOf(
        IntStream.of(ALPHABET)
            .filter(point -> member.test(Character.toString(point)))
            .boxed()
            .toList());
  }

  /** Empty if the sentence grew too long, or needs a character outside the test's alphabet. */
  Optional<String> random(Random random) {
    StringBuilder text = new StringBuilder();
    Deque<Node> open = new ArrayDeque<>(List.of(new Rule("root")));
    while (!open.isEmpty() && text.length() < 20_000) {
      switch (open.pop()) {
        case Text literal -> text.append(literal.text);
        case OneOf set when set.characters.isEmpty() -> {
          return Optional.empty();
        }
        case OneOf set ->
            text.appendCodePoint(set.characters.get(random.nextInt(set.characters.size())));
        case Rule rule -> open.push(rules.get(rule.name));
        case Options options ->
            options
                .sequences
                .get(random.nextInt(options.sequences.size()))
                .reversed()
                .forEach(open::push);
        case Repeat repeat ->
            Collections.nCopies(
                    repeat.max < 300 && random.nextInt(4) == 0
                        ? repeat.max
                        : Math.min(repeat.max, repeat.min + random.nextInt(3)),
                    repeat.node)
                .forEach(open::push);
      }
    }
    return open.isEmpty() ? Optional.of(text.toString()) : Optional.empty();
  }

  /** Also checks that the agent's matcher agrees. */
  boolean accepts(String text) {
    boolean accepted = ends(new Rule("root"), text, Set.of(0)).contains(text.length());
    assertThat(matches(text)).as("the matcher on %s", text).isEqualTo(accepted);
    return accepted;
  }

  /** Single bytes split every character, as tokens may. */
  private boolean matches(String text) {
    GrammarMatcher matcher = new GrammarMatcher(grammar);
    for (byte each : text.getBytes(UTF_8)) {
      if (!matcher.add(new byte[] {each})) {
        return false;
      }
    }
    return matcher.isComplete();
  }

  private Set<Integer> ends(Node node, String text, Set<Integer> starts) {
    Set<Integer> ends = new HashSet<>();
    if (starts.isEmpty()) {
      return ends;
    }
    switch (node) {
      case Text literal ->
          starts.stream()
              .filter(at -> text.startsWith(literal.text, at))
              .forEach(at -> ends.add(at + literal.text.length()));
      case OneOf set ->
          starts.stream()
              .filter(at ->
                  at < text.length()
                      && Collections.binarySearch(set.characters, text.codePointAt(at)) >= 0)
              .forEach(at -> ends.add(text.offsetByCodePoints(at, 1)));
      case Rule rule -> ends.addAll(ends(rules.get(rule.name), text, starts));
      case Options options -> {
        for (List<Node> sequence : options.sequences) {
          Set<Integer> reached = starts;
          for (Node part : sequence) {
            reached = ends(part, text, reached);
          }
          ends.addAll(reached);
        }
      }
      case Repeat repeat -> {
        Set<Integer> reached = starts;
        for (int count = 0; !reached.isEmpty(); count++) {
          ends.addAll(count >= repeat.min ? reached : Set.of());
          reached = count < repeat.max ? ends(repeat.node, text, reached) : Set.of();
        }
      }
    }
    return ends;
  }
}
