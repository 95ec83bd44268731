package network.assay.testchain.acceptance.rentals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.agent.runtime.container.TestImage;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.OracleParams;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.testchain.acceptance.Role;
import network.assay.testchain.acceptance.RoleSettings;
import network.assay.testchain.acceptance.operations.ExternalDatabase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Rentals of one stand-in GPU with the windows of testnet.jsonc. The agent and two replicas of the
 * coordinator are processes. The chain's time jumps only after the last rental has started.
 */
@Tag("integration")
@Tag("deep")
@Timeout(1_200)
class TestnetRentalsTest {
  private static final int CHECKPOINT_BYTES = 8 << 20;

  /** Half of the checkpoints come after the crashes. */
  private static final String TRAINING =
      """
      sh -c 'for n in $(seq 30); do
        head -c %d /dev/urandom >checkpoint; echo $n >step; sleep 3
        while [ $n = 15 ] && [ ! -e go ]; do sleep 1; done
      done' >/dev/null 2>&1 &
      """
          .formatted(CHECKPOINT_BYTES);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final List<Role> replicas = new ArrayList<>();
  private final AtomicLong skippedMs = new AtomicLong();
  private ContainerMarket market;
  private Role agent;
  private String image;

  @Test
  void aTrainingOutlivesItsAgentAndCoordinatorAndTheWalletEqualsTheReceipts() throws Exception {
    BigInteger before = market.wealth();
    var first = rent();
    market.stop(first);
    long stoppedNs = System.nanoTime();
    var second = rent();
    System.out.println(
        "The card's next rental was ready after "
            + Duration.ofNanos(System.nanoTime() - stoppedNs));
    assertThat(market.status(first).path("state").asString()).isEqualTo("CLOSING");
    second.ssh(TRAINING);

    awaitStep(second, 5);
    agent.kill();
    agent.restart();
    awaitStep(second, 10);
    for (Role replica : replicas) {
      replica.kill();
      replica.restart();
    }
    awaitStep(second, 15);
    second.ssh("touch go");
    String last = second.ssh("until grep -q 30 step; do sleep 1; done; sha256sum checkpoint");
    assertThat(market.stop(second)).contains("The volume is saved.");

    var third = rent();
    assertThat(third.ssh("sha256sum checkpoint")).isEqualTo(last);
    assertThat(
            JsonMapper.shared()
                .readTree(market.restic("training", "snapshots --json --no-lock"))
                .size())
        .isLessThan(5);
    market.devnet.sendGasMoney(market.devnet.consumer().address());
    market
        .assay(
            "job stop",
            third.rented().path("orderHash").asString(),
            "--rpc=" + market.devnet.chain().rpc())
        .succeeded();
    assertThat(market.awaitState(third, "CLOSING"))
        .contains("Its consumer stopped it. The volume is saved.");
    awaitRedemption(third);

    var outages = new OutageStory(market, replicas, skippedMs);
    var lasting = outages.rent(image);
    outages.outlastAnHour(lasting);
    outages.saveAfterTheClose(lasting);

    assertThat(paidAfterTheClose(List.of(first, second, third, lasting)))
        .isEqualTo(before.subtract(market.wealth()));
  }

  private ContainerMarket.Machine rent() {
    return market.rent(
        "--image=" + image,
        "--gpus=1",
        "--cpu=1",
        "--memory=256Mi",
        "--disk=64Mi",
        "--time=8h",
        "--volume=training",
        "--snapshot-every=10s");
  }

