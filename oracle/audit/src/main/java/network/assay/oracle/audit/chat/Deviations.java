package network.assay.oracle.audit.chat;

import java.util.Arrays;
import java.util.List;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.models.llama.LogitDistance;
import network.assay.oracle.models.llama.Prediction;

/**
 * How far an answer lies from one re-run, for each token.
 *
 * @param distances between the provider's logits and the oracle's; NaN where none are reported
 * @param margins how far the oracle's logits must move for the sampler to pick the delivered token
 * @param uncertainties the probability that the most likely token leaves to the others
 */
public record Deviations(double[] distances, double[] margins, double[] uncertainties) {

  /** Compares the provider's logits and tokens with the predictions, which may cover a prefix. */
  public static Deviations of(
      Sampling sampling, Transcript transcript, List<Prediction> predictions) {
    double[] distances = new double[predictions.size()];
    for (int position = 0; position < distances.length; position++) {
      TopLogits claim = transcript.logits().get(position);
      Prediction row = predictions.get(position);
      if (claim.size() == 0) {
        distances[position] = Double.NaN;
      } else if (sampling.logitsAt(position) == Sampling.Logits.RAW) {
        distances[position] =
            LogitDistance.of(claim, row.unpenalized().all(), Sampling.LOG_PROBABILITY_RANGE);
      } else if (sampling.logitsAt(position) == Sampling.Logits.AFTER_GRAMMAR) {
        distances[position] =
            LogitDistance.of(claim, row.unpenalized().allowed(), Sampling.LOG_PROBABILITY_RANGE);
      } else {
        // The engine reports the sampler's last run, which may or may not have had the grammar.
        double range = Sampling.LOG_PROBABILITY_RANGE * sampling.temperature();
        distances[position] =
            Math.min(
                LogitDistance.of(claim, row.all(), range),
                LogitDistance.of(claim, row.allowed(), range));
      }
    }
    double temperature = Math.max(1, sampling.temperature());
    return new Deviations(
        distances,
        margins(sampling, transcript, predictions),
        predictions.stream()
            .mapToDouble(row ->
                Math.max(
                    uncertainty(row.all(), temperature), uncertainty(row.allowed(), temperature)))
            .toArray());
  }

  private static double[] margins(Sampling sampling, Transcript transcript, List<Prediction> rows) {
    if (!sampling.sampler().isVllm()) {
      return SamplerReplay.margins(sampling, rows);
    }
    GumbelReplay replay = new GumbelReplay(sampling, transcript.prompt().length, rows.size());
    return IntStream.range(0, rows.size())
        .mapToDouble(at ->
            replay.margin(
                at, rows.get(at).allowed(), transcript.answer()[at], rows.get(at).delivered()))
        .toArray();
  }

  /**
   * The first positions, with each distance and margin changed according to that position's noise.
   */
  Deviations corrected(double[] noise, DoubleBinaryOperator correction) {
    Deviations rest =
        new Deviations(new double[noise.length], new double[noise.length], uncertainties);
    Arrays.setAll(rest.distances, i -> correction.applyAsDouble(distances[i], noise[i]));
    Arrays.setAll(rest.margins, i -> correction.applyAsDouble(margins[i], noise[i]));
    return rest;
  }

  static double uncertainty(TopLogits top, double temperature) {
    double weights = 0;
    for (float logit : top.logits()) {
      weights += Math.exp((logit - top.logits()[0]) / temperature);
    }
    return 1 - 1 / weights;
  }
}
