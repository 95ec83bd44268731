package network.assay.oracle.node.telemetry;

import static network.assay.oracle.node.testing.WholeCommittee.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.TelemetryParams;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkDescription.Oracle;
import network.assay.contracts.service.preflight.Finding;
import network.assay.contracts.service.telemetry.Beacon;
import network.assay.contracts.service.telemetry.Delivery;
import network.assay.contracts.service.telemetry.TelemetryClient;
import network.assay.oracle.node.app.OracleNode;
import network.assay.oracle.node.preflight.Preflight;
import network.assay.oracle.node.testing.AnvilJobs;
import network.assay.oracle.node.testing.TestAgent;
import network.assay.oracle.node.testing.TestJob;
import network.assay.oracle.node.testing.WholeCommittee;
import network.assay.oracle.replay.OnnxModelRunner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Four new keys replace a committee that never answers, at the same described addresses. */
@Tag("integration")
class NewCommitteeTest {
  private static final Schedule SCHEDULE = new Schedule(15, 180);
  private static final List<Integer> NEW = List.of(4, 5, 6, 7);

  @TempDir private Path folder;
  private final List<OracleNode> nodes = new ArrayList<>();
  private final List<Oracle> described = new ArrayList<>();
  private final List<Address> keys = new ArrayList<>();
  private final List<Bytes32> pins = new ArrayList<>();
  private WholeCommittee committee;
  private AssayContracts contracts;

  @BeforeEach
  void describeOldAndNewKeys() throws Exception {
    committee =
        new WholeCommittee(
            folder,
            _ -> Map.of(),
            plan -> plan.withTelemetry(new TelemetryParams(SCHEDULE.slotS(), SCHEDULE.hourS())));
    contracts = committee.jobs().contracts();
    for (int seat : ALL) {
      String address = "127.0.0.1:" + committee.ingressPorts().get(seat);
      Path home = committee.home(NEW.get(seat));
      init(home, "--address", address);
      keys.add(KeyFiles.load(home.resolve("oracle.key"), Optional.empty()).address());
      pins.add(NodeCertificate.load(home.resolve("tls.pem")).pin());
      committee.anvil().fund(keys.getLast());
      described.add(new Oracle(committee.keys().get(seat), address));
      described.add(new Oracle(keys.getLast(), address));
    }
    List<URI> rpc = List.of(committee.anvil().url());
    Path file = folder.resolve("team.json");
    Files.write(
        file,
        NetworkDescription.of(contracts.deployment(), rpc, described, Optional.empty()).toJson());
    NEW.forEach(oracle -> init(committee.home(oracle), "--network", file.toString()));
  }

  private static void init(Path home, String option, String value) {
    assertThat(WholeCommittee.run("oracle", "init", "--folder", home.toString(), option, value))
        .endsWith("exit 0");
  }

  @AfterEach
  void stop() {
    nodes.parallelStream().forEach(OracleNode::close);
    committee.close();
  }

  private void start(int oracle) {
    assertThat(Preflight.beforeStart(committee.read(oracle), false)).noneMatch(Finding::stops);
    nodes.add(OracleNode.start(committee.read(oracle)));
    nodes.getLast().markKeyUsed();
  }

  @Test
  void itBecomesHealthyDecidesAJobAndReportsAnHour() throws Exception {
    NEW.subList(0, 2).forEach(this::start);
    committee.jobs().rotate(keys, pins);
    NEW.subList(2, 4).forEach(this::start);
    for (OracleNode node : nodes) {
      Await.polling("up", 200)
          .untilAsserted(() -> assertThat(node.status().getReasonsList()).isEmpty());
    }
    decideAJob();
    reportAnHour();
  }

  private void decideAJob() throws Exception {
    try (OnnxModelRunner models = new OnnxModelRunner();
        TestAgent agent = new TestAgent(committee.ingressPorts(), pins)) {
      TestJob job = committee.jobs().running(1, models);
      Await.polling("the evidence is accepted", 500)
          .ignoreException(StatusRuntimeException.class)
          .untilAsserted(() -> agent.deliver(job, ALL));
      Await.polling("the report", 200)
          .untilAsserted(
              () -> assertThat(nodes.getFirst().job(job.id()).toString()).contains("REPORTED"));
    }
  }

  /** The hour of the rotation belongs to the old committee, and must not block the next. */
  private void reportAnHour() {
    ReportCalls reports = ReportCalls.of(contracts).orElseThrow();
    long hour = SCHEDULE.hourAt(committee.anvil().nowS()) + 1;
    postBatch(reports);
    committee.anvil().pass(Math.max(1, SCHEDULE.hourStartS(hour) - committee.anvil().nowS()));
    postBatch(reports);
    committee.anvil().pass(Math.max(1, SCHEDULE.hourDeadlineS(hour) - committee.anvil().nowS()));
    Await.polling("the hourly report", 200).until(() -> reports.report(hour).isPresent());
  }

  private void postBatch(ReportCalls reports) {
    Batches batches = new Batches(SCHEDULE, reports.domain());
    long nowS = committee.anvil().nowS();
    List<URI> urls = described.stream().map(Oracle::telemetry).distinct().toList();
    try (TelemetryClient client = new TelemetryClient(urls)) {
      Await.polling("an accepted batch", 500)
          .ignoreExceptionsInstanceOf(IOException.class)
          .untilAsserted(() -> {
            Beacon beacon = client.beacon();
            assertThat(beacon.timeS()).isGreaterThanOrEqualTo(nowS);
            var batch = batches.of(AnvilJobs.DEVICE, beacon.slot(), beacon.hash(), 200);
            Delivery delivery = client.post(batch.encode());
            assertThat(delivery.accepted()).as(delivery.summary()).isGreaterThanOrEqualTo(3);
          });
    }
  }
}
