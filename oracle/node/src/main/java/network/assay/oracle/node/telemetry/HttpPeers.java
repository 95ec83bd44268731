package network.assay.oracle.node.telemetry;

import static network.assay.contracts.service.telemetry.TelemetryHttp.askAll;

import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.limit.RateLimiter;
import network.assay.contracts.service.telemetry.TelemetryClient;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.peer.PeerLinks;
import network.assay.oracle.report.telemetry.BatchExchange;
import network.assay.oracle.report.telemetry.HourStatus;
import network.assay.oracle.report.telemetry.Peers;

/** The other oracles' telemetry ports. They follow the addresses of the peer links. */
final class HttpPeers implements Peers, AutoCloseable {
  /** Rounds spend at most one part in this many waiting for one peer's lists and manifests. */
  private static final int WAIT_SHARE = 20;

  private final TelemetryHttp http;
  private final RateLimiter<Address> waitedMs;
  private final Supplier<Map<Address, PeerLinks.Endpoint>> peerPorts;
  private final List<OracleConfig.Peer> overrides;

  HttpPeers(
      Supplier<Map<Address, PeerLinks.Endpoint>> peerPorts, List<OracleConfig.Peer> overrides) {
    this(peerPorts, overrides, TelemetryHttp.INPUTS_TIMEOUT);
  }

  HttpPeers(
      Supplier<Map<Address, PeerLinks.Endpoint>> peerPorts,
      List<OracleConfig.Peer> overrides,
      Duration inputsTimeout) {
    this.http = new TelemetryHttp(inputsTimeout);
    this.waitedMs = new RateLimiter<>(WAIT_SHARE, WAIT_SHARE * inputsTimeout.toMillis() / 2);
    this.peerPorts = peerPorts;
    this.overrides = overrides;
  }

  TelemetryHttp http() {
    return http;
  }

  Map<Address, URI> urls() {
    Map<Address, URI> urls = new HashMap<>();
    peerPorts
        .get()
        .forEach((oracle, at) -> urls.put(oracle, TelemetryClient.urlOf(at.host(), at.port() - 1)));
    overrides.forEach(peer -> urls.put(peer.oracle(), URI.create("http://" + peer.address())));
    return urls;
  }

  BatchExchange.Peer at(URI url) {
    return new BatchExchange.Peer() {
      @Override
      public Optional<BatchExchange.Page> accepted(long cursor) {
        return http.get(url, "/accepted?after=" + cursor, BatchExchange.Page::decode);
      }

      @Override
      public Map<Bytes32, byte[]> inputs(List<Bytes32> digests) {
        return http.inputs(url, digests);
      }
    };
  }

  @Override
  public Map<Address, List<HourStatus>> hours() {
    return get(
        List.copyOf(urls().keySet()),
        "/hours",
        body -> Json.read(body, PeerController.Hours.class, "hours").hours());
  }

  @Override
  public Map<Address, Signature> signatures(List<Address> peers, Bytes32 digest) {
    return get(peers, "/signatures/" + digest.hex(), Signature::of);
  }

  @Override
  public Map<Address, Map<Bytes32, byte[]>> inputs(Map<Address, List<Bytes32>> wanted) {
    Map<Address, URI> urls = urls();
    return askAll(
        wanted.keySet(),
        peer ->
            Optional.ofNullable(urls.get(peer))
                .map(url -> inputs(peer, url, wanted.getOrDefault(peer, List.of()))));
  }

  /** A round waits for every peer, so one that has used up its share of time is left out. */
  private Map<Bytes32, byte[]> inputs(Address peer, URI url, List<Bytes32> hashes) {
    long startMs = EventLoop.monotonicMs();
    if (waitedMs.retryAfterS(peer, startMs) > 0) {
      return Map.of();
    }
    Map<Bytes32, byte[]> found = http.inputs(url, hashes);
    long endMs = EventLoop.monotonicMs();
    waitedMs.charge(peer, Math.toIntExact(endMs - startMs), endMs);
    return found;
  }

  private <T> Map<Address, T> get(List<Address> peers, String path, Function<byte[], T> decode) {
    Map<Address, URI> urls = urls();
    return askAll(
        peers,
        peer -> Optional.ofNullable(urls.get(peer)).flatMap(url -> http.get(url, path, decode)));
  }

  @Override
  public void close() {
    http.close();
  }
}
