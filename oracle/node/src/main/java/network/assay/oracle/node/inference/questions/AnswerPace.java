package network.assay.oracle.node.inference.questions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.oracle.inference.answers.QuestionFormat;

/** Projects the rest of the work on one question from its tokens so far. Used by one thread. */
final class AnswerPace {
  /** Most choices end before this. A pass that does not is assumed to use all its tokens. */
  static final int SAMPLE_TOKENS = 8;

  private final int passes;
  private final int lastPosition;
  private final List<Duration> tokenTimes = new ArrayList<>();
  private int passesBegun;
  private int position;
  private Duration laterPromptTime = Duration.ZERO;

  AnswerPace(ModelQuestion question) {
    this.passes = QuestionFormat.all(question).size();
    this.lastPosition = new QuestionFormat(question).tokensMax() - 1;
  }

  /** Notes an evaluation after so many tokens of the answer. A pass begins with none. */
  void add(int answered, Duration took) {
    position = answered;
    if (answered > 0) {
      tokenTimes.add(took);
      return;
    }
    tokenTimes.clear();
    // Later passes may find most of the prompt in the cache, so the first says nothing about them.
    laterPromptTime = passesBegun > 0 ? took : Duration.ZERO;
    passesBegun++;
  }

  Duration remaining() {
    Duration perToken = perToken();
    Duration laterPass = laterPromptTime.plus(perToken.multipliedBy(lastPosition));
    return perToken
        .multipliedBy(Math.max(0, lastPosition - position))
        .plus(laterPass.multipliedBy(Math.max(0, passes - passesBegun)));
  }

  /** The median, so that a stall does not count as slowness. */
  private Duration perToken() {
    return tokenTimes.size() < SAMPLE_TOKENS
        ? Duration.ZERO
        : tokenTimes.stream().sorted().toList().get(tokenTimes.size() / 2);
  }
}
