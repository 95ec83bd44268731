package network.assay.oracle.audit.chat;

import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;

/**
 * Replays vLLM's sampler. Among the tokens that pass the grammar, top-k and top-p, it picks the one
 * with the largest sum of scaled logit and noise.
 */
public final class GumbelReplay {
  private final Sampling sampling;
  private final GumbelNoise noise;

  /** Prepares the replay of up to {@code answerTokens} tokens. */
  public GumbelReplay(Sampling sampling, int promptTokens, int answerTokens) {
    this.sampling = sampling;
    this.noise =
        GumbelNoise.of(sampling.sampler(), sampling.callSeed(0), promptTokens, answerTokens);
  }

  /**
   * The least shift of the logits that keeps the token, and lets it beat or displace every rival.
   */
  public double margin(int position, TopLogits allowed, int token, float logit) {
    float[] logits = allowed.logits();
    if (sampling.temperature() == 0) {
      return logits[0] - logit;
    }
    Candidates candidates = new Candidates(allowed, sampling);
    double firstCut =
        logits.length > Sampling.TOP_K ? logits[Sampling.TOP_K] : Double.NEGATIVE_INFINITY;
    double own = noise.at(position, token);
    double margin = candidates.marginToKeep(logit);
    for (int rank = 0; rank < logits.length; rank++) {
      double lead = logits[rank] - logit;
      double toBeat =
          lead + sampling.temperature() * (noise.at(position, allowed.ids()[rank]) - own);
      if (toBeat > margin) {
        double toCut = Math.min(logits[rank] - firstCut, candidates.marginToCut(logits[rank]));
        margin = Math.max(margin, Math.min(toBeat, Math.max(lead, toCut)));
      }
    }
    return margin;
  }

  /**
   * A lower bound on the margin, from a list that holds the token but lacks some of its rivals.
   * Whatever the cuts were, they kept every token above the one that was picked.
   */
  double marginAmong(int position, TopLogits known, int token) {
    int own = known.rankOf(token);
    double margin = 0;
    for (int rank = 0; rank < own; rank++) {
      double lead = known.logits()[rank] - known.logits()[own];
      double luck = noise.at(position, token) - noise.at(position, known.ids()[rank]);
      boolean isLastKept = rank == sampling.options().topK() - 1;
      margin =
          Math.max(margin, isLastKept ? lead : lead - sampling.temperature() * Math.max(0, luck));
    }
    return margin;
  }
}
