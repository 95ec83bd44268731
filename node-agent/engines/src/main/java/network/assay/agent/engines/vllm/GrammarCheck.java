package network.assay.agent.engines.vllm;

import network.assay.oracle.inference.chat.grammar.GrammarMatcher;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.chat.Vocabulary;

/** Checks that vLLM keeps one answer within its grammar. Some of its flags turn the grammar off. */
final class GrammarCheck {
  private static final String IGNORED =
      "vLLM did not follow a grammar, so its answers would fail audits. Start it without --reasoning-parser; Assay separates the reasoning itself.";

  private final Vocabulary vocabulary;
  private final GrammarMatcher matcher;

  GrammarCheck(Vocabulary vocabulary, String grammar) {
    this.vocabulary = vocabulary;
    this.matcher = new GrammarMatcher(grammar);
  }

  /**
   * Checks the next token.
   *
   * @return false if the answer must end here, because oracles cannot follow the grammar past it
   * @throws ModelException if an audit would reject the token
   */
  boolean accept(int token) {
    byte[] piece = vocabulary.piece(token);
    boolean hasText = piece.length > 0 && piece[0] != 0;
    boolean allowed =
        hasText ? matcher.add(piece) : vocabulary.masksDiffer(token) || matcher.isComplete();
    if (!allowed) {
      throw new ModelException(IGNORED);
    }
    return hasText;
  }
}
