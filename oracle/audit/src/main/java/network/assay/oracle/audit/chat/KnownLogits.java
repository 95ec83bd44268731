package network.assay.oracle.audit.chat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.vllm.Renderer;
import network.assay.oracle.models.vllm.TokenEngine;

/**
 * What an oracle knows about one position. vLLM reports only the 64 most likely tokens, before any
 * grammar.
 *
 * @param allowed the reported tokens that the grammar allows
 * @param delivered the logit of the answer's token
 * @param ceiling the most that any other allowed token can have; minus infinity if there is none
 * @param comparable whether the provider's most likely tokens must be the first of {@code allowed}
 */
record KnownLogits(TopLogits allowed, float delivered, float ceiling, boolean comparable) {
  /**
   * Each further question costs up to a prefill, and a device can steer an answer into such
   * positions.
   */
  private static final int QUESTIONS_MAX = 16;

  /** Asks the engine for the logits of chosen tokens at a position. */
  interface Scorer {
    TopLogits score(int position, List<Integer> tokens);
  }

  static KnownLogits free(TokenEngine.Row row) {
    return new KnownLogits(row.top(), row.delivered(), last(row), true);
  }

  /**
   * Where no reported token is allowed, a provider could choose freely, so the engine is asked
   * again.
   */
  static List<KnownLogits> constrained(
      List<TokenEngine.Row> rows, List<Renderer.Mask> masks, Scorer scorer) {
    if (masks.size() != rows.size()) {
      throw new ModelException("The renderer no longer follows a grammar that it has accepted.");
    }
    List<KnownLogits> known = new ArrayList<>();
    int questions = 0;
    for (int position = 0; position < rows.size(); position++) {
      TokenEngine.Row row = rows.get(position);
      Renderer.Mask mask = masks.get(position);
      boolean asks = !mask.choices().isEmpty() && ++questions <= QUESTIONS_MAX;
      TopLogits allowed =
          asks
              ? scorer.score(position, mask.choices())
              : TopLogits.sorted(row.top().select(mask.allowed()::contains));
      boolean isWhole = allowed.size() == mask.count();
      known.add(
          new KnownLogits(
              allowed,
              row.delivered(),
              isWhole ? Float.NEGATIVE_INFINITY : last(row),
              isWhole || !asks));
    }
    return known;
  }

  /** The allowed tokens, and one entry for all that are not known. */
  TopLogits withUnlisted() {
    Map<Integer, Float> logits = allowed.select(_ -> true);
    if (ceiling != Float.NEGATIVE_INFINITY) {
      logits.put(NextTokens.UNLISTED, ceiling);
    }
    return TopLogits.sorted(logits);
  }

  private static float last(TokenEngine.Row row) {
    return row.top().logits()[row.top().size() - 1];
  }
}
