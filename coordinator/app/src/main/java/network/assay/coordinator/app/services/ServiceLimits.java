package network.assay.coordinator.app.services;

import java.util.Optional;
import network.assay.contracts.protocol.service.internal.RateBudget;

/** The limits of one service, which its replicas share. */
final class ServiceLimits {
  private final String host;
  private final ConnectionPool connections;
  private final RateBudget traffic;
  private final RateBudget requests;
  private final int requestsPerS;
  private final VisitorShares visitors;

  ServiceLimits(String host, ServicesConfig config, ConnectionPool connections) {
    this.host = host;
    this.connections = connections;
    this.requestsPerS = config.requestsPerS();
    this.visitors = new VisitorShares(config.connectionsMax());
    this.traffic = new RateBudget(config.bytesPerS(), System.nanoTime());
    this.requests = new RateBudget(requestsPerS, System.nanoTime());
  }

  /** Counts a request, or returns the limit that refuses it. */
  Optional<String> admitRequest() {
    return connections
        .reachedLimit(host)
        .or(() ->
            requests.tryTake(System.nanoTime())
                ? Optional.empty()
                : Optional.of("A service takes at most " + requestsPerS + " requests a second."));
  }

  RateBudget traffic() {
    return traffic;
  }

  VisitorShares visitors() {
    return visitors;
  }

  boolean isCrowded() {
    return connections.isCrowded(host);
  }

  boolean takeConnection(ReplicaSocket.Use use) {
    return switch (use) {
      case ORDINARY -> connections.takeUnlessCrowded(host);
      case CROWDED -> connections.take(host);
      case FORWARDED -> true;
    };
  }

  void releaseConnection(ReplicaSocket.Use use) {
    if (use != ReplicaSocket.Use.FORWARDED) {
      connections.release(host);
    }
  }
}
