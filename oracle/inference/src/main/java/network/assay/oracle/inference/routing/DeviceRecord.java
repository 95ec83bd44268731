package network.assay.oracle.inference.routing;

import java.util.OptionalLong;

/** The load and the recent conduct of one offer. {@link Router} guards it. */
final class DeviceRecord {
  /** The weight of the newest request in each average. */
  private static final double WEIGHT = 0.2;

  /** This delay before the first token of a short prompt counts as twice the price. */
  private static final double DELAY_UNIT_MS = 10_000;

  /** A device without traffic gets no new measurements, so old ones must fade. */
  private static final double HALF_LIFE_MS = 300_000;

  private static final long PAUSE_MS = 5_000;
  private static final int DOUBLINGS_MAX = 7;

  /** The share of a failure that one good answer makes up for. */
  private static final double FORGIVEN = 0.1;

  int running;
  long fullUntilMs = Long.MIN_VALUE;
  long measuredAtMs;
  private long pausedUntilMs = Long.MIN_VALUE;
  private double strikes;
  private long requests;
  private long answers;
  private double errors;
  private double firstTokenMs;
  private double delayMs;
  private double outputTokens;
  private double outputMs;

  void firstToken(long tookMs, double promptFactor) {
    double weight = Math.max(WEIGHT, 1.0 / (double) ++answers);
    firstTokenMs += weight * ((double) tookMs - firstTokenMs);
    delayMs += WEIGHT * ((double) tookMs / promptFactor - delayMs);
  }

  /** Counts the tokens after the first, so that reading the prompt does not lower the speed. */
  void output(long tokens, long tookMs) {
    if (tokens > 0 && tookMs > 0) {
      outputTokens += WEIGHT * ((double) tokens - outputTokens);
      outputMs += WEIGHT * ((double) tookMs - outputMs);
    }
  }

  /** Each failure doubles the pause. A failure that wasted time starts with a longer one. */
  void finish(boolean good, long tookMs, long nowMs) {
    errors += Math.max(WEIGHT, 1.0 / (double) ++requests) * ((good ? 0 : 1) - errors);
    measuredAtMs = nowMs;
    if (good) {
      strikes = Math.max(0, strikes - FORGIVEN);
    } else if (!isPaused(nowMs)) {
      pausedUntilMs =
          nowMs
              + Math.min(
                  Math.max(PAUSE_MS, 4 * tookMs) << Math.round(strikes), PAUSE_MS << DOUBLINGS_MAX);
      strikes = Math.min(DOUBLINGS_MAX, strikes + 1);
    }
  }

  boolean isPaused(long nowMs) {
    return nowMs < pausedUntilMs;
  }

  /** What the price is multiplied by. */
  double handicap(long nowMs) {
    return 1
        + (delayMs / DELAY_UNIT_MS + errors / 2)
            * Math.pow(0.5, (double) Math.max(0, nowMs - measuredAtMs) / HALF_LIFE_MS);
  }

  Router.Figures figures() {
    return new Router.Figures(
        running,
        requests,
        answers == 0 ? OptionalLong.empty() : OptionalLong.of(Math.round(firstTokenMs)),
        outputMs > 0
            ? OptionalLong.of(Math.round(1_000 * outputTokens / outputMs))
            : OptionalLong.empty(),
        (int) Math.round(100 * errors));
  }
}
