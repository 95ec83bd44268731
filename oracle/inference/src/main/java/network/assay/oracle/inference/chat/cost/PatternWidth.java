package network.assay.oracle.inference.chat.cost;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds how many readings of a text a pattern can have at once, by a subset construction on its
 * Glushkov automaton. The patterns of one request share one allowance of work.
 *
 * <p>A long bounded repetition of one step, such as {@code .{1,255}}, is a single position that
 * counts its readings. Unrolling it would give exponentially many subsets.
 */
final class PatternWidth {
  private static final long STEPS_MAX = 2_000_000;

  private static final long SYMBOL_STEPS = 10;
  private static final long PREPARED_MASK_US = 100;

  /** No pattern with more readings is within the limits. */
  private static final int WIDTH_MAX = 1_000;

  /** A repetition with at least this many optional copies is not unrolled. */
  private static final int COUNTED_COPIES_MIN = 16;

  /** This many readings of a counted position stand for any larger number. */
  private static final int MANY = 3;

  /** An ordinary text has a space after about this many characters. */
  private static final int WORD_CHARACTERS = 6;

  /** A text that cannot be longer, such as a name, has few spaces and ends after a few tokens. */
  private static final int SHORT_TEXT_CHARACTERS = 128;

  private final List<Position> positions = new ArrayList<>();
  private final List<List<Integer>> successors = new ArrayList<>();

  /** The positions that can follow something other than a delimiter. */
  private final BitSet undelimited = new BitSet();

  /** The positions that can follow the space after a word. */
  private final BitSet afterWord = new BitSet();

  private long stepsLeft = STEPS_MAX;

  /**
   * One step of the pattern.
   *
   * @param maskUs for each reading
   * @param isCounted whether it stands for a whole repetition
   * @param readingsMax of a counted position
   */
  private record Position(Characters characters, long maskUs, boolean isCounted, int readingsMax) {}

  /**
   * Where a part of the pattern lies.
   *
   * @param isPrepared whether xgrammar computes the masks of this part in advance
   * @param startSpread how far apart the first and the last place are at which it can start
   */
  private record Context(boolean isPrepared, double startSpread) {
    Context after(Regex part) {
      return new Context(isPrepared, startSpread + part.lengthSpread());
    }
  }

  /** The positions at which a part of the pattern can start and end. */
  private record Fragment(List<Integer> first, List<Integer> last, boolean matchesEmpty) {
    static Fragment none(boolean matchesEmpty) {
      return new Fragment(new ArrayList<>(), new ArrayList<>(), matchesEmpty);
    }

    Fragment optional() {
      return new Fragment(first, last, true);
    }
  }

  /**
   * Simultaneous readings.
   *
   * @param maskUs what they cost together, for one token of an answer
   */
  record Load(double readings, double maskUs) {
    static final Load NONE = new Load(0, 0);
    static final Load UNBOUNDED = new Load(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY);

    Load plus(double more, long eachUs) {
      return new Load(readings + more, maskUs + more * eachUs);
    }

    Load max(Load other) {
      return new Load(Math.max(readings, other.readings), Math.max(maskUs, other.maskUs));
    }
  }

  /**
   * The highest load that a text can cause.
   *
   * @param usual if the text does not start a repetition again and again by repeating its delimiter
   * @param worst over all texts
   */
  record Width(Load usual, Load worst) {
    static final Width UNBOUNDED = new Width(Load.UNBOUNDED, Load.UNBOUNDED);

    Width max(Width other) {
      return new Width(usual.max(other.usual), worst.max(other.worst));
    }
  }

  /**
   * An automaton merges readings that reach the same position. Rules keep them apart, so their
   * number can grow with the text.
   */
  Width of(RegexReader.Parsed pattern) {
    positions.clear();
    successors.clear();
    undelimited.clear();
    afterWord.clear();
    List<Integer> start = build(pattern.regex(), new Context(pattern.isAutomaton(), 0)).first();
    if (pattern.regex().longest() > SHORT_TEXT_CHARACTERS) {
      findWordEnds();
    }
    return search(start, pattern.isAutomaton())
        .orElseGet(() -> pattern.isAutomaton() ? widthOfAllPositions() : Width.UNBOUNDED);
  }

