package network.assay.testchain.bench.report;

import java.util.Arrays;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** A measured figure, which may be off by its noise in either direction. */
public record Estimate(double value, double noise) {
  /** What is assumed of a time that was measured only once. */
  private static final double TIMING_NOISE = 0.05;

  /** Student's t at 95 % for 1 to 9 degrees of freedom. More need at most the last. */
  private static final double[] T_95 = {12.71, 4.3, 3.18, 2.78, 2.57, 2.45, 2.37, 2.31, 2.26};

  /** A time, rate or ratio of times that was measured once. */
  public static Estimate timed(double value) {
    return new Estimate(value, TIMING_NOISE * Math.abs(value));
  }

  /** The mean of samples, with its 95 % interval. */
  public static Estimate mean(double[] samples) {
    return ratio(samples, DoubleStream.generate(() -> 1).limit(samples.length).toArray());
  }

  /** The ratio of two sums over the same trials, with its 95 % interval. */
  public static Estimate ratio(double[] above, double[] below) {
    int count = above.length;
    double belowSum = Arrays.stream(below).sum();
    double ratio = Arrays.stream(above).sum() / belowSum;
    if (count < 2) {
      return new Estimate(ratio, Double.POSITIVE_INFINITY);
    }
    double squares =
        IntStream.range(0, count)
            .mapToDouble(at -> Math.pow(above[at] - ratio * below[at], 2))
            .sum();
    return new Estimate(
        ratio,
        T_95[Math.min(count - 1, T_95.length) - 1]
            * Math.sqrt(squares * count / (count - 1))
            / belowSum);
  }

  public Estimate times(double factor) {
    return new Estimate(value * factor, noise * factor);
  }

  /** The noise is that of the worst case, and infinite if the divisor may be zero. */
  public Estimate over(Estimate divisor) {
    double least = divisor.value - divisor.noise;
    double ratio = value / divisor.value;
    return new Estimate(
        ratio, least > 0 ? (value + noise) / least - ratio : Double.POSITIVE_INFINITY);
  }
}
