package network.assay.oracle.audit.chat;

import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.workload.Sampler;

/**
 * One run of the sampler (top-k, temperature, top-p, draw) on the oracle's logits. A margin says
 * how far a difference between two logits must move for the run to pick a given token.
 */
final class Candidates {
  private final float[] logits;
  private final double[] weights;
  private final double temperature;

  /** At index n - 1: the margin for top-p to keep exactly n tokens. */
  private final double[] keepMargins;

  private final boolean keepsAll;
  private final boolean alwaysDraws;
  private final double topP;

  Candidates(TopLogits top, Sampling sampling) {
    logits = top.first(Sampling.TOP_K).logits();
    temperature = sampling.temperature();
    topP = sampling.topP();
    keepsAll = topP >= 1;
    alwaysDraws = keepsAll || sampling.sampler() != Sampler.LLAMA_9222;
    int size = logits.length;
    weights = new double[size];
    for (int rank = 0; rank < size; rank++) {
      weights[rank] = Math.exp((logits[rank] - logits[0]) / temperature);
    }
    keepMargins = new double[size];
    for (int rank = 0; rank < size; rank++) {
      double keepAll = rank == size - 1 ? 0 : Double.POSITIVE_INFINITY;
      keepMargins[rank] = keepsAll ? keepAll : shiftToReach(rank, size, sampling.topP());
    }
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

  /** The margin for a token to pass top-k and top-p. */
  double marginToKeep(float logit) {
    double best = Math.max(0, logits[0] - logit);
    for (int rank = 1; rank < logits.length; rank++) {
      best = Math.min(best, Math.max(0, Math.max(logits[rank] - logit, beyondTopP(rank))));
    }
    return best;
  }

  /** The margin for top-p to remove a token. */
  double marginToCut(float logit) {
    double best = Double.POSITIVE_INFINITY;
    for (int rank = 1; rank < logits.length; rank++) {
      best = Math.min(best, Math.max(0, Math.max(logit - logits[rank], -beyondTopP(rank))));
    }
    return best;
  }

  /** By how many logits the tokens before a rank exceed top-p. Negative if that rank is kept. */
  private double beyondTopP(int rank) {
    return keepsAll
        ? Double.NEGATIVE_INFINITY
        : temperature * (logOddsBefore(rank, logits.length) - Math.log(topP) + Math.log1p(-topP));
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
