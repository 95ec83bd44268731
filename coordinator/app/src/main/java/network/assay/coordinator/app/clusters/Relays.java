package network.assay.coordinator.app.clusters;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.cluster.internal.RelayRoute;

/** Runs one relay for each cluster that has a paid node. Thread-safe. */
public final class Relays implements AutoCloseable {
  /** Longer than an agent needs to restart. */
  private static final long UNUSED_MAX_MS = 120_000;

  /** Certificates are public, so another wallet's rental with the same one is another cluster. */
  private record Key(Address wallet, String authority) {}

  private final RelayHost host;
  private final LongSupplier clockMs;
  private final Map<Key, Relay> relays = new HashMap<>();
  private boolean closed;

  public Relays(RelayHost host, LongSupplier clockMs) {
    this.host = host;
    this.clockMs = clockMs;
  }

  RelayHost host() {
    return host;
  }

  /** Why this wallet's cluster would get no relay; empty if it has one or would. */
  public synchronized Optional<String> lackOfRoom(Address wallet, String authority) {
    ClustersConfig config = host.config();
    if (relays.containsKey(new Key(wallet, authority))) {
      return Optional.empty();
    }
    if (relays.size() >= config.clustersMax()) {
      return Optional.of(
          "This coordinator already relays %d clusters, which is its limit."
              .formatted(config.clustersMax()));
    }
    long own = relays.keySet().stream().filter(key -> key.wallet().equals(wallet)).count();
    return own < config.walletClustersMax()
        ? Optional.empty()
        : Optional.of(
            "This wallet already has %d clusters, which is the coordinator's limit."
                .formatted(own));
  }

  /** Takes a paid report of a node. Empty if there is no room for its cluster. */
  public synchronized Optional<RelayRoute> billed(Address wallet, long jobId, ClusterTerms terms) {
    if (closed || lackOfRoom(wallet, terms.authority()).isPresent()) {
      return Optional.empty();
    }
    Key key = new Key(wallet, terms.authority());
    Relay relay = relays.get(key);
    if (relay == null) {
      relay = new Relay(host, terms, freePort());
      relays.put(key, relay);
    }
    return Optional.of(relay.billed(jobId, terms.revoked(), clockMs.getAsLong()));
  }

  private int freePort() {
    Set<Integer> taken = relays.values().stream().map(Relay::port).collect(Collectors.toSet());
    return IntStream.rangeClosed(host.config().firstPort(), host.config().lastPort())
        .filter(port -> !taken.contains(port))
        .findFirst()
        .orElseThrow();
  }

  /** A node has ended. */
  public synchronized void retire(long jobId) {
    relays.values().forEach(relay -> relay.retire(jobId));
  }

  /** Ends the relays that nobody pays for. Call it every few seconds. */
  public synchronized void sweep() {
    long sinceMs = clockMs.getAsLong() - UNUSED_MAX_MS;
    for (Key key : List.copyOf(relays.keySet())) {
      Relay relay = Objects.requireNonNull(relays.get(key));
      if (!relay.isUsedSince(sinceMs)) {
        relay.stop();
        relays.remove(key);
      }
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    relays.values().forEach(Relay::stop);
    relays.clear();
  }
}
