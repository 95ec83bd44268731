package network.assay.oracle.inference.answers;

import java.util.Arrays;
import java.util.Optional;
import network.assay.oracle.inference.chat.TopLogits;

/** Generates and checks the text that a model gives at temperature 0. */
public record GreedyText(QuestionFormat format, NextTokens model) {
  /** The model's own tokens, up to their end or the question's limits. */
  public int[] generate() {
    int[] tokens = new int[0];
    while (!isComplete(tokens)) {
      tokens = NextTokens.append(tokens, model.after(tokens).ids()[0]);
    }
    return tokens;
  }

  /**
   * The text of these tokens. Empty if they stop early, or one of them lies more than the tie band
   * below the best. Tokens beyond the question's limits are ignored.
   */
  public Optional<String> check(int[] claimed) {
    int[] tokens = new int[0];
    while (!isComplete(tokens)) {
      if (tokens.length == claimed.length
          || !isNearTheBest(model.after(tokens), claimed[tokens.length])) {
        return Optional.empty();
      }
      tokens = NextTokens.append(tokens, claimed[tokens.length]);
    }
    return Optional.of(format.cut(model.bytesOf(tokens)));
  }

  /** Whether the question's limits ended these checked tokens before the model did. */
  public boolean isCut(int[] checked) {
    int length = 0;
    while (!isComplete(Arrays.copyOf(checked, length))) {
      length++;
    }
    return !model.endsAnswer(checked[length - 1]);
  }

  private boolean isNearTheBest(TopLogits next, int token) {
    int rank = token == NextTokens.UNLISTED ? -1 : next.rankOf(token);
    return rank >= 0 && next.logits()[0] - next.logits()[rank] <= model.tieBand();
  }

  private boolean isComplete(int[] tokens) {
    return tokens.length >= format.tokensMax()
        || model.bytesOf(tokens).length >= format.question().max()
        || (tokens.length > 0 && model.endsAnswer(tokens[tokens.length - 1]));
  }
}
