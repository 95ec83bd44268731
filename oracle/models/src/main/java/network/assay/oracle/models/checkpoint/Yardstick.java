package network.assay.oracle.models.checkpoint;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.oracle.inference.workload.Assessment;
import network.assay.oracle.models.llama.LogitDistance;

/**
 * The rounding noise to be expected at each position of one answer, from the oracle's own BF16
 * pass. Calibration and audits must measure in the same way, so both use this class.
 */
public final class Yardstick {
  /** One position's noise is itself random, so it is averaged with its neighbours on each side. */
  private static final int NEIGHBOURS = 16;

  /** A consumer can search for a text on which the oracle's own pass happens to be very exact. */
  private static final double FLOOR = 0.7;

  /** Rounding can change a token's experts, so one position must not decide. */
  private static final double STEP_MAX = 1;

  private final double[] noise;

  /**
   * Smooths the oracle's noise.
   *
   * @param own the BF16 pass's distance from the 32-bit pass at each position
   * @param usual the mean of that in the model's calibration
   */
  public Yardstick(double[] own, double usual) {
    noise = new double[own.length];
    Arrays.setAll(noise, at -> atLeastFloor(meanAround(own, at), usual));
  }

  public static double atLeastFloor(double noise, double usual) {
    return Math.max(FLOOR * usual, noise);
  }

  private static double meanAround(double[] own, int position) {
    int from = Math.max(0, position - NEIGHBOURS);
    int to = Math.min(own.length, position + NEIGHBOURS + 1);
    return LogitDistance.mean(Arrays.stream(own, from, to));
  }

  public double[] noise() {
    return noise.clone();
  }

  /** A provider's ratio over a part of the answer. Positions without a distance do not count. */
  public Optional<Assessment.Ratio> ratio(double[] distances, int from, int to) {
    int[] compared = IntStream.range(from, to).filter(at -> !Double.isNaN(distances[at])).toArray();
    double found = IntStream.of(compared).mapToDouble(at -> distances[at]).sum();
    double expected = IntStream.of(compared).mapToDouble(at -> noise[at]).sum();
    return Optional.of(new Assessment.Ratio(found / expected, compared.length))
        .filter(ratio -> ratio.tokens() > 0);
  }

  /**
   * The largest running sum of the excess over a limit of the ratio. The sum never falls below
   * zero, so a precise start does not hide a cheaper end.
   */
  public double largestExcess(double[] distances, double limit) {
    double sum = 0;
    double largest = 0;
    for (int at = 0; at < distances.length; at++) {
      if (!Double.isNaN(distances[at])) {
        sum = Math.max(0, sum + Math.min(STEP_MAX, distances[at] / (limit * noise[at]) - 1));
        largest = Math.max(largest, sum);
      }
    }
    return largest;
  }
}
