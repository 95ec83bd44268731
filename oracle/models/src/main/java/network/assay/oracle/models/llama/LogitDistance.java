package network.assay.oracle.models.llama;

import java.util.List;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;

/** How far two sets of logits lie apart. */
public final class LogitDistance {
  private LogitDistance() {}

  /** The distance between two runs at each position that both cover. */
  public static double[] between(List<Prediction> one, List<Prediction> other) {
    double[] distances = new double[Math.min(one.size(), other.size())];
    for (int position = 0; position < distances.length; position++) {
      distances[position] =
          of(one.get(position).all().first(Sampling.TOP_K), other.get(position).all(), 0);
    }
    return distances;
  }

  /** The same for whichever list differs most: with or without the grammar and the penalties. */
  public static double[] largestBetween(List<Prediction> one, List<Prediction> other) {
    List<Function<Prediction, TopLogits>> lists =
        List.of(
            Prediction::all,
            Prediction::allowed,
            row -> row.unpenalized().all(),
            row -> row.unpenalized().allowed());
    return IntStream.range(0, Math.min(one.size(), other.size()))
        .mapToDouble(at ->
            lists.stream()
                .filter(list ->
                    list.apply(one.get(at)).size() > 0 && list.apply(other.get(at)).size() > 0)
                .mapToDouble(list ->
                    of(list.apply(one.get(at)).first(Sampling.TOP_K), list.apply(other.get(at)), 0))
                .max()
                .orElse(0))
        .toArray();
  }

  /**
   * The root mean square of the centred differences. Each logit is compared both by token and by
   * rank, so that reporting convenient tokens does not help. A token that is left out counts by how
   * far it lies within the range that the engine can report.
   */
  public static double of(TopLogits claim, TopLogits reference, double range) {
    float[] logits = reference.logits();
    int last = logits.length - 1;
    double[] byToken = new double[claim.size()];
    double offset = 0;
    for (int rank = 0; rank < claim.size(); rank++) {
      int found = reference.rankOf(claim.ids()[rank]);
      byToken[rank] = claim.logits()[rank] - logits[found < 0 ? last : found];
      offset += byToken[rank] / claim.size();
    }
    double squares = 0;
    for (int rank = 0; rank < claim.size(); rank++) {
      double byRank = claim.logits()[rank] - logits[Math.min(rank, last)];
      squares += Math.max(Math.pow(byToken[rank] - offset, 2), Math.pow(byRank - offset, 2));
    }
    int expected = Math.max(claim.size(), Math.min(Sampling.TOP_K, logits.length));
    for (int rank = claim.size(); rank < expected; rank++) {
      squares += Math.pow(Math.max(0, range - (logits[0] - logits[rank])), 2);
    }
    return Math.sqrt(squares / expected);
  }

  /** The mean of the values that are numbers. */
  public static double mean(DoubleStream distances) {
    return distances.filter(Double::isFinite).average().orElse(0);
  }
}
