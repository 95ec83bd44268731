package network.assay.oracle.tools.device.trace;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Joins the two heading rows of a table whose columns are aligned with spaces. The upper row has
 * gaps, so only a word's position tells its column:
 *
 * <pre>
 *                Temp    Out
 *   Date  Time    Out    Hum    Bar
 * </pre>
 */
final class AlignedHeader {
  private static final Pattern WORD = Pattern.compile("\\S+");
  private static final String NO_BREAK = "\u00a0";
  private static final int PREAMBLE_LINES_MAX = 100;

  private AlignedHeader() {}

  /** The text with the same lines. The words of one heading are joined by a no-break space. */
  static String join(String text) {
    String[] lines = text.split("\n", PREAMBLE_LINES_MAX + 1);
    for (int upper = 0; upper + 2 < lines.length; upper++) {
      Optional<String> joined =
          isLastHeading(lines, upper + 1) ? join(lines[upper], lines[upper + 1]) : Optional.empty();
      if (joined.isPresent()) {
        lines[upper] = "";
        lines[upper + 1] = joined.get();
        return String.join("\n", lines);
      }
    }
    return text;
  }

  /** Empty unless the upper line has gaps, and each of its words is aligned with one below. */
  private static Optional<String> join(String upperLine, String lowerLine) {
    List<MatchResult> upper = WORD.matcher(upperLine).results().toList();
    List<MatchResult> lower = WORD.matcher(lowerLine).results().toList();
    if (hasNumber(upperLine)
        || isRule(upperLine)
        || upper.size() < 2
        || upper.size() >= lower.size()) {
      return Optional.empty();
    }
    Map<MatchResult, String> above = new HashMap<>();
    for (MatchResult word : upper) {
      List<MatchResult> below = lower.stream().filter(each -> areAligned(word, each)).toList();
      if (below.size() != 1 || above.put(below.getFirst(), word.group() + NO_BREAK) != null) {
        return Optional.empty();
      }
    }
    return Optional.of(
        lower.stream()
            .map(word -> above.getOrDefault(word, "") + word.group())
            .collect(Collectors.joining(" ")));
  }

  /** Left, right or centred, to within a character. */
  private static boolean areAligned(MatchResult upper, MatchResult lower) {
    int left = upper.start() - lower.start();
    int right = upper.end() - lower.end();
    return Math.abs(left) <= 1 || Math.abs(right) <= 1 || Math.abs(left + right) <= 1;
  }

  private static boolean isLastHeading(String[] lines, int line) {
    return !hasNumber(lines[line])
        && Stream.of(lines)
            .skip(line + 1L)
            .filter(each -> !isRule(each))
            .findFirst()
            .filter(AlignedHeader::hasNumber)
            .isPresent();
  }

  private static boolean isRule(String line) {
    return line.chars().allMatch(c -> "-=_ ".indexOf(c) >= 0);
  }

  private static boolean hasNumber(String line) {
    return WORD.matcher(line).results().map(MatchResult::group).anyMatch(Numbers::isNumber);
  }
}
