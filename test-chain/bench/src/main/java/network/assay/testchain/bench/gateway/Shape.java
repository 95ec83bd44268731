package network.assay.testchain.bench.gateway;

import java.util.Locale;

/**
 * Conversations with the checkpoint, whose turns each add 200 tokens to a history of 95 messages.
 *
 * @param tokens of the history
 * @param turns measured in each conversation
 */
record Shape(int tokens, int conversations, int turns) {
  static final Shape LONG = new Shape(20_000, 20, 10);
  static final Shape LONGEST = new Shape(200_000, 5, 30);

  /** Each has a question and an answer, and the new question is the 95th message. */
  private static final int EARLIER_TURNS = 47;

  String name() {
    return String.format(Locale.ROOT, "a checkpoint's turn after %,d tokens", tokens);
  }

  int count() {
    return conversations * turns;
  }

  History newHistory(long seed) {
    return new History(seed).withTurns(EARLIER_TURNS, tokens / EARLIER_TURNS);
  }
}
