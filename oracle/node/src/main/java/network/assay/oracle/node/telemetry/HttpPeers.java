package network.assay.oracle.node.telemetry;

import static network.assay.contracts.service.telemetry.TelemetryHttp.askAll;

import java.net.URI;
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
import network.assay.contracts.service.telemetry.TelemetryClient;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.peer.PeerLinks;
import network.assay.oracle.report.telemetry.BatchExchange;
import network.assay.oracle.report.telemetry.HourStatus;
import network.assay.oracle.report.telemetry.Peers;

/** The other oracles' telemetry ports. It follows {@code assay oracle reload}. */
final class HttpPeers implements Peers, AutoCloseable {
  private final TelemetryHttp http = new TelemetryHttp();
  private final Supplier<Map<Address, PeerLinks.Endpoint>> peerPorts;
  private final List<OracleConfig.Peer> overrides;

  HttpPeers(
      Supplier<Map<Address, PeerLinks.Endpoint>> peerPorts, List<OracleConfig.Peer> overrides) {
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
                .map(url -> http.inputs(url, wanted.getOrDefault(peer, List.of()))));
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
