package network.assay.contracts.service.stats;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.reports.NetworkReport;
import network.assay.contracts.client.reports.PostedReport;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.agreement.HourInputs;
import network.assay.contracts.protocol.telemetry.agreement.InputSource;
import network.assay.contracts.protocol.telemetry.agreement.Manifest;
import network.assay.contracts.protocol.telemetry.score.Device;
import network.assay.contracts.protocol.telemetry.score.HourMemory;
import network.assay.contracts.protocol.telemetry.score.HourScorer;
import network.assay.contracts.protocol.telemetry.score.HourScores;
import network.assay.contracts.protocol.telemetry.score.ProofJudge;

/**
 * Computes an hour's report from its manifest. Oracles sign the result, and recomputation compares
 * it with the chain, so there is no second implementation that could disagree.
 *
 * <p>The result depends only on the manifest, the inputs that it names, the chain up to its last
 * block, the reports of earlier hours and the proof judge. Thread-safe.
 */
public final class HourReports {
  private final AssayContracts contracts;
  private final ReportCalls reports;
  private final JobLedger ledger;
  private final InputSource source;
  private final ProofJudge judge;

  /** By manifest hash. An hour may have several manifests before one is reported. */
  private final Map<Bytes32, HourMemory> memories = BoundedMap.fifo(4 * HourMemory.HOURS);

  private final Map<Bytes32, NetworkReport> byDigest = BoundedMap.fifo(4 * HourMemory.HOURS);

  /** Requires a deployment with NetworkReports. */
  public HourReports(
      AssayContracts contracts, JobLedger ledger, InputSource source, ProofJudge judge) {
    var _ = contracts.deployment().place("NetworkReports");
    this.contracts = contracts;
    this.reports = ReportCalls.of(contracts).orElseThrow();
    this.ledger = ledger;
    this.source = source;
    this.judge = judge;
  }

  /** Fetches the manifest's inputs, and then does as {@link #compute(HourInputs)}. */
  public HourReport compute(Bytes32 manifestHash) {
    return compute(load(manifestHash));
  }

  /**
   * Scores an hour and derives its feed values.
   *
   * @throws ProtocolException if the manifest names the wrong block or committee, or an input of
   *     the past 24 hours is unavailable
   */
  public HourReport compute(HourInputs inputs) {
    return compute(inputs, judge);
  }

  private synchronized HourReport compute(HourInputs inputs, ProofJudge proofs) {
    Manifest manifest = inputs.manifest();
    requireOnChain(manifest);
    long hour = manifest.hour();
    Bytes32 previous = reports.previousReport(hour);
    List<DeviceClass> classes = reports.classes(hour);
    Schedule schedule = reports.schedule();
    List<HourMemory> lookBack = dayBefore(hour, previous).stream().map(this::memory).toList();
    Map<Address, RegisteredDevice> devices = ledger.devices(manifest.lastBlock());
    HourScorer scorer = new HourScorer(schedule, hour, classes, lookBack, proofs);
    inputs.forEachDevice(
        source,
        reports.domain(),
        (address, batches) ->
            active(devices, address)
                .ifPresentOrElse(
                    device -> scorer.add(device, batches),
                    () -> scorer.memory().remember(schedule, classes, address, batches)));
    scorer.addMeasurements(inputs.measurements(), address -> active(devices, address));
    HourScores scores = scorer.finish();
    memories.put(manifest.hash(), scorer.memory());
    List<Long> feeds = reports.feedValues(feeds(manifest, classes, scores));
    var report = new NetworkReport(hour, previous, manifest.hash(), scores.root(), feeds);
    byDigest.put(report.digest(reports.domain()), report);
    return new HourReport(report, scores);
  }

  /** The report that oracles sign if their attestation policies disagree about a quote. */
  public HourReport computeUnattested(HourInputs inputs) {
    return compute(inputs, judge.withoutQuotes());
  }

  /**
   * The posted report if it is one of the two that oracles may sign, and otherwise the usual one.
   */
  public HourReport recompute(NetworkReport posted) {
    HourInputs inputs = load(posted.manifestHash());
    HourReport usual = compute(inputs);
    return usual.report().equals(posted)
        ? usual
        : Optional.of(computeUnattested(inputs))
            .filter(other -> other.report().equals(posted))
            .orElse(usual);
  }

  private static Optional<Device> active(Map<Address, RegisteredDevice> devices, Address address) {
    return Optional.ofNullable(devices.get(address))
        .filter(RegisteredDevice::active)
        .map(known -> new Device(address, known.provider(), known.deviceClass()));
  }

  /** Fetches and checks a manifest and its lists. */
  public HourInputs load(Bytes32 manifestHash) {
    return HourInputs.load(
        source, manifestHash, reports.domain(), contracts.committee()::committee);
  }

  private void requireOnChain(Manifest manifest) {
    long lastBlock = ledger.lastBlockBefore(reports.schedule().hourEndS(manifest.hour()));
    require("last block", lastBlock, manifest.lastBlock());
    Bytes32 hash = Bytes32.fromHex(contracts.rpc().header(lastBlock).hash());
    require("last block hash", hash, manifest.lastBlockHash());
    Committee seated = reports.committeeAt(manifest.hour());
    require("epoch", seated.epoch(), manifest.epoch());
  }

  private static void require(String what, Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new ProtocolException("INVALID_HOUR_MANIFEST", what + " " + expected, actual);
    }
  }

  /**
   * The reports of the past 24 hours, oldest first. If the chain changes during the read, {@code
   * previous} is stale, and the contract refuses the result.
   */
  private List<NetworkReport> dayBefore(long hour, Bytes32 previous) {
    long firstHour = Math.max(0, hour - HourMemory.HOURS);
    List<NetworkReport> day = new ArrayList<>();
    for (Bytes32 digest = previous; !digest.equals(Bytes32.ZERO); ) {
      NetworkReport report = byDigest.get(digest);
      if (report == null) {
        return read(firstHour, hour);
      }
      if (report.hour() < firstHour) {
        break;
      }
      day.addFirst(report);
      digest = report.previousReport();
    }
    return day;
  }

  private List<NetworkReport> read(long fromHour, long toHour) {
    List<PostedReport> posted = reports.reports(fromHour, toHour);
    posted.forEach(each -> byDigest.put(each.digest(), each.report()));
    return posted.stream().map(PostedReport::report).toList();
  }

  private HourMemory memory(NetworkReport report) {
    return memories.computeIfAbsent(
        report.manifestHash(),
        hash -> {
          List<DeviceClass> classes = reports.classes(report.hour());
          HourMemory memory = new HourMemory(report.hour());
          load(hash)
              .forEachDevice(
                  source,
                  reports.domain(),
                  (device, batches) ->
                      memory.remember(reports.schedule(), classes, device, batches));
          return memory;
        });
  }

  private Map<String, Long> feeds(Manifest manifest, List<DeviceClass> classes, HourScores scores) {
    Schedule schedule = reports.schedule();
    long fromS = schedule.hourStartS(manifest.hour());
    var sales = ledger.sales(manifest.lastBlock(), fromS, schedule.hourEndS(manifest.hour()));
    Map<String, Long> feeds =
        new HashMap<>(GpuFeeds.of(scores.devices(), classes, sales, schedule.hourS()));
    scores.aggregates().forEach(sum -> feeds.put(sum.className() + "/" + sum.feed(), sum.value()));
    return feeds;
  }
}
