package network.assay.oracle.inference.chat.cost;

import java.util.List;

/**
 * What one pattern costs.
 *
 * @param usualMaskUs for each token of an ordinary answer that lies inside the pattern
 * @param worstMaskUs the same for any answer
 */
record PatternCost(double compileUs, double usualMaskUs, double worstMaskUs) {
  static final int CHARS_MAX = 4_096;

  /** Also bounds the text that a pattern can force. */
  static final int SIZE_MAX = 15_000;

  /** xgrammar counts a longer repetition while it matches, and prepares no masks for it. */
  static final int UNROLLED_COPIES_MAX = 128;

  /** Building the automaton takes quadratic time. */
  private static final double SIZE_SQUARED_US = 0.08;

  /** A further reading shares most of its work with the first. */
  private static final double FURTHER_READING_SHARE = 0.25;

  /** Few tokens hold several delimiters, so the readings that these start add little work. */
  private static final int DELIMITED_READINGS_MAX = 8;

  /** What an automaton prepares for a step whose repetition it counts. */
  private static final int COUNTED_COPIES = 4;

  static PatternCost of(String pattern, String field, PatternWidth widths) {
    if (pattern.length() > CHARS_MAX) {
      throw SchemaCost.refusal(field, "has a pattern of more than " + CHARS_MAX + " characters");
    }
    RegexReader.Parsed parsed = RegexReader.read(pattern, field);
    double size = parsed.regex().size();
    if (size > SIZE_MAX) {
      throw SchemaCost.refusal(
          field,
          "has a pattern whose repetitions expand to more than %d steps. Limit a string's length with maxLength"
              .formatted(SIZE_MAX));
    }
    PatternWidth.Width width = widths.of(parsed);
    MaskCost.requireFast(field, width.usual().maskUs(), width.worst().maskUs());
    double readings =
        Math.max(
            width.usual().readings(), Math.min(width.worst().readings(), DELIMITED_READINGS_MAX));
    return new PatternCost(
        SIZE_SQUARED_US * size * size
            + preparingUs(parsed.regex(), parsed.isAutomaton())
                * (1 + FURTHER_READING_SHARE * Math.max(0, readings - 1)),
        width.usual().maskUs(),
        width.worst().maskUs());
  }

  private static double preparingUs(Regex regex, boolean isAutomaton) {
    return switch (regex) {
      case Regex.Step step -> step.characters().breadth().compileUs;
      case Regex.Sequence(List<Regex> parts) ->
          1 + parts.stream().mapToDouble(part -> preparingUs(part, isAutomaton)).sum();
      case Regex.Choice(List<Regex> options) ->
          options.stream().mapToDouble(option -> preparingUs(option, isAutomaton)).sum();
      case Regex.Repeat repeat ->
          preparedCopies(repeat, isAutomaton) * preparingUs(repeat.body(), isAutomaton);
    };
  }

  private static int preparedCopies(Regex.Repeat repeat, boolean isAutomaton) {
    if (repeat.copies() <= UNROLLED_COPIES_MAX) {
      return repeat.copies();
    }
    return isAutomaton && repeat.body() instanceof Regex.Step
        ? COUNTED_COPIES
        : UNROLLED_COPIES_MAX;
  }
}
