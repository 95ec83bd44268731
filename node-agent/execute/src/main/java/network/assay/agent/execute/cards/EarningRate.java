package network.assay.agent.execute.cards;

/** A model's hourly earnings on its GPUs, as a moving average over the time that it is loaded. */
final class EarningRate {
  private static final double HOUR_MS = 3_600_000;
  private static final double HALF_LIFE_MS = HOUR_MS / 3;
  private static final double PEAK_HALF_LIFE_MS = 24 * HOUR_MS;

  /** The shortest averaging period, so that an early sale does not inflate the hourly rate. */
  private static final double AWAKE_MIN_MS = 60_000;

  private double earned;
  private double awakeMs;
  private double peak;

  void add(long amount) {
    earned += (double) amount;
  }

  void passAwake(long elapsedMs) {
    double kept = Math.pow(0.5, elapsedMs / HALF_LIFE_MS);
    earned *= kept;
    awakeMs = awakeMs * kept + (double) elapsedMs;
    peak *= Math.pow(0.5, elapsedMs / PEAK_HALF_LIFE_MS);
    if (awakeMs > HALF_LIFE_MS) {
      peak = Math.max(peak, perHour());
    }
  }

  /** Lowers the weight of past sales after the model was unloaded for {@code asleepMs}. */
  void fade(long asleepMs) {
    double kept = Math.pow(0.5, asleepMs / HALF_LIFE_MS);
    earned *= kept;
    awakeMs *= kept;
  }

  void discount(double share) {
    earned *= share;
  }

  /** Cuts the weight of past sales to one minute's worth, so new sales soon dominate the rate. */
  void retest() {
    double kept = AWAKE_MIN_MS / Math.max(AWAKE_MIN_MS, awakeMs);
    earned *= kept;
    awakeMs *= kept;
  }

  /** Returns the earnings per hour, in base units. */
  double perHour() {
    return earned / Math.max(AWAKE_MIN_MS, awakeMs) * HOUR_MS;
  }

  /** Returns whether the rate is below half its peak, a sign that demand has moved elsewhere. */
  boolean hasFallen() {
    return perHour() < peak / 2;
  }
}
