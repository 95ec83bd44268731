package network.assay.oracle.node.measure;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import network.assay.contracts.service.measure.ChunkOpening;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import network.assay.oracle.report.measure.HourTally;

/** Asks every device for a signed echo, and then for a random chunk of each of its files. */
record EchoRound(MeasuredChain chain, ConnectedDevices devices) {
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Bounds the burst of openings on the oracle's own link. */
  private static final int DEVICES_AT_ONCE = 256;

  List<HourTally.Echoes> run() {
    List<ConnectedDevices.Link> links = new ArrayList<>(devices.all());
    Collections.shuffle(links, RANDOM);
    Semaphore turns = new Semaphore(DEVICES_AT_ONCE);
    return List.copyOf(
        TelemetryHttp.askAll(
                links,
                link -> {
                  turns.acquireUninterruptibly();
                  try {
                    return test(link);
                  } finally {
                    turns.release();
                  }
                })
            .values());
  }

  private Optional<HourTally.Echoes> test(ConnectedDevices.Link link) {
    // An agent earns nothing by its subnet, so that stays private.
    long subnet = link.admitted().deviceClass().isMeasured() ? link.subnet() : 0;
    return link.socket()
        .echo(chain.domain(), devices.self())
        .filter(echo -> echo.signer().equals(link.device()))
        .map(echo ->
            new HourTally.Echoes(
                link.device(), 1, subnet, echo.latencyMs(), opened(link, echo.files())));
  }

  /**
   * The chunks are named only after the echo, so a device cannot pass off a lost one as an outage.
   */
  private List<Long> opened(ConnectedDevices.Link link, List<Long> claimed) {
    SortedMap<Long, CompletableFuture<Optional<ChunkOpening>>> openings = new TreeMap<>();
    for (long id : claimed) {
      chain
          .file(id)
          .filter(link.admitted()::isPaidFor)
          .ifPresent(
              file -> openings.put(id, link.socket().open(file, RANDOM.nextLong(file.chunks()))));
    }
    openings.values().removeIf(opening -> opening.join().isEmpty());
    return List.copyOf(openings.keySet());
  }
}
