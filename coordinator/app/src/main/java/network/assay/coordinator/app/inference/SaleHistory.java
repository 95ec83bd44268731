package network.assay.coordinator.app.inference;

import java.time.Duration;

/**
 * Whether a model is expected to be on sale. Time on sale adds to that expectation, and time
 * without an offer uses it up. A provider that visits for an hour can thus cause an alert of at
 * most an hour.
 *
 * @param changedAtMs when {@code onSale} was first seen
 * @param expectedMs how long an absence would have been reported at that time
 */
record SaleHistory(boolean onSale, long changedAtMs, long expectedMs) {
  /** Longer than a weekend. */
  private static final Duration EXPECTED_MAX = Duration.ofDays(3);

  /** Lets an agent restart or reconnect. */
  private static final Duration GRACE = Duration.ofMinutes(2);

  static SaleHistory absent(long nowMs, Duration expected) {
    return new SaleHistory(false, nowMs, expected.toMillis());
  }

  SaleHistory observe(boolean onSaleNow, long nowMs) {
    return onSaleNow == onSale ? this : new SaleHistory(onSaleNow, nowMs, expectedMsAt(nowMs));
  }

  boolean isMissing(long nowMs) {
    return !onSale && nowMs - changedAtMs >= GRACE.toMillis() && expectedMsAt(nowMs) > 0;
  }

  private long expectedMsAt(long nowMs) {
    long elapsedMs = Math.max(0, nowMs - changedAtMs);
    return Math.clamp(expectedMs + (onSale ? elapsedMs : -elapsedMs), 0, EXPECTED_MAX.toMillis());
  }
}
