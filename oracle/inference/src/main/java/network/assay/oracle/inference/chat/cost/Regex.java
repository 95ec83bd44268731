package network.assay.oracle.inference.chat.cost;

import java.util.List;

/** The structure of a pattern, without its assertions. */
sealed interface Regex {
  static Regex empty() {
    return new Sequence(List.of());
  }

  /** The number of steps once all repetitions are unrolled. Nested ones multiply. */
  double size();

  /** Whether it matches some text that JSON does not escape. */
  boolean hasPlainMatch();

  /** The length of the longest match minus that of the shortest. It can be infinite. */
  default double lengthSpread() {
    return longest() - shortest();
  }

  private double shortest() {
    return switch (this) {
      case Step _ -> 1;
      case Sequence(List<Regex> parts) -> parts.stream().mapToDouble(Regex::shortest).sum();
      case Choice(List<Regex> options) ->
          options.stream().mapToDouble(Regex::shortest).min().orElse(0);
      case Repeat repeat -> repeat.min() * repeat.body().shortest();
    };
  }

  /** The length of the longest match. It can be infinite. */
  default double longest() {
    return switch (this) {
      case Step _ -> 1;
      case Sequence(List<Regex> parts) -> parts.stream().mapToDouble(Regex::longest).sum();
      case Choice(List<Regex> options) ->
          options.stream().mapToDouble(Regex::longest).max().orElse(0);
      case Repeat repeat ->
          repeat.loops() ? Double.POSITIVE_INFINITY : repeat.copies() * repeat.body().longest();
    };
  }

  record Step(Characters characters) implements Regex {
    @Override
    public double size() {
      return characters.size();
    }

    @Override
    public boolean hasPlainMatch() {
      return characters.hasPlain();
    }
  }

  record Sequence(List<Regex> parts) implements Regex {
    @Override
    public double size() {
      return Math.max(1, parts.stream().mapToDouble(Regex::size).sum());
    }

    @Override
    public boolean hasPlainMatch() {
      return parts.stream().allMatch(Regex::hasPlainMatch);
    }
  }

  record Choice(List<Regex> options) implements Regex {
    @Override
    public double size() {
      return options.stream().mapToDouble(Regex::size).sum();
    }

    @Override
    public boolean hasPlainMatch() {
      return options.stream().anyMatch(Regex::hasPlainMatch);
    }
  }

  /**
   * A repetition.
   *
   * @param copies the maximum; without one, the minimum. At least 1
   * @param loops whether the last copy repeats without limit
   */
  record Repeat(Regex body, int min, int copies, boolean loops) implements Regex {
    @Override
    public double size() {
      return copies * body.size();
    }

    @Override
    public boolean hasPlainMatch() {
      return min == 0 || body.hasPlainMatch();
    }
  }
}