  /** A space after a delimiter, as in ": ", is as rare as that delimiter. */
  private void findWordEnds() {
    undelimited.stream()
        .filter(at -> charactersAt(at).contains(' '))
        .forEach(at -> successors.get(at).forEach(afterWord::set));
  }

  /** Ignores delimiters, because {@link #link} records nothing once the allowance is spent. */
  private Width widthOfAllPositions() {
    Load all = Load.NONE;
    for (Position position : positions) {
      all = all.plus(position.readingsMax, position.maskUs);
    }
    return new Width(all, all);
  }

  /** Empty if the search does not end within its bounds. */
  private Optional<Width> search(List<Integer> start, boolean merges) {
    Set<List<Integer>> seen = new HashSet<>();
    Deque<List<Integer>> open = new ArrayDeque<>(List.of(start));
    Width width = new Width(Load.NONE, Load.NONE);
    while (!open.isEmpty() && width.usual.readings <= WIDTH_MAX && stepsLeft > 0) {
      for (List<Integer> readings : afterOneCharacter(open.remove())) {
        if (seen.add(readings)) {
          width = width.max(widthOf(readings));
          open.add(next(readings, merges));
        }
      }
    }
    return open.isEmpty() && stepsLeft > 0 ? Optional.of(width) : Optional.empty();
  }

  private Width widthOf(List<Integer> readings) {
    Load usual = Load.NONE;
    Load worst = Load.NONE;
    for (Map.Entry<Integer, Integer> count : counts(readings.stream()).entrySet()) {
      Position position = positions.get(count.getKey());
      int most =
          position.isCounted && count.getValue() == MANY ? position.readingsMax : count.getValue();
      usual = usual.plus(usualReadings(count.getKey(), most), position.maskUs);
      worst = worst.plus(most, position.maskUs);
    }
    return new Width(usual, worst);
  }

  private int usualReadings(int at, int most) {
    if (!positions.get(at).isCounted || undelimited.get(at)) {
      return most;
    }
    return afterWord.get(at) ? Math.ceilDiv(most, WORD_CHARACTERS) : 1;
  }

  private static SortedMap<Integer, Integer> counts(Stream<Integer> readings) {
    return readings.collect(Collectors.toMap(at -> at, _ -> 1, Integer::sum, TreeMap::new));
  }

  private List<List<Integer>> afterOneCharacter(List<Integer> candidates) {
    long ranges = candidates.stream().mapToLong(at -> 1 + charactersAt(at).ranges().size()).sum();
    if (!spend(ranges)) {
      return List.of();
    }
    return candidates.stream()
        .flatMapToInt(at -> charactersAt(at).boundaries())
        .distinct()
        .takeWhile(_ -> spend(SYMBOL_STEPS + ranges / 2))
        .mapToObj(
            symbol -> candidates.stream().filter(at -> charactersAt(at).contains(symbol)).toList())
        .toList();
  }

  private Characters charactersAt(int position) {
    return positions.get(position).characters;
  }

  private List<Integer> next(List<Integer> readings, boolean merges) {
    Stream<Integer> moved =
        readings.stream()
            .map(successors::get)
            .takeWhile(each -> spend(each.size()))
            .flatMap(List::stream);
    Stream<Integer> staying = readings.stream().filter(at -> positions.get(at).isCounted);
    List<Integer> next = new ArrayList<>();
    counts(Stream.concat(merges ? moved.distinct() : moved, staying))
        .forEach((at, count) -> next.addAll(Collections.nCopies(saturated(at, count), at)));
    return next;
  }

  private int saturated(int at, int count) {
    Position position = positions.get(at);
    return position.isCounted ? Math.min(count, Math.min(MANY, position.readingsMax)) : count;
  }

