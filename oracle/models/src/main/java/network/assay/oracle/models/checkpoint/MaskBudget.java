package network.assay.oracle.models.checkpoint;

import java.time.Duration;
import java.util.List;

/**
 * Ends an answer while its grammar can still be checked in time. It would otherwise be streamed and
 * then left unsigned and unpaid. The estimate for the slowest token only says when to measure, so
 * an answer is not cut for a slow part of a schema that it hardly uses.
 */
final class MaskBudget {
  /** The most that an honest agent's whole answer takes. */
  private static final Duration START_MAX = Duration.ofSeconds(40);

  /** Checks an answer's tokens from a position on, and returns how long those took. */
  interface Timer {
    Duration time(List<Integer> tokens, int from);
  }

  private final Duration allowed;
  private final long tokensPerStep;
  private final Timer timer;
  private int measuredTokens;
  private Duration spent = Duration.ZERO;

  /**
   * The measured tokens and one further step each take at most a third of the renderer's timeout.
   */
  MaskBudget(Duration timeout, Duration slowestMask, Timer timer) {
    this.allowed = timeout.dividedBy(3);
    this.tokensPerStep = Math.max(1, allowed.dividedBy(slowestMask));
    this.timer = timer;
  }

  boolean allowsMore(List<Integer> tokens) {
    if (tokens.size() >= measuredTokens + tokensPerStep) {
      spent = spent.plus(timer.time(tokens, measuredTokens));
      measuredTokens = tokens.size();
    }
    return spent.compareTo(allowed) < 0;
  }

  /**
   * How many of a signed answer's first tokens can be checked in time. A cheat may have chosen them
   * to exceed the estimate, so each is measured.
   */
  static int checkableTokens(List<Integer> tokens, Timer timer) {
    int count = 0;
    Duration total = Duration.ZERO;
    while (count < tokens.size() && total.compareTo(START_MAX) < 0) {
      total = total.plus(timer.time(tokens.subList(0, count + 1), count));
      count++;
    }
    return count;
  }
}
