package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.assay.OracleParams;
import network.assay.contracts.client.assay.RateParams;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.matrix.MatrixInput;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.FastBlocks;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.RoleEndpoints;
import network.assay.testchain.devnet.TestChain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An agent that has become idle on a chain with five blocks a second still meets its deadlines. */
@Tag("deep")
@NeedsAnvil("it mines five blocks a second")
@Timeout(1_200)
class IdleAgentTest {
  private static final String AGENT = "idle";
  private static final BigInteger PRICE = BigInteger.valueOf(900_000);
  private static final Duration SILENCE = Duration.ofSeconds(8);
  private static final long HOUR_S = 3_600;

  @TempDir Path folder;

  private volatile long calledAtNs;

  private interface Story {
    void afterVerdict(Devnet devnet, String order) throws Exception;
  }

  @Test
  void withDevelopmentWindowsAJobStartsAndADemandIsAnswered() throws Exception {
    // The usual 4 s are too short to send a demand.
    run(
        plan -> with(plan, plan.params().challengedFor(45), plan.rate(), plan.court()),
        this::demand);
  }

  @Test
  void withTestnetWindowsTheAgentRestsAfterTheVerdictAndStillAnswersADemand() throws Exception {
    run(
        IdleAgentTest::withTestnetDisputes,
        (devnet, order) -> {
          awaitIdle();
          demand(devnet, order);
        });
  }

  private void run(UnaryOperator<DeploymentPlan> windows, Story story) throws Exception {
    Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
    List<ProviderSetup> providers =
        List.of(ProviderSetup.honest(AGENT, "cpu", PRICE, 2).withExactWork());
    try (Devnet devnet =
            Devnet.prepare(TestChain.Kind.ANVIL, folder, providers, progress, windows);
        FaultProxy proxy = new FaultProxy(devnet.chain().rpc());
        FastBlocks _ = new FastBlocks(devnet.rpc());
        ConsumerClient consumer = devnet.consumerClient()) {
      proxy.rule(_ -> {
        calledAtNs = System.nanoTime();
        return new FaultProxy.Fate.Pass();
      });
      RoleEndpoints.set(devnet, role -> role.equals(AGENT) ? proxy.url() : devnet.chain().rpc());
      devnet.startRoles(true);
      Steps.giveCoins(devnet, devnet.consumer().address());
      awaitIdle();
      story.afterVerdict(devnet, multiply(consumer));
      devnet.stopRoles();
    }
  }

  private void awaitIdle() throws Exception {
    Steps.until("an idle agent", () -> System.nanoTime() - calledAtNs > SILENCE.toNanos());
  }

  private static String multiply(ConsumerClient consumer) throws Exception {
    int[][] zeros = new int[256][256];
    JobRequest request =
        JobRequest.of(Workload.MATRIX, MatrixInput.given(zeros, zeros).toBytes(), PRICE);
    String order = consumer.submit(consumer.quote(request)).orderHash().hex();
    assertThat(consumer.awaitResult(order, Duration.ofMinutes(5), _ -> {}).newest().verdict())
        .isEqualTo("OK");
    return order;
  }

  private void demand(Devnet devnet, String order) {
    StringWriter out = new StringWriter();
    var _ =
        ConsumerCommand.execute(
            new PrintWriter(out, true),
            new PrintWriter(out, true),
            "job",
            "doubt",
            order,
            "--wait-s=300",
            "--rpc=" + devnet.chain().rpc(),
            "--coordinator=" + devnet.coordinatorUrl(),
            "--deployment=" + devnet.layout().deployment(),
            "--key=" + devnet.layout().keyFile("consumer"),
            "--orders=" + devnet.layout().orders(),
            "--json");
    assertThat(out.toString()).contains("\"outcome\":\"RIGHT\"");
  }

  /** The challenge, close, answer and vote windows of testnet.jsonc. */
  private static DeploymentPlan withTestnetDisputes(DeploymentPlan plan) {
    CourtParams usual = plan.court();
    var court =
        new CourtParams(
            4 * HOUR_S,
            12 * HOUR_S,
            HOUR_S,
            usual.demandsMax(),
            usual.demandBondMin(),
            usual.demandBondBps(),
            usual.challengeBondMin(),
            usual.challengeBondBps(),
            usual.forfeitBps(),
            usual.forfeitMax(),
            usual.rewardMax(),
            usual.panelDeposit(),
            usual.panelPenalty(),
            usual.draw());
    var rate = new RateParams(0, 600, HOUR_S, HOUR_S, plan.rate().closeValue(), 10, HOUR_S, HOUR_S);
    return with(plan, plan.params().challengedFor(HOUR_S), rate, court);
  }

  /** The oracles' stake must outlast any dispute. */
  private static DeploymentPlan with(
      DeploymentPlan plan, MarketParams market, RateParams rate, CourtParams court) {
    long dayS = 24 * HOUR_S;
    OracleParams usual = plan.oracles();
    var oracles =
        new OracleParams(
            usual.bondMin(),
            usual.rewardCap(),
            market.overlapS() + dayS + 1,
            dayS,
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
        7 * dayS,
        market,
        rate,
        court,
        oracles,
        plan.funds(),
        plan.label(),
        plan.inference(),
        plan.telemetry());
  }
}
