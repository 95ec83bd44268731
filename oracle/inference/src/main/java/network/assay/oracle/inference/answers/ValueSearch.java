package network.assay.oracle.inference.answers;

import java.util.Comparator;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import network.assay.oracle.inference.chat.TopLogits;

/**
 * Finds the choice or integer that a model gives at temperature 0, and how close another one comes.
 *
 * <p>An answer's <i>regret</i> is the most that any of its tokens lies below the best at its
 * position. The greedy answer has none. Answers are explored in order of regret, so the first one
 * with another value is the closest rival. Two spellings of one value are no rivals.
 */
public final class ValueSearch {
  /**
   * So many bands above the lead that is needed, an oracle signs either outcome. Oracles that
   * differ by less therefore always agree on one.
   */
  private static final double OVERLAP_BANDS = 0.5;

  /** The largest lead that {@link #measure} tells from an infinite one. */
  private static final double MEASURED_LOGITS_MAX = 20;

  /** A search that needs more evaluations than this leaves the question undecided. */
  private static final int STEPS_MAX = 64;

  private final QuestionFormat format;
  private final NextTokens model;

  /** Branches with this much regret, in logits, are not explored. */
  private final double horizon;

  private final PriorityQueue<Branch> branches =
      new PriorityQueue<>(
          Comparator.comparingDouble(Branch::regret)
              .thenComparingInt(each -> -each.tokens().length));

  /**
   * What the model answers.
   *
   * @param value empty if the search did not reach the greedy answer's
   * @param lead the closest rival's regret in tie bands; infinite if it is far
   * @param leadNeeded one band, or the asker's minimum if that is more
   */
  public record Result(OptionalLong value, double lead, double leadNeeded) {
    public boolean mayBeDecided() {
      return value.isPresent() && lead > leadNeeded;
    }

    public boolean mayBeUndecided() {
      return value.isEmpty() || lead < leadNeeded + OVERLAP_BANDS;
    }

    /** Whether an honest engine could give another value, whatever the asker demands. */
    public boolean isNearTie() {
      return value.isEmpty() || lead < 1 + OVERLAP_BANDS;
    }
  }

  private record Branch(int[] tokens, double regret) {
    int last() {
      return tokens[tokens.length - 1];
    }
  }

  private ValueSearch(QuestionFormat format, NextTokens model, double horizonMin) {
    this.format = format;
    this.model = model;
    this.horizon = Math.max(horizonMin, (leadNeeded() + OVERLAP_BANDS) * model.tieBand());
  }

  public static Result run(QuestionFormat format, NextTokens model) {
    return new ValueSearch(format, model, 0).search();
  }

  /** Has the same outcome as {@link #run}, and also finds a rival that is far behind. */
  static Result measure(QuestionFormat format, NextTokens model) {
    return new ValueSearch(format, model, MEASURED_LOGITS_MAX).search();
  }

  private double leadNeeded() {
    return Math.max(1, format.question().rule().minLeadLogits() / model.tieBand());
  }

  private Result search() {
    OptionalLong greedy = OptionalLong.empty();
    int steps = 0;
    extend(new Branch(new int[0], 0));
    while (!branches.isEmpty()) {
      Branch branch = branches.remove();
      OptionalLong value = valueOf(branch);
      if (value.isEmpty() && canExtend(branch) && ++steps < STEPS_MAX) {
        extend(branch);
      } else if (value.isEmpty() || (greedy.isPresent() && !greedy.equals(value))) {
        return new Result(greedy, branch.regret() / model.tieBand(), leadNeeded());
      } else {
        greedy = value;
      }
    }
    return new Result(greedy, Double.POSITIVE_INFINITY, leadNeeded());
  }

  private void extend(Branch branch) {
    TopLogits next = model.after(branch.tokens());
    for (int rank = 0; rank < next.size(); rank++) {
      double regret = Math.max(branch.regret(), next.logits()[0] - next.logits()[rank]);
      if (regret < horizon) {
        branches.add(new Branch(NextTokens.append(branch.tokens(), next.ids()[rank]), regret));
      }
    }
  }

  private boolean canExtend(Branch branch) {
    return branch.last() != NextTokens.UNLISTED
        && !model.endsAnswer(branch.last())
        && branch.tokens().length < format.tokensMax();
  }

  private OptionalLong valueOf(Branch branch) {
    if (branch.last() == NextTokens.UNLISTED) {
      return OptionalLong.empty();
    }
    byte[] text = model.bytesOf(branch.tokens());
    return model.endsAnswer(branch.last()) ? format.valueOf(text) : format.impliedBy(text);
  }
}
