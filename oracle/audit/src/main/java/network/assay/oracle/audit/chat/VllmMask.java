package network.assay.oracle.audit.chat;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.models.llama.Prediction;

/**
 * vLLM's grammar engines and libllama disagree about control tokens, NUL and parts of characters.
 * For those tokens only, the provider's list decides what was allowed.
 */
record VllmMask(Transcript transcript, IntPredicate mayDiffer) {
  /** How many tokens at one position the provider's list may remove, and add unchecked. */
  private static final int UNCHECKED_MAX = 4;

  List<Prediction> apply(List<Prediction> predictions) {
    return IntStream.range(0, predictions.size())
        .mapToObj(position -> apply(position, predictions.get(position)))
        .toList();
  }

  private Prediction apply(int position, Prediction row) {
    TopLogits claim = transcript.logits().get(position);
    int token = transcript.answer()[position];
    IntPredicate reported = id -> id == token || claim.rankOf(id) >= 0;
    Map<Integer, Float> allowed = row.allowed().select(_ -> true);
    Arrays.stream(row.allowed().ids())
        .filter(mayDiffer.and(reported.negate()))
        .limit(UNCHECKED_MAX)
        .forEach(allowed::remove);
    allowed.putAll(row.all().select(mayDiffer.and(reported)));
    // libllama cannot follow the grammar past a token that it forbids, so engines end the answer
    // there.
    boolean isLast = position == transcript.answer().length - 1;
    float delivered = isLast ? allowed.getOrDefault(token, row.delivered()) : row.delivered();
    if (allowed.isEmpty()) {
      return row;
    }
    if (row.original().isPresent()) {
      // The provider's logits precede the penalties, so none can be added to this list.
      return new Prediction(row.all(), TopLogits.sorted(allowed), delivered)
          .from(apply(position, row.unpenalized()));
    }
    float offset = Collections.max(allowed.values()) - claim.logits()[0];
    float ceiling = row.all().logits()[row.all().size() - 1];
    claim.select(mayDiffer.and(id -> !allowed.containsKey(id))).entrySet().stream()
        .limit(UNCHECKED_MAX)
        .forEach(
            entry -> allowed.put(entry.getKey(), Math.min(ceiling, entry.getValue() + offset)));
    return new Prediction(row.all(), TopLogits.sorted(allowed), delivered);
  }
}
