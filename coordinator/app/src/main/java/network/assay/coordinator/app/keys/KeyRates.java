package network.assay.coordinator.app.keys;

import jakarta.servlet.http.HttpServletRequest;
import java.time.InstantSource;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.limit.RateLimiter;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * Bounds the work that a wallet's keys get without paying. Free routes have their own limit, so
 * they never block a purchase.
 */
final class KeyRates {
  /** Half of them can come at once. */
  private static final int PER_MINUTE = 1_200;

  private static final Pattern FREE = Pattern.compile(".*/(count|input)_tokens");

  private final RateLimiter<Address> free = RateLimiter.perMinute(PER_MINUTE);
  private final RateLimiter<Address> unpaid = RateLimiter.perMinute(PER_MINUTE);
  private final InstantSource clock;

  KeyRates(InstantSource clock) {
    this.clock = clock;
  }

  /** Counts a request, or refuses it. */
  void take(ApiKey key, HttpServletRequest request) {
    boolean isFree =
        !request.getMethod().equals("POST") || FREE.matcher(request.getRequestURI()).matches();
    if ((isFree ? free : unpaid).retryAfterS(key.wallet(), clock.millis()) > 0) {
      throw new RequestRefused(
          429,
          "RATE_LIMITED",
          "",
          "A wallet's keys can send %d requests a minute %s. Retry shortly."
              .formatted(
                  PER_MINUTE, isFree ? "to free routes" : "that have not bought an answer yet"));
    }
  }

  /** A request that has paid does not count. */
  void giveBack(ApiKey key) {
    unpaid.charge(key.wallet(), -1, clock.millis());
  }
}
