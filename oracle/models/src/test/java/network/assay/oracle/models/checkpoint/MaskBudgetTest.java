package network.assay.oracle.models.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class MaskBudgetTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration SLOWEST = Duration.ofMillis(100);
  private static final int TOKENS_MAX = 3_000;

  private static MaskBudget.Timer timer(IntFunction<Duration> checkTime) {
    return (tokens, from) -> checkTime.apply(tokens.size()).minus(checkTime.apply(from));
  }

  /** The length at which an answer ends, given the time to check each length. */
  private static int length(IntFunction<Duration> checkTime) {
    MaskBudget budget = new MaskBudget(TIMEOUT, SLOWEST, timer(checkTime));
    int tokens = 1;
    while (tokens < TOKENS_MAX && budget.allowsMore(Collections.nCopies(tokens, 0))) {
      tokens++;
    }
    return tokens;
  }

  @Test
  void anAnswerEndsWithinTwoThirdsOfTheTimeoutWhereverItsSlowTokensBegin() {
    for (int start = 0; start < 2_000; start += 37) {
      int fast = start;
      IntFunction<Duration> checkTime = tokens -> SLOWEST.multipliedBy(Math.max(0, tokens - fast));
      assertThat(checkTime.apply(length(checkTime))).isLessThanOrEqualTo(Duration.ofSeconds(40));
    }
  }

  @Test
  void anAnswerWithFastTokensIsNotCutForItsSchemasSlowestPart() {
    assertThat(length(tokens -> Duration.ofMillis(tokens / 4))).isEqualTo(TOKENS_MAX);
  }

  @Test
  void eachTokenCountsOnceHoweverOftenTheAnswerIsMeasured() {
    MaskBudget budget = new MaskBudget(TIMEOUT, Duration.ofSeconds(5), timer(Duration::ofMillis));
    for (int tokens = 1; tokens < 20_000; tokens++) {
      assertThat(budget.allowsMore(Collections.nCopies(tokens, 0))).as("token %d", tokens).isTrue();
    }
    assertThat(budget.allowsMore(Collections.nCopies(20_000, 0))).isFalse();
  }

  @Test
  void aCheckableStartHasAllFastTokensAndTheFirstSlowOnes() {
    List<Integer> answer = Collections.nCopies(1_024, 0);
    MaskBudget.Timer slowFrom200 =
        timer(tokens -> Duration.ofMillis(2_300L * Math.max(0, tokens - 200)));

    assertThat(MaskBudget.checkableTokens(answer, slowFrom200)).isEqualTo(218);
    assertThat(MaskBudget.checkableTokens(answer, timer(Duration::ofMillis))).isEqualTo(1_024);
  }
}
