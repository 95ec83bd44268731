package network.assay.coordinator.app.services;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.service.FollowedSetting;
import network.assay.coordinator.app.store.ServedRentals;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The services of this coordinator, in memory. It learns of each from the database. */
public final class ServiceDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceDirectory.class);
  private static final String BLOCKED = "The coordinator's operator has blocked this service.";

  /** Each replica may have a successor, and a predecessor that is still closing. */
  private static final int RENTALS_MAX = 3 * ServiceTerms.REPLICAS_MAX;

  private final ServicesConfig config;
  private final Forwarders forwarders;
  private final RelayServer relay;
  private final ServiceFiles files;
  private final DomainProofs proofs;
  private final ConnectionPool connections;
  private final FollowedSetting<BlockList> blockFile;
  private final Map<String, HostedService> byHost = new ConcurrentHashMap<>();
  private final Map<Long, Replica> byJob = new ConcurrentHashMap<>();
  private volatile BlockList blocked;
  private long sockets;

  public ServiceDirectory(
      ServicesConfig config, RelayServer relay, Forwarders forwarders, ServiceFiles files) {
    this.forwarders = forwarders;
    this.config = config;
    this.relay = relay;
    this.files = files;
    this.proofs = new DomainProofs(config.dnsServer());
    this.connections = new ConnectionPool(config.connectionsMax());
    Path file = config.blockFile().orElse(files.blockList());
    this.blocked = BlockList.read(file);
    this.blockFile =
        new FollowedSetting<>(
            "services.blockFile", blocked, () -> BlockList.read(file), list -> blocked = list);
  }

  ServicesConfig config() {
    return config;
  }

  DomainProofs proofs() {
    return proofs;
  }

  /** The port at which agents reach the relay. */
  public int relayPort() {
    return config.publicRelayPort().orElse(relay.port());
  }

  public static String newTicket() {
    return Tickets.newTicket();
  }

  /** The rental with this id, if it is served here. */
  public Optional<ServiceRental> rental(long jobId) {
    return Optional.ofNullable(byJob.get(jobId)).map(Replica::rental);
  }

  /** Why this rental is not served; empty if it is, or can be. */
  public Optional<String> refusal(ServiceRental rental) {
    if (isBlocked(rental)) {
      return Optional.of(BLOCKED);
    }
    return byJob.containsKey(rental.jobId()) ? Optional.empty() : lackOfRoom(hostOf(rental));
  }

  /** Why a service gets no further replica. */
  Optional<String> lackOfRoom(String host) {
    HostedService service = byHost.get(host);
    if (service == null) {
      return Optional.of("This coordinator has its limit of " + config.servicesMax() + " services.")
          .filter(_ -> byHost.size() >= config.servicesMax());
    }
    return Optional.of("A service has at most " + RENTALS_MAX + " rentals at once.")
        .filter(_ -> service.replicas().size() >= RENTALS_MAX);
  }

  boolean isBlocked(Address wallet, String host, List<String> domains) {
    return blocked.blocks(wallet, host, domains);
  }

  private boolean isBlocked(ServiceRental rental) {
    return isBlocked(rental.wallet(), hostOf(rental), rental.terms().domains());
  }

  private boolean isBlocked(HostedService service) {
    return isBlocked(service.wallet(), service.names().host(), List.of());
  }

  private String hostOf(ServiceRental rental) {
    return config.hostOf(rental.wallet(), rental.terms().name());
  }

  /** Serves a rental that this coordinator or another one has admitted and billed. */
  public synchronized void serve(ServiceRental rental, ServedRentals.Row row) {
    if (!byJob.containsKey(rental.jobId()) && !row.retired() && !isBlocked(rental)) {
      add(rental, row.ticket());
    }
    Replica replica = byJob.get(rental.jobId());
    if (replica != null) {
      replica.billed(row.ending(), row.servedFor());
    }
  }

  private void add(ServiceRental rental, String ticket) {
    String host = hostOf(rental);
    HostedService service =
        byHost.computeIfAbsent(
            host,
            _ ->
                new HostedService(
                    rental.wallet(),
                    new ServiceNames(host, config, proofs),
                    new ServiceLimits(host, config, connections)));
    AgentLink link = new AgentLink(relay, ticket);
    Map<ReplicaSocket.Use, ReplicaSocket> own = new EnumMap<>(ReplicaSocket.Use.class);
    try {
      for (ReplicaSocket.Use use : ReplicaSocket.Use.values()) {
        // No name is used twice, because Caddy keeps its idle connections by that name.
        own.put(use, new ReplicaSocket(files.socket(++sockets), use, link, service.limits()));
      }
      Replica replica = new Replica(rental, service.names(), link, own);
      service.replicas().add(replica);
      byJob.put(rental.jobId(), replica);
      replica.start();
      LOG.info(
          "Serving {} from rental {} of the wallet {}.",
          host,
          JobIds.text(rental.jobId()),
          rental.wallet());
    } catch (IOException e) {
      own.values().forEach(ReplicaSocket::close);
      link.close();
      LOG.warn("Cannot open a socket for {}: {}", host, e.getMessage());
    }
  }

  /** Sends no new request to a rental that ends. */
  public void retire(long jobId) {
    Optional.ofNullable(byJob.get(jobId)).ifPresent(Replica::retire);
  }

  /** Checks a health path on a rental. Empty if the rental is not served. */
  public Optional<HealthCheck> tryHealthPath(long jobId, String path) throws InterruptedException {
    Replica replica = byJob.get(jobId);
    return replica == null ? Optional.empty() : Optional.of(replica.tryHealthPath(path));
  }

  /** The names of the services that have a machine. */
  List<ServiceNames> names() {
    return byHost.values().stream()
        .filter(service -> !service.replicas().isEmpty())
        .map(HostedService::names)
        .toList();
  }

  /** The service with this host name, or with this proven domain. */
  Optional<HostedService> find(String hostName) {
    return Optional.ofNullable(byHost.get(hostName))
        .or(() -> byHost.values().stream().filter(each -> each.hasDomain(hostName)).findAny());
  }

  /** Applies the block list, and closes what has ended. Call it every second. */
  public synchronized void sweep() {
    blockFile.refresh();
    connections.shareWith(forwarders.peerCount());
    long nowNs = System.nanoTime();
    for (HostedService service : byHost.values()) {
      service.sweep(nowNs);
      for (Replica replica : service.replicas()) {
        replica.closeIdleConnections(nowNs);
        if (replica.isOver(nowNs) || isBlocked(replica.rental())) {
          remove(service, replica);
        }
      }
    }
    byHost
        .values()
        .removeIf(service ->
            service.replicas().isEmpty() && (service.isAbandoned(nowNs) || isBlocked(service)));
    forwarders.keep(byJob.values().stream().filter(each -> each.link().hasAgent()).toList());
  }

  private void remove(HostedService service, Replica replica) {
    service.replicas().remove(replica);
    byJob.remove(replica.rental().jobId());
    replica.close();
  }

  public HealthReading blockListHealth() {
    return blockFile.health();
  }

  synchronized void leavePeers() {
    forwarders.leave();
  }

  /** Each agent then attaches to another coordinator. Running connections go on. */
  synchronized void dismissAgents() {
    byJob.values().forEach(replica -> replica.link().close());
  }

  @Override
  public synchronized void close() {
    forwarders.keep(List.of());
    byJob.values().forEach(Replica::close);
  }
}
