package network.assay.oracle.node.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.wire.PeerMessage;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.committee.CommitteeManager;
import network.assay.oracle.node.committee.WireCodec;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.evidence.BundleSource;
import network.assay.oracle.node.evidence.PeerOut;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.report.Decision;

/** The outgoing connections to other oracles. Sending never blocks, but fetching data does. */
public final class PeerLinks
    implements PeerOut, BundleSource, CommitteeManager.DecisionSource, AutoCloseable {
  public record Endpoint(String host, int port) {}

  /**
   * The result of applying a new list of peers.
   *
   * @param peers the number of peers afterwards
   * @param opened the number of links opened to new or moved peers
   * @param ended the number of links closed
   */
  public record Change(int peers, int opened, int ended) {}

  private final PeerTransport transport;
  private final Directory directory;
  private final Chain chain;
  private final Address self;
  private final int messageBytesMax;
  private final Metrics metrics;
  private final Consumer<Address> onConnected;
  private final Map<Address, PeerLink> links = new ConcurrentSkipListMap<>();
  private Map<Address, Endpoint> endpoints = Map.of();
  private boolean closed;

  public PeerLinks(
      PeerTransport transport,
      Directory directory,
      Chain chain,
      Address self,
      int messageBytesMax,
      Metrics metrics,
      Consumer<Address> onConnected) {
    this.transport = transport;
    this.directory = directory;
    this.chain = chain;
    this.self = self;
    this.messageBytesMax = messageBytesMax;
    this.metrics = metrics;
    this.onConnected = onConnected;
    metrics.gauge("peers_connected", this::connected);
    metrics.gauge(
        "peer_messages_waiting", () -> links.values().stream().mapToInt(PeerLink::waiting).sum());
  }

  /** Returns the endpoints of the configured peers, by signing key. */
  public static Map<Address, Endpoint> endpoints(List<OracleConfig.Peer> peers) {
    return peers.stream()
        .collect(
            Collectors.toMap(
                OracleConfig.Peer::oracle,
                peer -> new Endpoint(peer.address().host(), peer.address().port())));
  }

  /**
   * Replaces the set of peers. Messages queued for a removed or moved peer are dropped, because a
   * peer is sent what it needs when it reconnects.
   *
   * @param now the new endpoints, which may include this node
   */
  public synchronized Change connect(Map<Address, Endpoint> now) {
    if (closed) {
      return new Change(0, 0, 0);
    }
    Map<Address, Endpoint> wanted = new TreeMap<>(now);
    wanted.remove(self);
    int ended = 0;
    for (Map.Entry<Address, Endpoint> was : endpoints.entrySet()) {
      if (!was.getValue().equals(wanted.get(was.getKey()))) {
        Objects.requireNonNull(links.remove(was.getKey())).close();
        ended++;
      }
    }
    int opened = 0;
    for (Map.Entry<Address, Endpoint> each : wanted.entrySet()) {
      if (!links.containsKey(each.getKey())) {
        opened += start(each.getKey(), each.getValue()) ? 1 : 0;
      }
    }
    wanted.keySet().retainAll(links.keySet());
    endpoints = wanted;
    return new Change(wanted.size(), opened, ended);
  }

  /** Connects to a peer. An invalid host returns false, so that other peers are still connected. */
  private boolean start(Address oracle, Endpoint endpoint) {
    try {
      PeerLink link = open(oracle, endpoint);
      links.put(oracle, link);
      link.start();
      return true;
    } catch (IllegalArgumentException invalidHost) {
      return false;
    }
  }

  public synchronized Map<Address, Endpoint> endpoints() {
    return Map.copyOf(endpoints);
  }

  private PeerLink open(Address oracle, Endpoint endpoint) {
    ManagedChannel channel =
        transport
            .toPeer(endpoint.host(), endpoint.port(), pin -> shows(oracle, pin))
            .maxInboundMessageSize(messageBytesMax)
            .keepAliveTime(20, TimeUnit.SECONDS)
            .keepAliveTimeout(10, TimeUnit.SECONDS)
            .keepAliveWithoutCalls(true)
            .build();
    return new PeerLink(oracle, channel, metrics, onConnected);
  }

  /** Whether this TLS key hash is the oracle's. A mismatch counts as a fault of a known oracle. */
  private boolean shows(Address oracle, Bytes32 pin) {
    boolean own = directory.isPinOf(oracle, pin);
    if (!own && directory.knows(oracle)) {
      metrics.fault(oracle);
    }
    return own;
  }

  /** Reconnects to all disconnected peers, after new TLS key hashes were read from the chain. */
  public void retry() {
    links.values().forEach(PeerLink::retry);
  }

  /** Records a call from this peer, which prompts a reconnect if its link is down. */
  public void heard(Address oracle) {
    to(oracle).ifPresent(PeerLink::heard);
  }

  public int connected() {
    return (int) links.values().stream().filter(PeerLink::connected).count();
  }

  /** Returns the number of connected members of this committee, excluding removed keys. */
  public int connected(Committee committee) {
    Set<Address> removed = chain.removedKeys();
    return (int)
        links.entrySet().stream()
            .filter(link -> committee.indexOf(link.getKey()) >= 0)
            .filter(link -> !removed.contains(link.getKey()) && link.getValue().connected())
            .count();
  }

  /** Returns, for each configured peer, whether its connection is up. */
  public Map<Address, Boolean> connections() {
    Map<Address, Boolean> out = new TreeMap<>();
    links.forEach((oracle, link) -> out.put(oracle, link.connected()));
    return out;
  }

  @Override
  public void broadcast(long epoch, PeerMessage message) {
    for (Address oracle : chain.committee(epoch).keys()) {
      to(oracle).ifPresent(link -> link.add(message));
    }
  }

  @Override
  public void send(long epoch, int index, PeerMessage message) {
    to(chain.committee(epoch).keys().get(index)).ifPresent(link -> link.add(message));
  }

  @Override
  public boolean isHeard(long epoch) {
    Committee committee = chain.committee(epoch);
    long keepUp =
        committee.keys().stream()
            .flatMap(key -> to(key).stream())
            .filter(PeerLink::keepsUp)
            .count();
    return keepUp >= committee.quorum() - 1;
  }

  /** Returns the channel to a connected peer, for services other than consensus. */
  public Optional<Channel> channel(Address oracle) {
    return to(oracle).filter(PeerLink::connected).map(PeerLink::channel);
  }

  private Optional<PeerLink> to(Address oracle) {
    return Optional.ofNullable(links.get(oracle));
  }

  @Override
  public Optional<Decision> ask(long epoch, int index, long seq) {
    try {
      return to(chain.committee(epoch).keys().get(index))
          .flatMap(link -> link.decision(epoch, seq))
          .map(WireCodec::decode)
          .filter(decision -> decision.outcome().epoch() == epoch && decision.seq() == seq);
    } catch (ProtocolException | IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  @Override
  public Optional<byte[]> fetch(long epoch, long jobId, Bytes32 bundleHash) {
    List<Address> members = chain.committee(epoch).keys();
    for (Address oracle : members) {
      Optional<byte[]> bytes =
          to(oracle)
              .filter(PeerLink::connected)
              .flatMap(link -> link.bundle(jobId, bundleHash))
              .filter(got -> EvidenceBundle.hash(got).equals(bundleHash));
      if (bytes.isPresent()) {
        return bytes;
      }
    }
    return Optional.empty();
  }

  static network.assay.contracts.wire.Decision parse(byte[] stored) {
    try {
      return network.assay.contracts.wire.Decision.parseFrom(stored);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a stored decision cannot be read", e);
    }
  }

  Address self() {
    return self;
  }

  @Override
  public synchronized void close() {
    closed = true;
    links.values().forEach(PeerLink::close);
  }
}
