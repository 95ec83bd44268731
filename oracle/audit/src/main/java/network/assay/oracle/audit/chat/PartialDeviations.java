package network.assay.oracle.audit.chat;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.Penalties;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.models.llama.LogitDistance;

/**
 * Compares one answer with logits of which only some are known. An unknown token never counts
 * against a provider.
 */
final class PartialDeviations {
  private final Sampling sampling;
  private final Transcript transcript;
  private final Penalties penalties;
  private final GumbelReplay replay;
  private final BitSet inPrompt = new BitSet();

  /** How often each token has occurred in the answer so far. */
  private final Map<Integer, Integer> counts = new HashMap<>();

  private int countMax;

  PartialDeviations(Sampling sampling, Transcript transcript) {
    this.sampling = sampling;
    this.transcript = transcript;
    this.penalties = sampling.penalties();
    this.replay =
        new GumbelReplay(sampling, transcript.prompt().length, transcript.answer().length);
    IntStream.of(transcript.prompt()).forEach(inPrompt::set);
  }

  Deviations of(List<KnownLogits> rows) {
    Deviations found =
        new Deviations(new double[rows.size()], new double[rows.size()], new double[rows.size()]);
    for (int at = 0; at < rows.size(); at++) {
      KnownLogits row = rows.get(at);
      int token = transcript.answer()[at];
      Map<Integer, Float> logits = row.allowed().select(_ -> true);
      logits.put(token, row.delivered());
      logits.replaceAll(this::penalized);
      TopLogits known = TopLogits.sorted(logits);
      found.distances()[at] = distance(transcript.logits().get(at), token, row);
      double margin =
          holdsAllCandidates(known, row)
              ? replay.margin(at, known, token, penalized(token, row.delivered()))
              : replay.marginAmong(at, known, token);
      found.margins()[at] = margin / amplification();
      found.uncertainties()[at] =
          Deviations.uncertainty(known, Math.max(1, sampling.temperature()));
      countMax = Math.max(countMax, counts.merge(token, 1, Integer::sum));
    }
    return found;
  }

  /** A repetition penalty multiplies or divides a logit, and so its rounding error too. */
  private double amplification() {
    return Math.max(penalties.repetition(), 1 / penalties.repetition());
  }

  /** With k allowed tokens among the oracle's, only the provider's first k can be compared. */
  private static double distance(TopLogits claim, int token, KnownLogits row) {
    if (claim.size() == 0 || row.allowed().size() < 2 || !row.comparable()) {
      return Double.NaN;
    }
    TopLogits compared = claim.first(row.allowed().size());
    int last = Sampling.TOP_K - 1;
    // vLLM always lists the delivered token. If a bias or a penalty has lifted it from far below,
    // it takes the place of the 20th, and is no claim about that rank.
    return compared.size() == Sampling.TOP_K && compared.ids()[last] == token
        ? LogitDistance.of(compared.first(last), row.allowed(), 0)
        : LogitDistance.of(compared, row.allowed(), Sampling.LOG_PROBABILITY_RANGE);
  }

  /**
   * Whether no unknown token can be among those that the sampler considers, whatever the penalties
   * do to it.
   */
  private boolean holdsAllCandidates(TopLogits known, KnownLogits row) {
    if (row.ceiling() == Float.NEGATIVE_INFINITY) {
      return true;
    }
    double bias =
        penalties.bias().entrySet().stream()
            .filter(each -> known.rankOf(each.getKey()) < 0)
            .mapToDouble(Map.Entry::getValue)
            .max()
            .orElse(0);
    float biased = row.ceiling() + (float) Math.max(0, bias);
    double ceiling =
        Math.max(biased, repeated(biased))
            + Math.max(0, -penalties.presence())
            + Math.max(0, -penalties.frequency()) * countMax;
    return known.size() > Sampling.TOP_K && known.logits()[Sampling.TOP_K] >= ceiling;
  }

  private float penalized(int token, float logit) {
    float biased = logit + penalties.bias().getOrDefault(token, 0f);
    int count = counts.getOrDefault(token, 0);
    return (count > 0 || inPrompt.get(token) ? repeated(biased) : biased)
        - count * penalties.frequency()
        - (count > 0 ? penalties.presence() : 0);
  }

  private float repeated(float logit) {
    return logit > 0 ? logit / penalties.repetition() : logit * penalties.repetition();
  }
}
