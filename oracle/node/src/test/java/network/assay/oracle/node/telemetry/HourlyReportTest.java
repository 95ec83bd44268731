package network.assay.oracle.node.telemetry;

import static network.assay.oracle.node.testing.WholeCommittee.ALL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.TelemetryParams;
import network.assay.contracts.client.reports.PostedReport;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.contracts.protocol.telemetry.score.ProofJudge;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.stats.HourReport;
import network.assay.contracts.service.stats.HourReports;
import network.assay.contracts.service.stats.JobLedger;
import network.assay.contracts.service.telemetry.Beacon;
import network.assay.contracts.service.telemetry.Delivery;
import network.assay.contracts.service.telemetry.TelemetryClient;
import network.assay.oracle.node.app.OracleNode;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.testing.AnvilJobs;
import network.assay.oracle.node.testing.WholeCommittee;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Four whole oracles on Anvil, whose clock jumps from hour to hour. */
@Tag("integration")
@Tag("deep")
class HourlyReportTest {
  private static final Schedule SCHEDULE = new Schedule(15, 180);

  private final List<URI> urls =
      ALL.stream().map(_ -> URI.create("http://127.0.0.1:" + LoopbackPorts.reserve())).toList();
  private final Map<Integer, OracleNode> nodes = new HashMap<>();
  private final TelemetryClient client = new TelemetryClient(urls);
  private WholeCommittee committee;
  private AssayContracts contracts;
  private ReportCalls reports;
  private Batches batches;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    committee =
        new WholeCommittee(
            folder,
            oracle -> Map.of("telemetry", Map.of("listen", urls.get(oracle).getAuthority())),
            plan -> plan.withTelemetry(new TelemetryParams(SCHEDULE.slotS(), SCHEDULE.hourS())));
    contracts = committee.jobs().contracts();
    reports = ReportCalls.of(contracts).orElseThrow();
    batches = new Batches(SCHEDULE, reports.domain());
    ALL.forEach(this::startOracle);
  }

  private void startOracle(int oracle) {
    List<Map<String, String>> peers =
        ALL.stream()
            .filter(other -> other != oracle)
            .map(other ->
                Map.of(
                    "oracle", committee.keys().get(other).hex(),
                    "address", urls.get(other).getAuthority()))
            .toList();
    Map<String, String> variables = Map.of("ASSAY_ORACLE_TELEMETRY__PEERS", Json.write(peers));
    nodes.put(oracle, OracleNode.start(OracleConfig.read(committee.file(oracle), variables)));
  }

  @AfterEach
  void stop() {
    client.close();
    nodes.values().parallelStream().forEach(OracleNode::close);
    committee.close();
  }

  @Test
  void anHourIsReportedWithoutItsProposerAndTheProposerCatchesUp() {
    long first = startNextHour().slot() / SCHEDULE.slotsPerHour();
    int proposer = Math.floorMod(first, 4);
    int other = (proposer + 1) % 4;
    nodes.remove(proposer).close();
    Beacon beacon = startNextSlot();
    SignedBatch batch = batches.of(AnvilJobs.DEVICE, beacon.slot(), beacon.hash(), 200);
    assertThat(reasonAt(other, batch)).isEqualTo("ACCEPTED");
    for (int oracle : nodes.keySet()) {
      try (TelemetryClient one = new TelemetryClient(List.of(urls.get(oracle)))) {
        List<Bytes32> digest = List.of(batch.digest(reports.domain()));
        soon("the batch's copy").until(() -> !one.fetch(digest, (_, _) -> true).isEmpty());
      }
    }
    checkAgainstTheChain(other);
    PostedReport earlier = finish(first);

    // The quorum now needs the oracle that lacks the earlier hour and this hour's batch.
    long second = startNextHour().slot() / SCHEDULE.slotsPerHour();
    beacon = startNextSlot();
    Delivery delivery =
        client.post(batches.of(AnvilJobs.DEVICE, beacon.slot(), beacon.hash(), 300).encode());
    assertThat(delivery.accepted()).as(delivery.summary()).isEqualTo(3);
    nodes.remove(other).close();
    committee.anvil().pass(SCHEDULE.hourS());
    startOracle(proposer);

    assertThat(finish(second).report().previousReport()).isEqualTo(earlier.digest());
    assertThat(reports.reports(0, second + 5)).hasSize(2);
  }

  private void checkAgainstTheChain(int oracle) {
    Beacon now = startNextSlot();
    Bytes32 earlyBlock = Bytes32.fromHex(contracts.rpc().header(1).hash());
    Bytes32 recentBlock = Bytes32.fromHex(contracts.rpc().header(now.block() - 1).hash());

    assertThat(reasonAt(oracle, batches.of(Batches.key("new"), now.slot(), now.hash(), 1)))
        .isEqualTo("UNKNOWN_DEVICE");
    assertThat(reasonAt(oracle, batches.of(AnvilJobs.DEVICE, now.slot(), earlyBlock, 1)))
        .isEqualTo("STALE_BEACON");
    assertThat(reasonAt(oracle, batches.of(AnvilJobs.DEVICE, now.slot(), Keccak.hashUtf8(""), 1)))
        .isEqualTo("STALE_BEACON");
    assertThat(reasonAt(oracle, batches.of(AnvilJobs.DEVICE, now.slot(), recentBlock, 1)))
        .isEqualTo("ACCEPTED");
  }

  /** Waits for the hour's report, and recomputes it from what the oracles publish. */
  private PostedReport finish(long hour) {
    passTo(SCHEDULE.hourDeadlineS(hour));
    PostedReport posted =
        soon("the report").until(() -> reports.report(hour), Optional::isPresent).orElseThrow();
    HourReport recomputed =
        new HourReports(contracts, new JobLedger(contracts), client, ProofJudge.NONE)
            .compute(posted.report().manifestHash());

    assertThat(recomputed.report()).isEqualTo(posted.report());
    assertThat(recomputed.scores().device(AnvilJobs.DEVICE.address()).orElseThrow().quality())
        .isPositive();
    assertThat(client.scores(recomputed.scoresRoot(), _ -> true).orElseThrow())
        .isEqualTo(recomputed.scoresBytes());
    return posted;
  }

  private Beacon startNextHour() {
    return passTo(SCHEDULE.hourEndS(SCHEDULE.hourAt(committee.anvil().nowS())));
  }

  private Beacon startNextSlot() {
    return passTo(SCHEDULE.slotEndS(SCHEDULE.slotAt(committee.anvil().nowS())));
  }

  /** Returns once every running oracle has seen that time. */
  private Beacon passTo(long timeS) {
    committee.anvil().pass(Math.max(1, timeS - committee.anvil().nowS()));
    for (int oracle : nodes.keySet()) {
      try (TelemetryClient one = new TelemetryClient(List.of(urls.get(oracle)))) {
        soon("the oracle's clock").until(() -> one.beacon().timeS() >= timeS);
      }
    }
    return soon("a beacon").until(client::beacon, _ -> true);
  }

  private String reasonAt(int oracle, SignedBatch batch) {
    try (TelemetryClient one = new TelemetryClient(List.of(urls.get(oracle)))) {
      return one.post(batch.encode()).replies().getFirst().reason();
    }
  }

  private static ConditionFactory soon(String what) {
    return await(what).atMost(Duration.ofMinutes(2)).ignoreExceptionsInstanceOf(IOException.class);
  }
}
