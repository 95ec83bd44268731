package network.assay.oracle.tools.storage;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.measure.ChunkOpening;
import network.assay.contracts.service.measure.OpenableFile;
import network.assay.contracts.service.measure.OracleConnections;
import network.assay.contracts.service.measure.Responder;
import network.assay.contracts.service.measure.SponsoredFile;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.WalletOptions;

/** Offers a sponsor's file through all oracles until enough devices hold it. */
record Seeding(NetworkDescription network, Chain chain, WalletOptions wallet) {
  /** Returns the holders. */
  List<Address> run(SponsoredFile file, SourceFile source, int copies) {
    ReportCalls reports = ReportCalls.of(chain.contracts()).orElseThrow();
    var counted = new Counted(source, new AtomicLong());
    Responder responder =
        Responder.ofSponsor(
            reports.schedule(), reports.domain(), wallet.signer(), file.id(), counted);
    Map<Address, OracleConnections.Status> statuses = new ConcurrentHashMap<>();
    try (TelemetryHttp http = new TelemetryHttp();
        var _ =
            new OracleConnections(
                reports.schedule(),
                () -> OracleConnections.urlsOf(network),
                responder,
                status -> statuses.put(status.oracle(), status))) {
      String printed = "";
      List<Address> holders = holders(http, file);
      while (holders.size() < copies) {
        String line =
            "Waiting for devices: %d of %d hold file %d, and %,d bytes are sent.%s"
                .formatted(
                    holders.size(),
                    copies,
                    file.id(),
                    counted.bytes().get(),
                    outage(statuses.values()));
        if (!line.equals(printed)) {
          wallet.progress(line);
          printed = line;
        }
        if (!StorageCommand.pause(reports.schedule()) || !file.isKeptAt(chain.nowS())) {
          throw new ConfigProblem("Sending ended before enough devices held the file.");
        }
        holders = holders(http, file);
      }
      return holders;
    }
  }

  /** One oracle is enough to pass the file on. */
  private static String outage(Collection<OracleConnections.Status> statuses) {
    return statuses.stream().anyMatch(OracleConnections.Status::connected)
        ? ""
        : statuses.stream().findFirst().map(status -> " " + status.describe()).orElse("");
  }

  /** The devices that passed the latest opening at f+1 oracles, of which one is honest. */
  private List<Address> holders(TelemetryHttp http, SponsoredFile file) {
    SortedMap<Address, Integer> votes = new TreeMap<>();
    TelemetryHttp.askAll(
            network.oracles(),
            oracle -> http.get(oracle.telemetry(), "/holders/" + file.id(), Seeding::addresses))
        .values()
        .forEach(named -> named.forEach(device -> votes.merge(device, 1, Integer::sum)));
    int faultyMax = (network.oracles().size() - 1) / 3;
    votes.values().removeIf(count -> count <= faultyMax);
    return List.copyOf(votes.keySet());
  }

  private static Set<Address> addresses(byte[] bytes) {
    Set<Address> all = new HashSet<>();
    for (ByteReader in = new ByteReader(bytes); in.remaining() > 0; ) {
      all.add(in.address());
    }
    return all;
  }

  private record Counted(SourceFile source, AtomicLong bytes) implements OpenableFile {
    @Override
    public FileRef content() {
      return source.content();
    }

    @Override
    public Optional<ChunkOpening> open(long chunk) {
      Optional<ChunkOpening> opening = source.open(chunk);
      opening.ifPresent(sent -> bytes.addAndGet(sent.data().length));
      return opening;
    }
  }
}
