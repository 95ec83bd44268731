package network.assay.agent.engines.chat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import network.assay.oracle.audit.chat.Judge;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.models.llama.Prediction;
import network.assay.oracle.models.llama.Rerun;

/**
 * A stand-in for an oracle's engine. Its logits depend on the previous token alone, and a grammar
 * allows one, a few or most of the tokens.
 */
final class RandomLogits implements Judge.Model {
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Row(float[] logits, float[] masked, TopLogits all, TopLogits allowed) {}

  private final List<Row> rows = new ArrayList<>();

  /** {@code noise} is the size of a random change to each logit. */
  RandomLogits(int tokens, float noise) {
    Random rounding = new Random(tokens);
    for (int previous = 0; previous < tokens; previous++) {
      Random random = new Random(31L * previous * previous + previous);
      float spread = List.of(0f, 0.1f, 3f, 60f).get(previous % 4);
      double allowedShare = List.of(0.0, 0.01, 0.9).get(previous % 3);
      float[] logits = new float[tokens];
      float[] masked = new float[tokens];
      for (int id = 0; id < tokens; id++) {
        logits[id] = spread * (float) random.nextGaussian() + noise * rounding.nextFloat();
        boolean allowed = random.nextDouble() < allowedShare || id == (previous + 1) % tokens;
        masked[id] = allowed ? logits[id] : Float.NEGATIVE_INFINITY;
      }
      rows.add(row(logits, masked));
    }
  }

  private static Row row(float[] logits, float[] masked) {
    return new Row(
        logits,
        masked,
        TopLogits.of(logits, Prediction.TOKENS),
        TopLogits.of(masked, Prediction.TOKENS));
  }

  TopLogits predict(int previous, boolean constrained) {
    return constrained ? rows.get(previous).allowed() : rows.get(previous).all();
  }

  /** Like the real worker, it ends at a token that the grammar forbids. */
  @Override
  public List<Prediction> evaluate(Rerun rerun) {
    List<Prediction> predictions = new ArrayList<>();
    for (int at = 0; at < rerun.answer().length; at++) {
      Row row =
          rows.get(at == 0 ? rerun.prompt()[rerun.prompt().length - 1] : rerun.answer()[at - 1]);
      Prediction plain = prediction(row, rerun, at);
      predictions.add(
          rerun.penalties().isNeutral()
              ? plain
              : prediction(penalized(row, rerun, at), rerun, at).from(plain));
      if (plain.delivered() == Float.NEGATIVE_INFINITY) {
        break;
      }
    }
    return predictions;
  }

  private static Row penalized(Row row, Rerun rerun, int at) {
    return row(
        rerun.penalties().apply(row.logits(), rerun.prompt(), rerun.answer(), at),
        rerun.penalties().apply(row.masked(), rerun.prompt(), rerun.answer(), at));
  }

  private static Prediction prediction(Row row, Rerun rerun, int at) {
    int token = rerun.answer()[at];
    return rerun.grammar().isEmpty()
        ? new Prediction(row.all(), row.all(), row.logits()[token])
        : new Prediction(row.all(), row.allowed(), row.masked()[token]);
  }
}