  private static void awaitStep(ContainerMarket.Machine machine, int step) {
    await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(5))
        .untilAsserted(
            () -> machine.ssh("until [ 0$(cat step) -ge " + step + " ]; do sleep 1; done"));
  }

  private void awaitRedemption(ContainerMarket.Machine machine) {
    await("the last voucher")
        .atMost(Duration.ofMinutes(1))
        .until(() -> market.devnet.contracts().metered().job(machine.jobId()).paid().signum() > 0);
  }

  private BigInteger paidAfterTheClose(List<ContainerMarket.Machine> machines) throws IOException {
    long paid = 0;
    for (var machine : machines) {
      market.awaitState(machine, "ENDED");
      JsonNode receipt = market.receipt(machine);
      assertThat(receipt.path("paid").asLong())
          .isEqualTo((receipt.path("reachableS").asLong() / 60 + 1) * 6_000);
      paid += receipt.path("paid").asLong();
    }
    return BigInteger.valueOf(paid);
  }

  @BeforeEach
  void start() throws Exception {
    Path images = folder.resolve("images");
    image = TestImage.busybox(images.resolve("busybox")).text();
    market =
        closing(
            new ContainerMarket(
                folder,
                images,
                images,
                this::withTestnetWindows,
                new ContainerMarket.Provider("host", 1 << 20, ports -> ports),
                OutageStory.provider(skippedMs)));
    startReplicas();
    for (int oracle = 0; oracle < market.devnet.oracleCount(); oracle++) {
      market.devnet.startOracle(oracle);
    }
    agent =
        closing(
            new Role(
                "agent",
                market.devnet.layout().agentConfig("host"),
                Map.of(
                    "PATH", closing(new StandInCard(folder)).path(),
                    "ASSAY_AGENT_OFFER__CONCURRENT_MAX", "1",
                    "ASSAY_AGENT_OFFER__DURATION_MAX_S", "604800",
                    "ASSAY_AGENT_CONTAINERS__MOST__TIME_MS", "604800000",
                    "ASSAY_AGENT_CONTAINERS__RENT__RESERVE_S", "28800")));
    await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptions()
        .untilAsserted(() -> market.awaitRentals(1));
  }

  private DeploymentPlan withTestnetWindows(DeploymentPlan plan) {
    JsonMapper json =
        Json.mapper()
            .rebuild()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA)
            .build();
    NetworkFile testnet =
        json.readValue(NetworkFile.template(NetworkFile.Template.TESTNET), NetworkFile.class);
    OracleParams usual = plan.oracles();
    var oracles =
        new OracleParams(
            usual.bondMin(),
            usual.rewardCap(),
            testnet.oracles().unbondingDelayS(),
            testnet.oracles().answersAfterS(),
            usual.bondGraceS(),
            usual.payPeriodS());
    return new DeploymentPlan(
        plan.token(),
        plan.permit2(),
        plan.governors(),
        plan.insurance(),
        plan.treasury(),
        plan.keys(),
        plan.pins(),
        plan.panel(),
        Duration.ofDays(40).toSeconds(),
        testnet.market(),
        testnet.metered(),
        plan.court(),
        oracles,
        testnet.funds(),
        plan.label(),
        plan.inference(),
        plan.telemetry());
  }

  /** The network's two ports become those of load balancers. */
  private void startReplicas() throws IOException {
    Path config = market.devnet.layout().coordinatorConfig();
    closing(ExternalDatabase.start(folder.resolve("database"))).configure(config, "postgres");
    RoleSettings.set(
        config,
        Map.of(
            "pollIntervalMs",
            250,
            "objects",
            Map.of(
                "consumerBytesMax",
                5 * CHECKPOINT_BYTES,
                "folder",
                folder.resolve("objects").toString())));
    JsonNode ports = JsonMapper.shared().readTree(config);
    List<Integer> http = List.of(LoopbackPorts.reserve(), LoopbackPorts.reserve());
    List<Integer> grpc = List.of(LoopbackPorts.reserve(), LoopbackPorts.reserve());
    closing(new LoadBalancer(ports.path("httpPort").asInt(), http));
    closing(new LoadBalancer(ports.path("grpcPort").asInt(), grpc));
    for (int i = 0; i < 2; i++) {
      Path home = folder.resolve("replica-" + i);
      Shell.run("cp", "-a", market.devnet.layout().coordinator().toString(), home.toString());
      Path own = Files.copy(config, home.resolve("replica.json"));
      RoleSettings.set(
          own,
          Map.of("dataFolder", home.toString(), "httpPort", http.get(i), "grpcPort", grpc.get(i)));
      replicas.add(closing(new Role("coordinator", own, Map.of())));
    }
  }

  private <T extends AutoCloseable> T closing(T resource) {
    opened.push(resource);
    return resource;
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }
}
