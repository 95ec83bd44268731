package network.assay.oracle.verify.training;

import java.nio.ByteBuffer;
import java.util.Arrays;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/**
 * Trains a perceptron with one hidden layer (tanh, softmax, cross entropy) by AdamW (I. Loshchilov,
 * F. Hutter, 2019). Do not reorder any sum: oracles compare results bit for bit.
 */
public final class Trainer {
  private static final double BETA_1 = 0.9;
  private static final double BETA_2 = 0.999;
  private static final double EPSILON = 1e-8;

  private final TrainingInput input;
  private final TrainingInput.Plan plan;
  private final double[] gradient;
  private final double[] hidden;
  private final double[] scores;

  public Trainer(TrainingInput input) {
    this.input = input;
    this.plan = input.plan();
    this.gradient = new double[plan.parameters()];
    this.hidden = new double[plan.hidden()];
    this.scores = new double[plan.classes()];
  }

  /** The SplitMix64 generator (G. Steele et al., 2014), seeded by the job's seed and a step. */
  private static final class Numbers {
    private long state;

    Numbers(Bytes32 seed, int step) {
      byte[] start =
          Keccak.hash(Bytes.start().utf8("assay/training/v1").raw(seed).u32(step).toArray())
              .toArray();
      state = ByteBuffer.wrap(start).getLong();
    }

    long next() {
      state += 0x9e3779b97f4a7c15L;
      long z = (state ^ (state >>> 30)) * 0xbf58476d1ce4e5b9L;
      z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
      return z ^ (z >>> 31);
    }

    /** Returns a uniform value in [−1, 1). */
    double unit() {
      return (next() >>> 11) * 0x1p-52 - 1;
    }

    int below(int bound) {
      return (int) ((next() >>> 1) % bound);
    }
  }

  public Checkpoint start() {
    Numbers numbers = new Numbers(plan.seed(), 0);
    double[] weights = new double[plan.parameters()];
    int first = (plan.features() + 1) * plan.hidden();
    for (int i = 0; i < weights.length; i++) {
      int inputs = i < first ? plan.features() : plan.hidden();
      weights[i] = numbers.unit() / Math.sqrt(inputs);
    }
    return new Checkpoint(0, weights, new double[weights.length], new double[weights.length]);
  }

  /**
   * Trains from a checkpoint to the next one, or to the end of the job if that comes first.
   *
   * @param from the starting checkpoint, which is not modified
   */
  public Checkpoint next(Checkpoint from) {
    Checkpoint state =
        new Checkpoint(
            Math.min(plan.steps(), from.step() + plan.every()),
            from.weights().clone(),
            from.means().clone(),
            from.squares().clone());
    for (int step = from.step() + 1; step <= state.step(); step++) {
      step(state, step);
    }
    return state;
  }

  private void step(Checkpoint state, int step) {
    Numbers numbers = new Numbers(plan.seed(), step);
    Arrays.fill(gradient, 0);
    for (int i = 0; i < plan.batch(); i++) {
      int sample = numbers.below(input.count());
      addGradient(state.weights(), input.sample(sample), input.label(sample));
    }
    double unbiased1 = 1 - StrictMath.pow(BETA_1, step);
    double unbiased2 = 1 - StrictMath.pow(BETA_2, step);
    for (int i = 0; i < gradient.length; i++) {
      double g = gradient[i] / plan.batch();
      state.means()[i] = BETA_1 * state.means()[i] + (1 - BETA_1) * g;
      state.squares()[i] = BETA_2 * state.squares()[i] + (1 - BETA_2) * g * g;
      double way =
          state.means()[i] / unbiased1 / (Math.sqrt(state.squares()[i] / unbiased2) + EPSILON);
      state.weights()[i] -= plan.learningRate() * (way + plan.weightDecay() * state.weights()[i]);
    }
  }

  /**
   * Runs the forward pass, filling {@code hidden} and the class probabilities in {@code scores}.
   */
  private void forward(double[] weights, float[] sample) {
    int at = 0;
    for (int unit = 0; unit < hidden.length; unit++) {
      double sum = 0;
      for (float value : sample) {
        sum += weights[at++] * value;
      }
      hidden[unit] = StrictMath.tanh(sum + weights[at++]);
    }
    double most = Double.NEGATIVE_INFINITY;
    for (int one = 0; one < scores.length; one++) {
      double sum = 0;
      for (double value : hidden) {
        sum += weights[at++] * value;
      }
      scores[one] = sum + weights[at++];
      most = Math.max(most, scores[one]);
    }
    double total = 0;
    for (int one = 0; one < scores.length; one++) {
      scores[one] = StrictMath.exp(scores[one] - most);
      total += scores[one];
    }
    for (int one = 0; one < scores.length; one++) {
      scores[one] /= total;
    }
  }

  private void addGradient(double[] weights, float[] sample, int label) {
    forward(weights, sample);
    scores[label] -= 1;
    int second = (plan.features() + 1) * plan.hidden();
    int width = plan.hidden() + 1;
    for (int one = 0; one < scores.length; one++) {
      int row = second + one * width;
      for (int unit = 0; unit < hidden.length; unit++) {
        gradient[row + unit] += scores[one] * hidden[unit];
      }
      gradient[row + hidden.length] += scores[one];
    }
    int at = 0;
    for (int unit = 0; unit < hidden.length; unit++) {
      double back = 0;
      for (int one = 0; one < scores.length; one++) {
        back += scores[one] * weights[second + one * width + unit];
      }
      back *= 1 - hidden[unit] * hidden[unit];
      for (float value : sample) {
        gradient[at++] += back * value;
      }
      gradient[at++] += back;
    }
  }

  /** Returns the class that the trained network predicts for a sample. */
  public int classify(Checkpoint trained, float[] sample) {
    forward(trained.weights(), sample);
    int best = 0;
    for (int one = 1; one < scores.length; one++) {
      best = scores[one] > scores[best] ? one : best;
    }
    return best;
  }
}
