package network.assay.oracle.node.keeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.DisputeCalls;
import network.assay.contracts.client.assay.FundParams;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InsuranceCalls;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.assay.OracleStakeCalls;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.testing.Abi;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.OracleRegistration;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.testing.AnvilJobs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The duties on the real contracts. Members 0 and 1 run keepers; 2 and 3 are offline. */
@Tag("integration")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KeeperTest {
  private static final List<Secp256k1.PrivateKey> KEYS =
      IntStream.range(0, 4)
          .mapToObj(i -> Secp256k1.PrivateKey.of(Keccak.hashUtf8("keeper " + i).toArray()))
          .toList();
  private static final Address CONSUMER = AnvilJobs.CONSUMER.address();
  private static final BigInteger DOLLAR = BigInteger.valueOf(1_000_000);
  private static final BigInteger PREMIUM = BigInteger.valueOf(10_000);
  private static final long TURN_S = 1_000;
  private static final long WINDOW_S = 600;
  private static final long LIABLE_S = 20_000;
  private static final long FREE_GAS = 0;

  @TempDir private static Path folder;
  private static AnvilProcess anvil;
  private static AnvilJobs jobs;
  private static AssayContracts contracts;
  private static final Map<Integer, SteppedKeeper> keepers = new TreeMap<>();
  private static long orders;

  @BeforeAll
  static void open() throws Exception {
    anvil = AnvilProcess.start();
    MarketParams withFee =
        new MarketParams(
            20_000, 30_000, 1_000, 100, WINDOW_S, WINDOW_S, DOLLAR, WINDOW_S, 30, 10, 1, 3_600,
            3_600, 5, DOLLAR, LIABLE_S);
    jobs =
        new AnvilJobs(
            anvil,
            folder,
            KEYS.stream().map(Secp256k1.PrivateKey::address).toList(),
            IntStream.range(0, 4).mapToObj(i -> Keccak.hashUtf8("pin " + i)).toList(),
            withFee,
            AnvilJobs.panelOfOne(7_200));
    contracts = jobs.contracts();
    KEYS.forEach(key -> anvil.fund(key.address()));
    credit(CONSUMER, DOLLAR);
    restart(0, FREE_GAS);
    restart(1, FREE_GAS);
  }

  @AfterAll
  static void close() {
    keepers.values().forEach(SteppedKeeper::close);
    jobs.close();
    anvil.close();
  }

  private static void restart(int member, long coinPriceDollars) {
    Optional.ofNullable(keepers.remove(member)).ifPresent(SteppedKeeper::close);
    keepers.put(
        member,
        new SteppedKeeper(
            anvil,
            contracts,
            folder.resolve("keeper-" + member + ".db"),
            KEYS.get(member),
            new OracleConfig.Keeper(Optional.of(TURN_S), Optional.of(coinPriceDollars))));
  }

  /** Moves to the start of the member's next turn. Returns what each running keeper sent in it. */
  private static List<Long> turnOf(int member) {
    long number = anvil.nowS() / TURN_S + 1;
    number += Math.floorMod(member - number, KEYS.size());
    anvil.ask("evm_setNextBlockTimestamp", number * TURN_S);
    anvil.mine(1);
    return keepers.values().stream().map(SteppedKeeper::step).toList();
  }

  private static void send(Address from, TxIntent intent) {
    anvil.as(from, intent.to().orElseThrow(), intent.data());
  }

  private static void credit(Address account, BigInteger amount) {
    send(account, contracts.money().faucet("-", account, amount));
    send(account, contracts.money().approve("-", contracts.deployment().vault(), amount));
    send(account, contracts.money().deposit("-", amount));
  }

  private static long report(long jobId, VerdictCode code, BigInteger paid) throws Exception {
    Bytes32 result = paid.signum() > 0 ? Keccak.hashUtf8("result") : Bytes32.ZERO;
    jobs.report(
        new PackedVerdict(jobId, code, paid, result),
        Keccak.hashUtf8("leaf"),
        Map.of(0, KEYS.get(0), 1, KEYS.get(1), 2, KEYS.get(2)));
    return jobId;
  }

  private static long paidJob() throws Exception {
    return report(jobs.fixed(++orders, _ -> {}), VerdictCode.OK, DOLLAR);
  }

  private static long insuredJob() throws Exception {
    return jobs.fixed(
        ++orders,
        jobId ->
            send(CONSUMER, contracts.insurance().buy("-", jobId, PREMIUM, DOLLAR.shiftLeft(1))));
  }

  private static InsuranceCalls.Cover cover(long jobId) {
    return contracts.insurance().cover(jobId, CONSUMER);
  }

  private static long earned(int member) {
    return contracts.money().credit(KEYS.get(member).address()).longValueExact();
  }

  /** The sum of one data word over all events with this signature. */
  private static long logged(String contract, String signature, int word) {
    List<String> address = List.of(contracts.deployment().place(contract).hex());
    List<String> topic = List.of(Keccak.hashUtf8(signature).hex());
    return anvil
        .rpc()
        .read("logs", node -> node.logs(0, node.headNumber(), address, topic))
        .stream()
        .mapToLong(log -> Long.parseLong(log.data().substring(2 + 64 * word, 66 + 64 * word), 16))
        .sum();
  }

  @Test
  @Order(1)
  void theNextMemberCollectsWhatAnOfflineOneLeftAndTheLogsAccountForIt() throws Exception {
    paidJob();
    long metered = jobs.metered(++orders);
    anvil.pass(50);
    report(metered, VerdictCode.PARTIAL, DOLLAR.shiftRight(1));
    anvil.pass(2 * WINDOW_S);

    assertThat(turnOf(3)).containsExactly(0L, 0L);
    assertThat(turnOf(0)).as("claim, route and pay").containsExactly(3L, 0L);
    assertThat(turnOf(1)).containsExactly(0L, 0L);

    String routed = "FeesRouted(uint64,uint256,uint256,uint256)";
    assertThat(logged("Settlement", "Claimed(address,uint256,uint256)", 0)).isEqualTo(15_000);
    assertThat(IntStream.range(0, 3).mapToObj(word -> logged("FeeRouter", routed, word)))
        .containsExactly(9_000L, 1_500L, 4_500L);
    assertThat(logged("OracleStake", "OraclePaid(uint64,address,address,uint64,uint256)", 1))
        .isEqualTo(9_000);
    assertThat(IntStream.range(0, 4).mapToObj(KeeperTest::earned))
        .containsExactly(3_000L, 3_000L, 3_000L, 0L);
  }

  @Test
  @Order(2)
  void dustWaitsUntilItIsWorthItsGas() throws Exception {
    restart(0, 4_000);
    long before = earned(2);
    paidJob();
    anvil.pass(2 * WINDOW_S);
    assertThat(turnOf(0)).containsExactly(0L, 0L);
    restart(0, FREE_GAS);
    assertThat(turnOf(0)).containsExactly(3L, 0L);
    assertThat(earned(2) - before).isEqualTo(2_000);
  }

  @Test
  @Order(3)
  void inferenceFeesAreFoundWithoutAnEventAndPaidWithTheNextReport() throws Exception {
    Address market = contracts.deployment().place(InferenceCalls.CONTRACT);
    Address vault = contracts.deployment().vault();
    BigInteger fee = BigInteger.valueOf(50_000);
    long before = earned(2);
    // The vault calls with which the inference market moves a fee.
    anvil.as(market, vault, Abi.call("takeCredit", Abi.address(CONSUMER), Abi.u256(fee)));
    anvil.as(
        market,
        vault,
        Abi.call("giveCredit", Abi.address(contracts.fees().router()), Abi.u256(fee)));
    assertThat(turnOf(0)).as("route, and no pay that would revert").containsExactly(1L, 0L);
    paidJob();
    anvil.pass(2 * WINDOW_S);
    turnOf(1);
    assertThat(earned(2) - before).isEqualTo(10_000 + 2_000);
  }

  @Test
  @Order(4)
  void aSlashIsFlushedAndItsCoverPaidAlsoAfterARestartAndAReorganisation() throws Exception {
    long jobId = report(insuredJob(), VerdictCode.FRAUD, BigInteger.ZERO);
    anvil.pass(WINDOW_S + 1);
    DisputeCalls.Shown shown = contracts.reported(jobId).orElseThrow();
    jobs.sent(contracts.settlement().slash("slash", jobId, shown.card(), shown.outcome()));
    assertThat(turnOf(2)).containsExactly(0L, 0L);

    // Someone else's payment makes the keeper finish the task, and is then undone.
    String snapshot = anvil.ask("evm_snapshot").asString();
    send(CONSUMER, contracts.insurance().pay("-", jobId, CONSUMER));
    turnOf(1);
    restart(1, FREE_GAS);
    anvil.ask("evm_revert", snapshot);
    anvil.mine(8);
    assertThat(cover(jobId).state()).isEqualTo(InsuranceCalls.State.FAULTED);

    BigInteger before = contracts.money().credit(CONSUMER);
    assertThat(turnOf(1)).as("flush and pay").containsExactly(0L, 2L);
    assertThat(contracts.money().credit(CONSUMER).subtract(before)).isEqualTo(1_010_000);
    assertThat(logged("InsurancePool", "CoverPaid(uint64,address,uint96)", 0)).isEqualTo(1_010_000);
    assertThat(contracts.money().slashedNotFlushed().toBurn()).isZero();
    assertThat(contracts.money().burned()).isEqualTo(1_000_000);
  }

  @Test
  @Order(5)
  void theCoverOfALateJobWaitsForAPossibleSlash() throws Exception {
    long jobId = insuredJob();
    anvil.pass(3_601);
    send(
        CONSUMER,
        contracts
            .market()
            .expire("-", jobId, contracts.market().shown(jobId).card().orElseThrow()));
    turnOf(0);
    assertThat(cover(jobId).state()).isEqualTo(InsuranceCalls.State.FAULTED);
    anvil.pass(LIABLE_S);
    turnOf(0);
    assertThat(cover(jobId).state()).isEqualTo(InsuranceCalls.State.PAID);
  }

  @Test
  @Order(6)
  void aFloodOfCoversIsClosedInBoundedTurnsAndDelaysNoPay() throws Exception {
    int flood = Turn.CHECKS_MAX + 2;
    for (long jobId = 1; jobId <= flood; jobId++) {
      send(CONSUMER, contracts.insurance().buy("-", jobId, BigInteger.ONE, BigInteger.ONE));
    }
    paidJob();
    anvil.pass(FundParams.standard().coverTermS() + 1);
    restart(1, 4_000);
    assertThat(turnOf(1)).containsExactly(0L, 0L);
    assertThat(turnOf(0)).containsExactly(3L + Turn.CHECKS_MAX, 0L);
    assertThat(turnOf(0)).containsExactly(2L, 0L);
    assertThat(cover(flood).state()).isEqualTo(InsuranceCalls.State.CLOSED);
    restart(1, FREE_GAS);
  }

  @Test
  @Order(7)
  void aReportThatOvertookItsJobIsSentAgainOnce() throws Exception {
    turnOf(0);
    String snapshot = anvil.ask("evm_snapshot").asString();
    // A transaction sender would repeat the opening by itself, perhaps before the report.
    AnvilJobs.Opening opening = jobs.fixedOpening(++orders);
    long jobId = opening.jobId();
    send(CONSUMER, opening.intent());
    anvil.pass(5);
    TxIntent report =
        jobs.nextReport(
            new PackedVerdict(jobId, VerdictCode.OK, DOLLAR, Keccak.hashUtf8("result")),
            Keccak.hashUtf8("leaf"),
            Map.of(0, KEYS.get(0), 1, KEYS.get(1), 2, KEYS.get(2)));

    // Anvil's revert also turns the clock back, and the contract refuses a report from the future.
    long reportedAtS = anvil.nowS();
    anvil.ask("evm_revert", snapshot);
    anvil.ask("evm_setNextBlockTimestamp", reportedAtS);
    send(CONSUMER, report);
    send(CONSUMER, opening.intent());
    assertThat(contracts.market().job(jobId).state()).isEqualTo(JobState.RUNNING);

    assertThat(keepers.values().stream().map(SteppedKeeper::step)).containsExactly(1L, 0L);
    assertThat(contracts.market().job(jobId).state()).isEqualTo(JobState.REPORTED);
    turnOf(1);
    assertThat(logged("JobMarket", "VerdictSkipped(uint64,uint8)", 0))
        .as("one skip with the reason UNKNOWN_JOB, and none from a second repetition")
        .isEqualTo(1);
  }

  @Test
  @Order(8)
  void anOverdueDisputeExpiresUnlessItsProviderIgnoredADemand() throws Exception {
    bond(KEYS.get(0)); // A challenge needs a candidate for its panel.
    long challenged = paidJob();
    long ignored = paidJob();
    jobs.demand(ignored);
    for (int i = 0; i < 9; i++) {
      jobs.challengeWithoutDraw(challenged);
    }
    anvil.pass(86_400);
    turnOf(0);
    assertThat(contracts.market().job(challenged).state()).isEqualTo(JobState.FINAL);
    assertThat(contracts.market().job(ignored).slashed()).isTrue();

    send(CONSUMER, contracts.panel().closeCase("-", contracts.reported(challenged).orElseThrow()));
    assertThat(contracts.panel().heldBond(challenged, 9)).isPositive();
    turnOf(0);
    assertThat(contracts.panel().heldBond(challenged, 9)).isZero();
  }

  @Test
  @Order(9)
  void anUnbondedKeyIsDroppedOnlyWhenABondedQuorumRemains() {
    Address unbonded = KEYS.get(3).address();
    bond(KEYS.get(1));
    anvil.pass(86_400);
    turnOf(0);
    assertThat(KEYS).noneMatch(key -> contracts.committee().isRemoved(key.address()));

    bond(KEYS.get(2));
    anvil.pass(86_400);
    turnOf(0);
    assertThat(
            KEYS.stream()
                .map(Secp256k1.PrivateKey::address)
                .filter(contracts.committee()::isRemoved))
        .containsExactly(unbonded);
  }

  private static void bond(Secp256k1.PrivateKey key) {
    OracleStakeCalls stake = contracts.oracleStake();
    BigInteger amount = stake.params().bondMin();
    credit(key.address(), amount);
    OracleRegistration registration =
        new OracleRegistration(key.address(), key.address(), anvil.nowS() + 600);
    send(
        key.address(),
        stake.register("-", registration, amount, registration.sign(stake.domain(), key)));
  }
}
