package network.assay.oracle.tools.storage;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.JsonProblem;
import network.assay.contracts.service.measure.ChunkOpening;
import network.assay.contracts.service.measure.FileRead;
import network.assay.contracts.service.measure.SponsoredFile;
import network.assay.contracts.service.measure.TestMessage;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.telemetry.ChainClock;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import network.assay.contracts.service.wallet.Chain;
import tools.jackson.databind.JsonNode;

/** Reads sponsored files through the oracles, and checks every chunk against the root on chain. */
final class RelayClient implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private final BoundedHttp http =
      new BoundedHttp(TIMEOUT, FileRead.CHUNKS_MAX * TestMessage.MESSAGE_BYTES_MAX);
  private final ChainClock clock = new ChainClock();
  private final Map<NetworkDescription.Oracle, Long> lastReadNanos = new HashMap<>();
  private final List<NetworkDescription.Oracle> oracles;
  private final ReportCalls reports;
  private final EcdsaSigner key;

  RelayClient(NetworkDescription network, Chain chain, EcdsaSigner key) {
    this.oracles = new ArrayList<>(network.oracles());
    this.reports = ReportCalls.of(chain.contracts()).orElseThrow();
    this.key = key;
    Collections.shuffle(oracles);
    clock.observe(chain.nowS());
  }

  /**
   * Downloads the next part of a copy through the oracle that was fastest so far.
   *
   * @return the first chunk that is still missing
   * @throws IOException with the oracles' reasons, if none sends the part
   */
  long download(SponsoredFile file, FileCopy copy, long from) throws IOException {
    List<ChunkOpening> openings = read(file, from);
    copy.write(from, openings);
    return from + openings.size();
  }

  private List<ChunkOpening> read(SponsoredFile file, long from) throws IOException {
    Set<String> reasons = new LinkedHashSet<>();
    oracles.sort(Comparator.comparing(oracle -> lastReadNanos.getOrDefault(oracle, 0L)));
    for (NetworkDescription.Oracle oracle : oracles) {
      long startNanos = System.nanoTime();
      try {
        List<ChunkOpening> openings = read(oracle, file, from);
        lastReadNanos.put(oracle, System.nanoTime() - startNanos);
        return openings;
      } catch (IOException | JsonProblem e) {
        lastReadNanos.put(oracle, System.nanoTime() - startNanos + TIMEOUT.toNanos());
        reasons.add(NetworkDescription.printable(String.valueOf(e.getMessage())));
      }
    }
    throw new IOException(
        "File %d is not available. %s".formatted(file.id(), String.join(" ", reasons)));
  }

  private List<ChunkOpening> read(NetworkDescription.Oracle oracle, SponsoredFile file, long from)
      throws IOException {
    long hour = reports.schedule().hourAt(clock.nowMs() / 1_000);
    Signature signature =
        key.sign(new FileRead(oracle.key(), file.id(), hour).digest(reports.domain()));
    String route =
        "/files/" + file.id() + "?from=" + from + "&hour=" + hour + "&signature=" + signature.hex();
    URI url = oracle.telemetry().resolve(TelemetryHttp.ROOT + route);
    BoundedHttp.Answer answer =
        http.send(HttpRequest.newBuilder(url).version(HttpClient.Version.HTTP_1_1).build());
    if (!answer.isOk()) {
      JsonNode problem = Json.read(answer.body().toArray(), JsonNode.class, "response");
      throw new IOException(problem.path("detail").asString("HTTP " + answer.status() + "."));
    }
    ByteReader in = new ByteReader(answer.body().toArray());
    List<ChunkOpening> openings = new ArrayList<>();
    for (long chunk = from; chunk < Math.min(file.chunks(), from + FileRead.CHUNKS_MAX); chunk++) {
      openings.add(
          ChunkOpening.readValid(in, file.content(), chunk)
              .orElseThrow(
                  () -> new IOException("Oracle " + oracle.key() + " sent a wrong chunk.")));
    }
    return openings;
  }

  @Override
  public void close() {
    http.close();
  }
}
