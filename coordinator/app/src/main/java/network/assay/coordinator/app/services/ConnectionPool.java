package network.assay.coordinator.app.services;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Counts the relay's connections, each of which holds a bounded buffer. Thread-safe. */
final class ConnectionPool {
  /** At 0.45 MB of direct memory each, they leave a third of the default gigabyte to the rest. */
  static final int ALL_MAX = 1_536;

  /** The rest is for services with few connections, so that busy ones cannot lock them out. */
  static final int SHARED_MAX = 1_024;

  static final int FEW = 32;

  private final int ofServiceMax;
  private final Map<String, Integer> byHost = new HashMap<>();
  private int all;

  ConnectionPool(int ofServiceMax) {
    this.ofServiceMax = ofServiceMax;
  }

  /** The limit that keeps this service from another connection; empty if there is room. */
  synchronized Optional<String> reachedLimit(String host) {
    int own = byHost.getOrDefault(host, 0);
    if (own >= ofServiceMax) {
      return Optional.of("A service has at most " + ofServiceMax + " connections at once.");
    }
    if (all >= (own < FEW ? ALL_MAX : SHARED_MAX)) {
      return Optional.of(
          "The relay has at most %d connections, and %d for a service while it has %d or more."
              .formatted(ALL_MAX, FEW, SHARED_MAX));
    }
    return Optional.empty();
  }

  /** Whether the service has three quarters of the connections that it can get now. */
  synchronized boolean isCrowded(String host) {
    int limit = all >= SHARED_MAX ? Math.min(FEW, ofServiceMax) : ofServiceMax;
    return byHost.getOrDefault(host, 0) >= limit - limit / 4;
  }

  synchronized boolean takeUnlessCrowded(String host) {
    return !isCrowded(host) && take(host);
  }

  synchronized boolean take(String host) {
    if (reachedLimit(host).isPresent()) {
      return false;
    }
    byHost.merge(host, 1, Integer::sum);
    all++;
    return true;
  }

  synchronized void release(String host) {
    byHost.computeIfPresent(host, (_, count) -> count == 1 ? null : count - 1);
    all--;
  }
}
