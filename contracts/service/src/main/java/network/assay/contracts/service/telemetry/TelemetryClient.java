package network.assay.contracts.service.telemetry;

import static java.util.stream.Collectors.groupingBy;
import static network.assay.contracts.service.network.NetworkDescription.printable;

import java.io.IOException;
import java.net.URI;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.agreement.InputSource;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.JsonProblem;
import network.assay.contracts.service.network.NetworkDescription;
import tools.jackson.databind.JsonNode;

/** Talks to the telemetry ports of all oracles, and trusts no single one. Thread-safe. */
public final class TelemetryClient implements InputSource, AutoCloseable {
  private final List<URI> oracles;
  private final TelemetryHttp http = new TelemetryHttp();
  private final InputSource inputs;

  public TelemetryClient(List<URI> oracles) {
    this.oracles = List.copyOf(oracles);
    this.inputs = new RemoteInputs(http, () -> this.oracles);
  }

  public static TelemetryClient of(NetworkDescription network) {
    return new TelemetryClient(
        network.oracles().stream().map(NetworkDescription.Oracle::telemetry).toList());
  }

  /** The telemetry URL of the oracle with this ingress address. */
  public static URI urlOf(String host, int ingressPort) {
    String name = host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    int port = ingressPort + NetworkDescription.Oracle.TELEMETRY_PORT_OFFSET;
    return URI.create("http://" + name + ":" + port);
  }

  /**
   * The beacon that most oracles name.
   *
   * @throws IOException if none responds
   */
  public Beacon beacon() throws IOException {
    Map<URI, Beacon> beacons =
        TelemetryHttp.askAll(
            oracles,
            oracle -> http.get(oracle, "/beacon", body -> Json.read(body, Beacon.class, "beacon")));
    return mostCommon(beacons.values())
        .orElseThrow(() ->
            new IOException(
                "No oracle serves telemetry at %s. Check the network's address and your firewall."
                    .formatted(oracles)));
  }

  /** Takes the median clock of the largest group, in which a faulty oracle may hide. */
  private static Optional<Beacon> mostCommon(Collection<Beacon> beacons) {
    return beacons.stream()
        .collect(groupingBy(b -> List.of(b.block(), b.hash(), b.slot(), b.slotS(), b.hourS())))
        .values()
        .stream()
        .max(Comparator.<List<Beacon>>comparingInt(List::size))
        .map(group -> group.stream().sorted(Comparator.comparingLong(Beacon::timeS)).toList())
        .map(group -> group.get((group.size() - 1) / 2));
  }

  /** Sends an encoded batch to all oracles at once. */
  public Delivery post(byte[] envelope) {
    Map<URI, Beacon> beacons = new ConcurrentHashMap<>();
    Map<URI, Delivery.Reply> replies =
        TelemetryHttp.askAll(oracles, oracle -> Optional.of(post(oracle, envelope, beacons)));
    return new Delivery(List.copyOf(replies.values()), mostCommon(beacons.values()));
  }

  private Delivery.Reply post(URI oracle, byte[] envelope, Map<URI, Beacon> beacons) {
    try {
      BoundedHttp.Answer answer = http.postBatch(oracle, envelope);
      if (answer.isOk()) {
        BatchReceipt receipt = Json.read(answer.body().toArray(), BatchReceipt.class, "response");
        beacons.put(oracle, receipt.beacon());
        return new Delivery.Reply(oracle, true, receipt.status().name(), "");
      }
      JsonNode problem = Json.read(answer.body().toArray(), JsonNode.class, "response");
      return new Delivery.Reply(
          oracle,
          false,
          printable(problem.path("reason").asString("HTTP " + answer.status())),
          printable(problem.path("detail").asString("")));
    } catch (IOException | JsonProblem e) {
      return new Delivery.Reply(
          oracle, false, "UNREACHABLE", printable(oracle + ": " + e.getMessage() + "."));
    }
  }

  /** The canonical scores of the report with this root, from any oracle that computed them. */
  public Optional<byte[]> scores(Bytes32 scoresRoot, Predicate<byte[]> valid) {
    return Optional.ofNullable(
        fetch(List.of(scoresRoot), (_, bytes) -> valid.test(bytes)).get(scoresRoot));
  }

  @Override
  public Map<Bytes32, byte[]> fetch(List<Bytes32> hashes, BiPredicate<Bytes32, byte[]> valid) {
    return inputs.fetch(hashes, valid);
  }

  @Override
  public void close() {
    http.close();
  }
}
