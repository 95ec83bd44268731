package network.assay.oracle.collateral.service;

import java.time.Duration;

/**
 * The retry policy for requests to a vendor's service.
 *
 * @param triesMax the maximum number of attempts per request, including the first
 * @param first the delay after the first failure, doubled after each further one
 * @param waitMax the longest delay; the request fails if Retry-After asks for more
 */
public record Backoff(int triesMax, Duration first, Duration waitMax) {
  /** Returns the defaults, chosen for AMD's rate limit of one request per ten seconds. */
  public static Backoff defaults() {
    return new Backoff(4, Duration.ofSeconds(2), Duration.ofSeconds(30));
  }

  public Backoff {
    if (triesMax < 1 || triesMax > 16 || first.isNegative() || waitMax.compareTo(first) < 0) {
      throw new IllegalArgumentException(
          "expected 1 to 16 tries and 0 ≤ first ≤ waitMax, got "
              + triesMax
              + ", "
              + first
              + ", "
              + waitMax);
    }
  }

  /** Returns the delay before the next attempt. {@code tries} counts the failures, from 1. */
  Duration after(int tries) {
    Duration wait = first.multipliedBy(1L << Math.min(tries - 1, 20));
    return wait.compareTo(waitMax) > 0 ? waitMax : wait;
  }
}
