package network.assay.testchain.bench.busy;

import java.time.Duration;
import network.assay.testchain.bench.busy.standin.WordModel;

/**
 * The size of a run.
 *
 * @param agents the coding agents of each team
 * @param turns of each coding agent
 * @param promptTokens of a conversation's first turn
 */
record BusyLoad(
    int teams,
    int devices,
    int agents,
    int turns,
    Duration turnInterval,
    int promptTokens,
    int slowUploads) {
  static final int MAX_TOKENS = 32_000;

  /** With the last answer, a turn adds 2,000 tokens to a prompt of 100,000. */
  int messageTokens() {
    return promptTokens * 15 / 1_000;
  }

  boolean fitsContext() {
    long growth = (long) turns * (messageTokens() + WordModel.ANSWER_TOKENS + 1);
    return promptTokens + growth + MAX_TOKENS <= WordModel.CONTEXT_TOKENS;
  }

  int requests() {
    return teams * agents * turns;
  }

  Duration duration() {
    return turnInterval.multipliedBy(turns);
  }
}
