package network.assay.oracle.inference.answers;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * A model's own view of one call, a token at a time.
 *
 * @param engine gives the most likely tokens that the call's grammar allows after a start of the
 *     answer
 * @param tieBand honest hardware can take a token that lies up to so many logits below the best
 * @param texts gives the bytes that a token adds to the answer
 * @param ends whether a token ends the answer
 */
public record NextTokens(
    Function<int[], TopLogits> engine,
    double tieBand,
    IntFunction<byte[]> texts,
    IntPredicate ends) {
  /** Stands for every allowed token that the engine did not list, with their greatest logit. */
  public static final int UNLISTED = -1;

  /** An auditor that lets its oracle decide an answer from its own logits. */
  public interface Source {
    NextTokens nextTokens(Call call);
  }

  /** Throws {@link RequestRefused} if the model is no chat model, or cannot read the call. */
  public static NextTokens of(Auditor auditor, Call call) {
    if (auditor instanceof Source source) {
      return source.nextTokens(call);
    }
    throw RequestRefused.invalid("model", "Only a chat model can answer a question.");
  }

  public TopLogits after(int[] answerStart) {
    return engine.apply(answerStart);
  }

  public boolean endsAnswer(int token) {
    return ends.test(token);
  }

  /** The bytes of an answer, without its end token. */
  public byte[] bytesOf(int[] tokens) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    Arrays.stream(tokens).filter(ends.negate()).mapToObj(texts).forEach(text::writeBytes);
    return text.toByteArray();
  }

  public NextTokens evaluatedBy(Function<int[], TopLogits> other) {
    return new NextTokens(other, tieBand, texts, ends);
  }

  /** Evaluates each start only once, so checking a generated text costs nothing more. */
  public NextTokens remembering() {
    Map<List<Integer>, TopLogits> known = new ConcurrentHashMap<>();
    return evaluatedBy(
        start -> known.computeIfAbsent(IntStream.of(start).boxed().toList(), _ -> after(start)));
  }

  public static int[] append(int[] tokens, int token) {
    return IntStream.concat(Arrays.stream(tokens), IntStream.of(token)).toArray();
  }
}