  private boolean spend(long steps) {
    stepsLeft -= steps;
    return stepsLeft > 0;
  }

  private Fragment build(Regex regex, Context context) {
    return switch (regex) {
      case Regex.Step(Characters characters) ->
          add(new Position(characters, maskUs(characters, context.isPrepared), false, 1));
      case Regex.Sequence sequence -> sequence(sequence.parts(), context);
      case Regex.Choice choice -> choice(choice.options(), context);
      case Regex.Repeat repeat -> repetition(repeat, context);
    };
  }

  private static long maskUs(Characters characters, boolean isPrepared) {
    return isPrepared ? PREPARED_MASK_US : characters.breadth().maskUs;
  }

  private Fragment add(Position position) {
    List<Integer> only = List.of(positions.size());
    positions.add(position);
    successors.add(new ArrayList<>());
    return new Fragment(new ArrayList<>(only), new ArrayList<>(only), false);
  }

  private Fragment sequence(List<Regex> parts, Context context) {
    Deque<Context> contexts = new ArrayDeque<>();
    Context next = context;
    for (Regex part : parts) {
      contexts.push(next);
      next = next.after(part);
    }
    Fragment rest = Fragment.none(true);
    for (Regex part : parts.reversed()) {
      rest = join(build(part, contexts.pop()), rest);
    }
    return rest;
  }

  /** The readings of a counted position have all started at different places of the text. */
  private Fragment repetition(Regex.Repeat repeat, Context context) {
    boolean isPrepared = context.isPrepared && repeat.copies() <= PatternCost.UNROLLED_COPIES_MAX;
    if (repeat.body() instanceof Regex.Step(Characters characters)
        && repeat.copies() - repeat.min() >= COUNTED_COPIES_MIN) {
      int readingsMax = (int) Math.min(repeat.copies(), context.startSpread + 1);
      Fragment counted =
          add(new Position(characters, maskUs(characters, isPrepared), true, readingsMax));
      return repeat.min() == 0 ? counted.optional() : counted;
    }
    Context first = new Context(isPrepared, context.startSpread);
    return unroll(repeat, repeat.copies() > 1 || repeat.loops() ? first.after(repeat) : first);
  }

  private Fragment choice(List<Regex> options, Context context) {
    Fragment all = Fragment.none(false);
    for (Regex option : options) {
      Fragment one = build(option, context);
      all.first.addAll(one.first);
      all.last.addAll(one.last);
      all = one.matchesEmpty ? all.optional() : all;
    }
    return all;
  }

  /** Nests the optional copies, as in x(x(x)?)?, which adds no readings of its own. */
  private Fragment unroll(Regex.Repeat repeat, Context context) {
    Fragment rest = Fragment.none(true);
    for (int copy = repeat.copies(); copy > 0; copy--) {
      Fragment body = build(repeat.body(), context);
      if (repeat.loops() && copy == repeat.copies()) {
        link(body, body);
      }
      rest = copy > repeat.min() ? join(body, rest).optional() : join(body, rest);
    }
    return rest;
  }

  /** Reuses the lists of both fragments. */
  private Fragment join(Fragment head, Fragment rest) {
    link(head, rest);
    if (head.matchesEmpty) {
      rest.first.addAll(head.first);
    }
    if (rest.matchesEmpty) {
      rest.last.addAll(head.last);
    }
    return new Fragment(
        head.matchesEmpty ? rest.first : head.first,
        rest.last,
        head.matchesEmpty && rest.matchesEmpty);
  }

  private void link(Fragment from, Fragment to) {
    if (spend((long) from.last.size() * to.first.size())) {
      from.last.forEach(at -> successors.get(at).addAll(to.first));
      if (!to.first.isEmpty()
          && !from.last.stream().allMatch(at -> charactersAt(at).isDelimiter())) {
        to.first.forEach(undelimited::set);
      }
    }
  }
}
