package network.assay.oracle.node.measure;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.service.measure.TestMessage;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import network.assay.oracle.report.measure.HourTally;

/**
 * Measures the rates of all devices. As many are tested at once as the oracle's own link carries,
 * and the rewarded devices of a subnet always are, so keys on one link must share it.
 *
 * @param earlier the rates of the last round
 */
record TransferRound(
    ConnectedDevices devices,
    Map<Address, HourTally.Rates> earlier,
    long linkKbit,
    long durationMs) {
  private static final long UNKNOWN_KBIT = 100_000;
  private static final long ESTIMATE_MIN_KBIT = 10_000;

  List<HourTally.Rates> run() {
    List<HourTally.Rates> rates = new ArrayList<>();
    List<ConnectedDevices.Link> cohort = new ArrayList<>();
    long loadKbit = 0;
    for (List<ConnectedDevices.Link> group : groups()) {
      long ownKbit = group.stream().mapToLong(this::estimateKbit).sum();
      if (loadKbit + ownKbit > linkKbit) {
        rates.addAll(test(cohort));
        cohort.clear();
        loadKbit = 0;
      }
      cohort.addAll(group);
      loadKbit += ownKbit;
    }
    rates.addAll(test(cohort));
    return rates;
  }

  private List<List<ConnectedDevices.Link>> groups() {
    List<List<ConnectedDevices.Link>> groups = new ArrayList<>();
    Map<Long, List<ConnectedDevices.Link>> subnets = new HashMap<>();
    for (ConnectedDevices.Link link : devices.all()) {
      if (link.admitted().deviceClass().compute()) {
        groups.add(List.of(link));
      } else if (link.admitted().hasTransfers()) {
        subnets.computeIfAbsent(link.subnet(), _ -> new ArrayList<>()).add(link);
      }
    }
    groups.addAll(subnets.values());
    Collections.shuffle(groups, new SecureRandom());
    return groups;
  }

  /**
   * Twice the last rate, so a device that the oracle's link held back gets more room each round.
   */
  private long estimateKbit(ConnectedDevices.Link link) {
    HourTally.Rates last = earlier.get(link.device());
    return last == null
        ? UNKNOWN_KBIT
        : Math.clamp(
            2 * Math.max(last.downloadKbit(), last.uploadKbit()),
            ESTIMATE_MIN_KBIT,
            Measurement.RATE_MAX_KBIT);
  }

  private List<HourTally.Rates> test(List<ConnectedDevices.Link> planned) {
    // A device may have reconnected during a long round, but must not have changed its subnet.
    List<ConnectedDevices.Link> cohort =
        planned.stream()
            .flatMap(old ->
                devices.find(old.device()).filter(now -> now.subnet() == old.subnet()).stream())
            .toList();
    Map<ConnectedDevices.Link, Long> download = transfer(cohort, TestMessage.Download::of);
    Map<ConnectedDevices.Link, Long> upload = transfer(cohort, TestMessage.Upload::new);
    return cohort.stream()
        .map(link ->
            new HourTally.Rates(
                link.device(), download.getOrDefault(link, 0L), upload.getOrDefault(link, 0L)))
        .toList();
  }

  private Map<ConnectedDevices.Link, Long> transfer(
      List<ConnectedDevices.Link> cohort, Function<Bytes32, TestMessage.Chunk> chunks) {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(durationMs);
    return TelemetryHttp.askAll(
        cohort,
        link -> Optional.of(new Transfer(link.socket(), deadlineNanos).run(chunks, durationMs)));
  }
}
