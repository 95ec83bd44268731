package network.assay.oracle.inference.chat.cost;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** The code points that one step of a pattern accepts. */
record Characters(List<Range> ranges, boolean negated) {
  static final Characters ANY = new Characters(List.of(), true);
  static final Characters DIGITS = ofPairs("09");
  static final Characters WORD = ofPairs("09AZ__az");
  static final Characters SPACE =
      ofPairs("\t\r  \u00a0\u00a0\u1680\u1680\u2000\u205f\u3000\u3000\ufeff\ufeff");

  /** Few tokens consist of fewer different letters than this. */
  private static final int LETTERS_MIN = 7;

  private static final int DELIMITERS_MAX = 4;

  record Range(int first, int last) {}

  /** How much of a vocabulary xgrammar must try at such a step. */
  enum Breadth {
    NARROW(50, 500),
    LETTERS(6_000, 12_000),
    TEXT(9_000, 25_000);

    /** For each unrolled step, when the grammar is compiled. */
    final long compileUs;

    /** For each token of the answer, where xgrammar cannot prepare the step's mask. */
    final long maskUs;

    Breadth(long compileUs, long maskUs) {
      this.compileUs = compileUs;
      this.maskUs = maskUs;
    }
  }

  /** Sorts and merges the ranges. */
  Characters {
    List<Range> merged = new ArrayList<>();
    for (Range next : ranges.stream().sorted(Comparator.comparingInt(Range::first)).toList()) {
      boolean adjoins = !merged.isEmpty() && next.first <= merged.getLast().last + 1;
      Range start = adjoins ? merged.removeLast() : next;
      merged.add(new Range(start.first, Math.max(start.last, next.last)));
    }
    ranges = List.copyOf(merged);
  }

  static Characters of(int first, int last) {
    return new Characters(List.of(new Range(first, last)), false);
  }

  private static Characters ofPairs(String ends) {
    return new Characters(
        IntStream.range(0, ends.length() / 2)
            .mapToObj(at -> new Range(ends.charAt(2 * at), ends.charAt(2 * at + 1)))
            .toList(),
        false);
  }

  /** The other code points. */
  Characters complement() {
    List<Range> gaps = new ArrayList<>();
    int next = 0;
    for (Range range : ranges) {
      gaps.add(new Range(next, range.first - 1));
      next = range.last + 1;
    }
    gaps.add(new Range(next, Character.MAX_CODE_POINT));
    return new Characters(gaps, false);
  }

  boolean contains(int codePoint) {
    for (Range range : ranges) {
      if (range.first <= codePoint && codePoint <= range.last) {
        return !negated;
      }
    }
    return negated;
  }

  /** The code points at which {@link #contains} can change. */
  IntStream boundaries() {
    return IntStream.concat(
        IntStream.of(0),
        ranges.stream().flatMapToInt(range -> IntStream.of(range.first, range.last + 1)));
  }

  /** Whether these are only a few punctuation marks or spaces. */
  boolean isDelimiter() {
    return !negated
        && ranges.stream().mapToLong(range -> 1L + range.last - range.first).sum() <= DELIMITERS_MAX
        && ranges.stream()
            .flatMapToInt(range -> IntStream.rangeClosed(range.first, range.last))
            .noneMatch(Character::isLetterOrDigit);
  }

  Breadth breadth() {
    long letters =
        IntStream.rangeClosed('a', 'z')
            .filter(letter -> contains(letter) || contains(Character.toUpperCase(letter)))
            .count();
    boolean hasScript = ranges.stream().anyMatch(range -> range.last - range.first > 25);
    if (letters < LETTERS_MIN) {
      return hasScript && (contains('\u0430') || contains('\u4e00'))
          ? Breadth.LETTERS
          : Breadth.NARROW;
    }
    return contains(' ') ? Breadth.TEXT : Breadth.LETTERS;
  }

  /** The states of its automaton over UTF-8 bytes, relative to those for an ASCII character. */
  int size() {
    long wide = ranges.stream().filter(range -> range.last > Byte.MAX_VALUE).count();
    return (int) Math.max(negated || wide > 0 ? 3 : 1, wide) + ranges.size() / 8;
  }

  /** Whether a JSON string can hold one of the characters without an escape. */
  boolean hasPlain() {
    return IntStream.rangeClosed(' ', '~')
        .anyMatch(each -> each != '"' && each != '\\' && contains(each));
  }
}
