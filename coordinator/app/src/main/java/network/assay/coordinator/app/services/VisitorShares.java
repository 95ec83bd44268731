package network.assay.coordinator.app.services;

import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Shares the last quarter of a service's connections between visitors' addresses, so that one
 * visitor cannot take all of them. Thread-safe.
 */
final class VisitorShares {
  /** One visitor's idle connections to eight replicas must not fill that quarter. */
  private static final int SHARES = 48;

  /** A page that loads many files at once waits for its own requests. */
  private static final Duration WAIT = Duration.ofSeconds(5);

  private static final int IPV6_NETWORK_BYTES = 8;

  private final int share;
  private final Map<String, Integer> running = new HashMap<>();

  VisitorShares(int connectionsMax) {
    this.share = Math.ceilDiv(connectionsMax, SHARES);
  }

  /** An IPv6 visitor has a whole /64 network. Unknown addresses count as one visitor. */
  static String visitorOf(String address) {
    try {
      byte[] bytes = InetAddress.ofLiteral(address).getAddress();
      return HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, IPV6_NETWORK_BYTES));
    } catch (IllegalArgumentException _) {
      return "";
    }
  }

  /** Waits a few seconds for a place in the visitor's share, and returns whether it got one. */
  synchronized boolean take(String visitor) throws InterruptedException {
    long endNs = System.nanoTime() + WAIT.toNanos();
    while (running.getOrDefault(visitor, 0) >= share) {
      long leftNs = endNs - System.nanoTime();
      if (leftNs <= 0) {
        return false;
      }
      TimeUnit.NANOSECONDS.timedWait(this, leftNs);
    }
    running.merge(visitor, 1, Integer::sum);
    return true;
  }

  synchronized void release(String visitor) {
    running.computeIfPresent(visitor, (_, count) -> count == 1 ? null : count - 1);
    notifyAll();
  }

  String limit() {
    return "This service has few connections left, so each address gets at most %d more."
        .formatted(share);
  }
}
