package network.assay.oracle.node.telemetry;

import static network.assay.oracle.node.testing.WholeCommittee.ALL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.TelemetryParams;
import network.assay.contracts.client.reports.Distributor;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.rewards.AccountRewards;
import network.assay.contracts.service.telemetry.Beacon;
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

/** Three of four whole oracles turn a device's readings into a reward, with nobody's help. */
@Tag("integration")
@Tag("deep")
class WeeklyRootTest {
  private static final Schedule SCHEDULE = new Schedule(30, 30);
  private static final long WEEK_S = 20 * SCHEDULE.hourS();
  private static final long VETO_S = 60;
  private static final Address PROVIDER = AnvilProcess.FUNDED_KEY.address();

  private final List<URI> urls =
      ALL.stream().map(_ -> URI.create("http://127.0.0.1:" + LoopbackPorts.reserve())).toList();
  private final TelemetryClient client = new TelemetryClient(urls.subList(0, 3));
  private final List<OracleNode> nodes = new ArrayList<>();
  private WholeCommittee committee;
  private AssayContracts contracts;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    committee =
        new WholeCommittee(
            folder,
            oracle -> Map.of("telemetry", Map.of("listen", urls.get(oracle).getAuthority())),
            plan ->
                plan.withTelemetry(new TelemetryParams(SCHEDULE.slotS(), SCHEDULE.hourS()))
                    .withFunds(plan.funds().withRewardTimes(WEEK_S, VETO_S)));
    contracts = committee.jobs().contracts();
    ALL.subList(0, 3).forEach(this::startOracle);
  }

  private void startOracle(int oracle) {
    List<Map<String, String>> peers =
        ALL.stream()
            .filter(other -> other != oracle)
            .map(other ->
                Map.of(
                    "oracle",
                    committee.keys().get(other).hex(),
                    "address",
                    urls.get(other).getAuthority()))
            .toList();
    Map<String, String> variables = Map.of("ASSAY_ORACLE_TELEMETRY__PEERS", Json.write(peers));
    nodes.add(OracleNode.start(OracleConfig.read(committee.file(oracle), variables)));
  }

  @AfterEach
  void stop() {
    client.close();
    nodes.parallelStream().forEach(OracleNode::close);
    committee.close();
  }

  @Test
  void aSponsoredDeviceClaimsTheWeeksBudget() throws Exception {
    RewardCalls calls = RewardCalls.of(contracts).orElseThrow();
    Distributor sponsors = calls.distributors().getLast();
    sponsor(calls);
    long weekEndS = (committee.anvil().nowS() / WEEK_S + 2) * WEEK_S;
    long slot = SCHEDULE.slotAt(weekEndS - 1);
    passTo(SCHEDULE.slotStartS(slot));
    Beacon beacon = soon("the week's last slot").until(client::beacon, now -> now.slot() >= slot);
    var batches = new Batches(SCHEDULE, ReportCalls.of(contracts).orElseThrow().domain());
    byte[] batch = batches.of(AnvilJobs.DEVICE, slot, beacon.hash(), 200).encode();
    soon("the batch's acceptance").until(() -> client.post(batch).accepted() == 3);

    passTo(SCHEDULE.deadlineS(slot));
    soon("the root").until(() -> sponsors.weeks().standing() == weekEndS / WEEK_S - 1);
    committee.anvil().pass(VETO_S);
    AccountRewards rewards = AccountRewards.read(calls, sponsors, PROVIDER);
    committee.jobs().sent(sponsors.claim("claim", PROVIDER, rewards.ledger()));

    assertThat(contracts.money().credit(PROVIDER)).isEqualTo(9_000_000);
    assertThat(calls.distributors().getFirst().weeks().latest()).as("roots without fees").isZero();
  }

  private void sponsor(RewardCalls calls) throws Exception {
    BigInteger amount = BigInteger.valueOf(10_000_000);
    AnvilJobs jobs = committee.jobs();
    jobs.dollars(PROVIDER, 10);
    jobs.sent(contracts.money().approve("approve", contracts.deployment().vault(), amount));
    jobs.sent(contracts.money().deposit("deposit", amount));
    jobs.sent(calls.sponsor("sponsor", "gpu", amount, 1, List.of(PROVIDER)));
  }

  private void passTo(long timeS) {
    committee.anvil().pass(Math.max(1, timeS - committee.anvil().nowS()));
  }

  private static ConditionFactory soon(String what) {
    return await(what).atMost(Duration.ofMinutes(2)).ignoreExceptionsInstanceOf(IOException.class);
  }
}
