package network.assay.oracle.audit.chat;

import java.util.Arrays;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.workload.Sampler;

/**
 * One run of the sampler (top-k, temperature, min-p, top-p, draw) on the oracle's logits. A margin
 * says how far a difference between two logits must move for the run to pick a given token.
 */
final class Candidates {
  private final float[] logits;
  private final double[] weights;
  private final double temperature;

  /** At index n - 1: the margin for the cuts to keep exactly n tokens. */
  private final double[] keepMargins;

  private final boolean keepsAll;
  private final boolean alwaysDraws;

  Candidates(TopLogits top, Sampling sampling) {
    int topK = sampling.options().topK();
    // vLLM also keeps the tokens that tie with the last of its top k.
    logits = top.first(sampling.sampler().isVllm() ? Sampling.TOP_K : topK).logits();
    temperature = sampling.temperature();
    keepsAll = sampling.topP() >= 1 && sampling.options().minP() == 0;
    alwaysDraws = keepsAll || sampling.sampler() != Sampler.LLAMA_9222;
    weights = new double[logits.length];
    Arrays.setAll(weights, rank -> Math.exp((logits[rank] - logits[0]) / temperature));
    keepMargins = new double[logits.length];
    Arrays.fill(keepMargins, Double.POSITIVE_INFINITY);
    double floor = logits[0] + temperature * Math.log(sampling.options().minP());
    for (int size = 1; size <= logits.length; size++) {
      double margin = marginToLeave(size, topK, floor);
      for (int rank = sampling.topP() >= 1 ? size - 1 : 0;
          rank < size && Double.isFinite(margin);
          rank++) {
        double byTopP = sampling.topP() >= 1 ? 0 : shiftToReach(rank, size, sampling.topP());
        keepMargins[rank] = Math.min(keepMargins[rank], Math.max(margin, byTopP));
      }
    }
  }

  /**
   * The margin for top-k, and the lowest logit that min-p allows, to leave exactly this many
   * tokens.
   */
  private double marginToLeave(int size, int topK, double floor) {
    double toKeepLast = Math.max(floor, logits[Math.min(size, topK) - 1]) - logits[size - 1];
    return size < Math.min(topK, logits.length)
        ? Math.max(toKeepLast, logits[size] - floor)
        : toKeepLast;
  }

  /** The margin if top-p leaves only this token; the sampler then uses no random number. */
  double marginWithoutDraw(float logit) {
    return alwaysDraws ? Double.POSITIVE_INFINITY : Math.max(keepMargins[0], logits[0] - logit);
  }

  /** The margin if the token is drawn. Close tokens may swap places, so every rank is tried. */
  double marginWithDraw(float logit, double draw) {
    double best = Double.POSITIVE_INFINITY;
    for (int kept = keepsAll ? logits.length : alwaysDraws ? 1 : 2; kept <= logits.length; kept++) {
      for (int rank = 0; rank < kept; rank++) {
        double margin = Math.max(keepMargins[kept - 1], Math.abs(logit - logits[rank]));
        if (margin < best) {
          best = Math.min(best, Math.max(margin, shiftToReach(rank, kept, draw)));
        }
      }
    }
    return best;
  }

  /** The margin for a token to pass every cut. */
  double marginToKeep(float logit) {
    double best = Double.POSITIVE_INFINITY;
    for (int last = 0; last < logits.length; last++) {
      best = Math.min(best, Math.max(keepMargins[last], logits[last] - logit));
    }
    return best;
  }

  /** The margin for a cut within the 20 most likely tokens to remove one. */
  double marginToCut(float logit) {
    double best = Double.POSITIVE_INFINITY;
    for (int kept = 1; kept < logits.length; kept++) {
      best = Math.min(best, Math.max(keepMargins[kept - 1], logit - logits[kept]));
    }
    return best;
  }

  /** How far the logits must move for a cumulative probability to fall on the token at a rank. */
  private double shiftToReach(int rank, int kept, double probability) {
    double target = Math.log(probability) - Math.log1p(-probability);
    double outside =
        Math.max(logOddsBefore(rank, kept) - target, target - logOddsBefore(rank + 1, kept));
    return temperature * Math.max(0, outside);
  }

  private double logOddsBefore(int rank, int kept) {
    double before = 0;
    double after = 0;
    for (int i = 0; i < kept; i++) {
      before += i < rank ? weights[i] : 0;
      after += i < rank ? 0 : weights[i];
    }
    return Math.log(before / after);
  }
}
