package network.assay.coordinator.app.clusters;

import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.cluster.internal.RelayRoute;
import network.assay.coordinator.app.clusters.RelayRows.Cluster;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Lease;
import network.assay.coordinator.app.store.Transaction;

/**
 * One relay for each cluster that has a paid node. The holder of the lease starts them, and every
 * replica tells its nodes where they are. Thread-safe.
 */
public final class Relays implements AutoCloseable {
  /** Longer than an agent needs to restart. */
  private static final long UNUSED_MAX_MS = 120_000;

  private final RelayHost host;
  private final Database database;
  private final Lease lease;
  private final LongSupplier clockMs;
  private final Map<Integer, Relay> relaysBySlot = new HashMap<>();
  private boolean closed;

  public Relays(RelayHost host, Database database, Lease lease, LongSupplier clockMs)
      throws IOException {
    this.host = host;
    this.database = database;
    this.lease = lease;
    this.clockMs = clockMs;
    RelayRows.Key key = host.proposeKey();
    database.run(tx -> RelayRows.offerKey(tx, key));
  }

  ClustersConfig config() {
    return host.config();
  }

  /** The key for which consumers sign a relay's certificate. */
  String publicKey() {
    return database.transaction(RelayRows::key).publicKey();
  }

  /** Why this wallet's cluster would get no relay; empty if it has one or would. */
  public Optional<String> lackOfRoom(Address wallet, String authority) {
    return database.transaction(tx ->
        RelayRows.find(tx, wallet, authority).isPresent()
            ? Optional.empty()
            : reachedLimit(tx, wallet));
  }

  private Optional<String> reachedLimit(Transaction tx, Address wallet) {
    List<Address> wallets = RelayRows.wallets(tx);
    if (wallets.size() >= config().clustersMax()) {
      return Optional.of(
          "This coordinator already relays %d clusters, which is its limit."
              .formatted(config().clustersMax()));
    }
    int own = Collections.frequency(wallets, wallet);
    return own < config().walletClustersMax()
        ? Optional.empty()
        : Optional.of(
            "This wallet already has %d clusters, which is the coordinator's limit."
                .formatted(own));
  }

  /** Takes a paid report of a node. Empty if its cluster has no room, or no started relay yet. */
  public Optional<RelayRoute> billed(Address wallet, long jobId, ClusterTerms terms) {
    Optional<Cluster> cluster = database.transaction(tx -> register(tx, wallet, jobId, terms));
    if (cluster.isPresent() && cluster.get().route().isEmpty() && lease.held()) {
      step();
      cluster = database.transaction(tx -> RelayRows.find(tx, wallet, terms.authority()));
    }
    return cluster.flatMap(Cluster::route);
  }

  private Optional<Cluster> register(
      Transaction tx, Address wallet, long jobId, ClusterTerms terms) {
    RelayRows.lock(tx);
    Optional<Cluster> known = RelayRows.find(tx, wallet, terms.authority());
    if (known.isEmpty() && reachedLimit(tx, wallet).isPresent()) {
      return known;
    }
    Cluster cluster = known.orElseGet(() -> RelayRows.add(tx, wallet, terms));
    RelayRows.billed(tx, cluster, jobId, terms.revoked(), clockMs.getAsLong());
    return RelayRows.find(tx, wallet, terms.authority());
  }

  /** A node has ended. */
  public void retire(long jobId) {
    database.run(tx -> RelayRows.retire(tx, jobId));
  }

  /**
   * Starts the missing relays, and ends those that nobody pays for. A replica that has lost the
   * lease keeps each relay until its successor has started one. Call it every second.
   */
  public synchronized void step() {
    boolean starts = lease.held() && !closed;
    if (starts) {
      long sinceMs = clockMs.getAsLong() - UNUSED_MAX_MS;
      database.run(tx -> RelayRows.expire(tx, sinceMs, config().clustersMax()));
    }
    List<Cluster> clusters = database.transaction(RelayRows::all);
    for (var entry : Map.copyOf(relaysBySlot).entrySet()) {
      Relay relay = entry.getValue();
      if (clusters.stream()
          .noneMatch(each -> each.slot() == entry.getKey() && relay.serves(each))) {
        relay.stop();
        relaysBySlot.remove(entry.getKey());
      }
    }
    if (starts) {
      clusters.forEach(this::keepRunning);
    }
  }

  private void keepRunning(Cluster cluster) {
    int port = config().firstPort() + cluster.slot();
    Relay relay = relaysBySlot.computeIfAbsent(cluster.slot(), _ -> new Relay(host, port));
    long nowMs = clockMs.getAsLong();
    if (relay.needsStart(cluster, nowMs)) {
      String privateKey = database.transaction(RelayRows::key).privateKey();
      String endpoint = config().address() + ":" + port;
      lease
          .fenced(tx -> RelayRows.started(tx, cluster.slot(), endpoint, nowMs))
          .ifPresent(started -> relay.restart(started, privateKey));
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    relaysBySlot.values().forEach(Relay::stop);
    relaysBySlot.clear();
  }
}
