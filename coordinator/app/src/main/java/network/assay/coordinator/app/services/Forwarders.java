package network.assay.coordinator.app.services;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.relay.ServiceRelayClient;

/** Keeps a {@link Forwarder} to each other coordinator, for each machine whose agent is here. */
public final class Forwarders {
  private record Route(Replica machine, RelayPeers.Peer peer) {}

  private final RelayPeers peers;
  private final Bytes32 pin;
  private final Map<Route, Forwarder> running = new ConcurrentHashMap<>();

  /**
   * Starts none yet.
   *
   * @param pin of the TLS key that all replicas of a coordinator share
   */
  public Forwarders(RelayPeers peers, Bytes32 pin) {
    this.peers = peers;
    this.pin = pin;
  }

  int peerCount() {
    return peers.others().size();
  }

  /** Forwards these machines, and no others. */
  void keep(Collection<Replica> machines) {
    Set<Route> wanted = new HashSet<>();
    for (Replica machine : machines) {
      peers.others().forEach(peer -> wanted.add(new Route(machine, peer)));
    }
    running.forEach((route, forwarder) -> {
      if (!wanted.contains(route)) {
        forwarder.close();
      }
    });
    running.keySet().retainAll(wanted);
    wanted.forEach(route -> running.computeIfAbsent(route, this::start));
  }

  /** Forwards nothing from now on, and lets the others forget this coordinator. */
  void leave() {
    peers.leave();
    keep(Set.of());
  }

  private Forwarder start(Route route) {
    return new Forwarder(
        ServiceRelayClient.channel(route.peer().host(), route.peer().port(), pin),
        route.machine().link().ticketOfPeers(),
        route.machine().socketPath(ReplicaSocket.Use.FORWARDED));
  }

  public HealthReading health() {
    Optional<String> unreachable =
        running.entrySet().stream()
            .filter(each -> each.getValue().isUnreachable())
            .findAny()
            .map(each -> "The replica at " + each.getKey().peer() + " cannot be reached.");
    return peers
        .sharedAddress()
        .map(address -> "Another replica also has the address " + address + ".")
        .or(() -> unreachable)
        .map(fault -> HealthReading.degraded(fault + " Check replicaHost and the firewall."))
        .orElseGet(() -> HealthReading.up(peerCount() + " other replicas"));
  }
}
