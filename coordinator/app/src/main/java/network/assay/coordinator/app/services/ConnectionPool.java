package network.assay.coordinator.app.services;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.service.internal.ServiceTerms;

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
  private int coordinators = 1;

  ConnectionPool(int ofServiceMax) {
    this.ofServiceMax = ofServiceMax;
  }

  /** The replicas of a coordinator divide the relay's limits, because one may carry them all. */
  synchronized void shareWith(int others) {
    coordinators = 1 + others;
  }

  /** An agent must have room for the connections and the health check of every coordinator. */
  private int serviceLimit() {
    return Math.min(ofServiceMax, (ServiceTerms.CONNECTIONS_MAX + 1) / coordinators - 1);
  }

  /** The limit that keeps this service from another connection; empty if there is room. */
  synchronized Optional<String> reachedLimit(String host) {
    int own = byHost.getOrDefault(host, 0);
    if (own >= serviceLimit()) {
      return Optional.of("A service has at most " + serviceLimit() + " connections at once.");
    }
    if (coordinators * all >= (own < FEW ? ALL_MAX : SHARED_MAX)) {
      return Optional.of(
          "The relay has at most %d connections, and %d for a service while it has %d or more."
              .formatted(ALL_MAX, FEW, SHARED_MAX));
    }
    return Optional.empty();
  }

  /** Whether the service has three quarters of the connections that it can get now. */
  synchronized boolean isCrowded(String host) {
    int limit = coordinators * all >= SHARED_MAX ? Math.min(FEW, serviceLimit()) : serviceLimit();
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
