package network.assay.testchain.acceptance.adversary;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.fixtures.TestScale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A seeded adversary plays general moves against real oracles, agents, a coordinator and the
 * proxy's client, on the real contracts. The seed fixes its moves, but not the nodes' timing.
 */
@Tag("deep")
class AdversarySearchTest {
  private static final long NOTICE_S = 21;

  /** At full scale, long enough for more late windows than a certifier allows a provider. */
  private static final Duration SALES = Duration.ofSeconds(TestScale.scaled(720, 30));

  /** Several times what the deadlines can add up to. */
  private static final Duration TIMEOUT = Duration.ofSeconds(TestScale.scaled(400, 100));

  private final List<String> violations = new ArrayList<>();
  private HostileNetwork network;
  private Devnet devnet;
  private InferenceCalls market;

  static LongStream seeds() {
    long first = Long.getLong("assay.seed", 1);
    return LongStream.range(first, first + TestScale.scaled(2, 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Timeout(3_600)
  void noCheatGainsAndNoHonestPartyLoses(
      long seed, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
    Plan plan = Plan.of(seed, SALES);
    try (HostileNetwork started = new HostileNetwork(folder, plan, NOTICE_S, progress)) {
      network = started;
      devnet = started.devnet;
      market = devnet.contracts().inference();
      started.start();
      play(plan);
      System.out.println(
          plan
              + " sold "
              + network.sales.entrySet().stream()
                  .map(each -> each.getKey() + ": " + each.getValue().size())
                  .toList());
    }
    assertThat(violations).as("%s", plan).isEmpty();
    assertThat(network.salesOf(HostileNetwork.HONEST)).isNotEmpty();
    assertThat(cheatsSales(plan)).anyMatch(sale -> !sale.correct());
  }

  private void play(Plan plan) throws Exception {
    Address consumer = devnet.layout().key(Episode.HONEST_CONSUMER).address();
    Address provider = devnet.providerAddress(HostileNetwork.HONEST);
    BigInteger consumerBefore = funds(consumer);
    BigInteger providerBefore = funds(provider);
    try (Episode episode = new Episode(network, plan)) {
      episode.trade(SALES);
      Instant deadline = Instant.now().plus(TIMEOUT).plus(catchingUp(plan, episode));
      require(
          deadline,
          "The audits of a cheat are starved.",
          () -> plan.cheats().stream().allMatch(cheat -> isAudited(cheat.name())));
      require(
          deadline,
          "The honest provider is not paid in full.",
          () ->
              funds(provider)
                      .subtract(providerBefore)
                      .compareTo(netPay(network.salesOf(HostileNetwork.HONEST)))
                  >= 0);
      require(
          deadline,
          "The honest consumer has paid for more than right answers and its audits.",
          () ->
              consumerBefore.subtract(funds(consumer)).compareTo(auditedCost(cheatsSales(plan)))
                  <= 0);
      checkFailures(plan);
      checkStakes(episode);
    }
  }

  /**
   * An oracle charges the stall to the provider whose re-run it held. Providers share its time
   * equally, so each flood runs as long before that provider's next re-run.
   */
  private static Duration catchingUp(Plan plan, Episode episode) {
    return plan.stall().multipliedBy(episode.cheatsThat(Plan.Move.FLOOD).size());
  }

  private void checkFailures(Plan plan) {
    if (cheatsSales(plan).stream()
        .anyMatch(sale -> market.failure(sale.request()) == AuditFailure.UNJUDGED)) {
      violations.add("A forgery was left unjudged, without a penalty.");
    }
    if (network.salesOf(HostileNetwork.HONEST).stream()
        .anyMatch(sale -> market.failure(sale.request()) != 0)) {
      violations.add("A response of the honest provider has failed.");
    }
    if (network.cheatingEngines.stream()
        .flatMap(engine -> engine.signed.values().stream())
        .anyMatch(requests -> requests.size() > 1)) {
      violations.add("One call signed several requests for one device.");
    }
  }

  private void checkStakes(Episode episode) {
    List<String> leaving = episode.cheatsThat(Plan.Move.WITHDRAW_STAKE);
    leaving.forEach(episode::withdrawStake);
    require(
        Instant.now().plus(TIMEOUT.dividedBy(3)),
        "A debtor withdraws the stake that secures its debt.",
        () -> leaving.stream().map(devnet::providerAddress).allMatch(this::isDebtSecured));
  }

  private boolean isDebtSecured(Address provider) {
    MoneyCalls.Stake stake = devnet.contracts().money().stake(provider);
    return market
            .account(provider)
            .debt()
            .min(stake.locked())
            .compareTo(stake.staked().subtract(stake.unbonding()))
        <= 0;
  }

  private boolean isAudited(String provider) {
    return market.clearing().uncleared(devnet.providerAddress(provider)).isEmpty();
  }

  private List<StandInEngine.Sale> cheatsSales(Plan plan) {
    return plan.cheats().stream().flatMap(cheat -> network.salesOf(cheat.name()).stream()).toList();
  }

  private static BigInteger price(TokenPrices prices, Stream<StandInEngine.Sale> sales) {
    return sales
        .map(sale -> prices.amount(sale.usage().inputTokens(), sale.usage().outputTokens()))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** A failure refunds the price, but not the fee for the audit that found it. */
  private BigInteger auditedCost(List<StandInEngine.Sale> sales) {
    return price(HostileNetwork.PRICES, sales.stream().filter(StandInEngine.Sale::correct))
        .add(market.params().auditFee(price(HostileNetwork.PRICES, sales.stream())));
  }

  private BigInteger netPay(List<StandInEngine.Sale> sales) {
    InferenceParams params = market.params();
    int feesBps =
        params.feeBps()
            + params.feesOrDefaults().oracleBps()
            + params.feesOrDefaults().coordinatorBps();
    return price(HostileNetwork.HONEST_PRICES, sales.stream())
        .multiply(BigInteger.valueOf(10_000 - feesBps))
        .divide(BigInteger.valueOf(10_000));
  }

  private BigInteger funds(Address account) {
    MoneyCalls money = devnet.contracts().money();
    return money.tokenBalance(account).add(money.credit(account));
  }

  /** Notes a violation and goes on, so that one run reports all of them. */
  private void require(Instant deadline, String violation, BooleanSupplier holds) {
    while (!holds.getAsBoolean()) {
      if (Instant.now().isAfter(deadline)) {
        violations.add(violation);
        return;
      }
      LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
    }
  }
}
