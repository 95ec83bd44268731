package network.assay.oracle.node.rewards;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.governance.Drafts;
import network.assay.contracts.client.governance.Governor;
import network.assay.contracts.client.reports.Distributor;
import network.assay.contracts.client.reports.NetworkFeeds;
import network.assay.contracts.client.reports.NetworkReport;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.client.reports.RewardRoot;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Secp256k1.PrivateKey;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.HourGrade;
import network.assay.contracts.protocol.telemetry.score.DeviceScore;
import network.assay.contracts.protocol.telemetry.score.HourScores;
import network.assay.contracts.service.rewards.AccountRewards;
import network.assay.contracts.service.rewards.WeeklyRewards;
import network.assay.contracts.service.stats.JobLedger;
import network.assay.oracle.node.testing.AnvilJobs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Three of four oracles publish rewards on the real contracts, over a series of weeks. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RewardPublisherTest {
  private static final long HOUR_S = 3_600;
  private static final long WEEK_S = 7 * 24 * HOUR_S;
  private static final long VETO_S = 2 * 24 * HOUR_S;
  private static final BigInteger DOLLAR = BigInteger.valueOf(1_000_000);
  private static final List<PrivateKey> KEYS =
      IntStream.range(0, 4).mapToObj(i -> key("oracle " + i)).toList();
  private static final List<Bytes32> PINS =
      IntStream.range(0, 4).mapToObj(i -> Keccak.hashUtf8("pin " + i)).toList();
  private static final Address PROVIDER = AnvilProcess.FUNDED_KEY.address();
  private static final List<Address> STATIONS =
      IntStream.range(0, 5).mapToObj(i -> key("station " + i).address()).toList();

  private final Map<Bytes32, HourScores> scores = new HashMap<>();
  private final Map<Bytes32, Map<Integer, Signature>> signatures = new HashMap<>();
  private AnvilProcess anvil;
  private AnvilJobs jobs;
  private AssayContracts contracts;
  private ReportCalls reports;
  private RewardCalls calls;
  private Distributor fees;
  private Distributor sponsors;
  private Address gpu;
  private int sent;

  private static PrivateKey key(String name) {
    return PrivateKey.of(Keccak.hashUtf8("rewards " + name).toArray());
  }

  @BeforeAll
  void deploy(@TempDir Path folder) throws Exception {
    anvil = AnvilProcess.start();
    BigInteger cap = DOLLAR.multiply(BigInteger.valueOf(100));
    var onePercentFee =
        new MarketParams(20_000, 30_000, 1_000, 100, 4, 4, cap, 4, 30, 10, 1, 3_600, 3_600, 5, cap);
    List<Address> keys = KEYS.stream().map(PrivateKey::address).toList();
    jobs = new AnvilJobs(anvil, folder, keys, PINS, onePercentFee, CourtParams.development());
    contracts = jobs.contracts();
    reports = ReportCalls.of(contracts).orElseThrow();
    calls = RewardCalls.of(contracts).orElseThrow();
    fees = calls.distributors().getFirst();
    sponsors = calls.distributors().getLast();
    gpu =
        new JobLedger(contracts)
            .devices(contracts.rpc().heads().poll().number())
            .keySet()
            .iterator()
            .next();
    jobs.dollars(PROVIDER, 100);
    send(id -> contracts.money().approve(id, contracts.deployment().vault(), cap));
    send(id -> contracts.money().deposit(id, cap));
    passToNextWeek();
  }

  @AfterAll
  void stop() {
    jobs.close();
    anvil.close();
  }

  @Test
  @Order(1)
  void aFeeRewardWaitsForFundsAndASponsoredOneForTheVetoWindow() throws Exception {
    send(id -> calls.sponsor(id, "weather", DOLLAR.multiply(BigInteger.TEN), 3, List.of()));
    var verdict =
        new PackedVerdict(
            jobs.fixed(1, _ -> {}), VerdictCode.OK, DOLLAR, Keccak.hashUtf8("result"));
    jobs.report(
        verdict, Keccak.hashUtf8("leaf"), Map.of(0, KEYS.get(0), 1, KEYS.get(1), 2, KEYS.get(2)));
    reportAnHour();
    send(id -> contracts.settlement().claim(id, contracts.fees().router()));
    send(contracts.fees()::route);
    assertThat(runOracles()).as("transactions before the week ends").isZero();

    passToNextWeek();
    send(id -> calls.fund(id, DOLLAR));
    assertThat(runOracles()).as("a page and a root for each distributor").isEqualTo(4);
    // 30 % of a fee of 10,000, at a quality of 800.
    assertThat(rewards(fees, PROVIDER).unfunded()).isEqualTo(2_400);
    assertThat(rewards(sponsors, STATIONS.getFirst()).pending()).isEqualTo(600_000);
    assertThat(rewards(sponsors, STATIONS.getFirst()).claimable()).isZero();

    anvil.pass(VETO_S);
    for (Address station : STATIONS) {
      assertThat(claim(sponsors, station)).isEqualTo(600_000);
    }
  }

  @Test
  @Order(2)
  void aVetoedWeekIsCoveredByTheNextRoot() {
    reportAnHour();
    passToNextWeek();
    assertThat(runOracles()).isEqualTo(4);
    ContractCall veto =
        new Governor(contracts.rpc(), contracts.deployment())
            .immediate(new Drafts(contracts).vetoSponsoredRewards(), PROVIDER);
    send(id -> TxIntent.call(id, veto.target(), veto.data()));
    assertThat(runOracles()).isZero();
    assertThat(rewards(sponsors, STATIONS.getFirst()).pending()).isZero();

    passToNextWeek();
    assertThat(claim(fees, PROVIDER)).isEqualTo(2_400);
    assertThat(runOracles()).as("only the sponsored root changed").isEqualTo(2);
    anvil.pass(VETO_S);
    assertThat(claim(sponsors, STATIONS.getLast())).isEqualTo(600_000);
  }

  @Test
  @Order(3)
  void recomputationMatchesTheRootsAndNoticesOtherScores() {
    for (Distributor distributor : calls.distributors()) {
      RewardRoot second =
          distributor.published(distributor.weeks().standing()).orElseThrow().root();
      RewardRoot first = distributor.published(second.previousWeek()).orElseThrow().root();
      assertThat(weekly(scores::get).recompute(distributor, first)).isEqualTo(first);
      assertThat(weekly(scores::get).recompute(distributor, second)).isEqualTo(second);
      assertThat(weekly(_ -> new HourScores(1, List.of(), List.of())).recompute(distributor, first))
          .isNotEqualTo(first);
    }
  }

  @Test
  @Order(4)
  void aRootNeedsNoOldScoresAndAnIdleWeekNoTransaction() {
    scores.clear();
    anvil.pass(70 * WEEK_S);
    assertThat(runOracles()).isZero();
    reportAnHour();
    passToNextWeek();
    assertThat(runOracles()).isEqualTo(2);
    anvil.pass(VETO_S);
    assertThat(claim(sponsors, STATIONS.getFirst())).isEqualTo(1_200_000);
  }

  @Test
  @Order(5)
  void anHourBelongsToTheCommitteeAndTheClassesOfItsStart() throws Exception {
    anvil.pass(HOUR_S - anvil.nowS() % HOUR_S + 1);
    long hour = anvil.nowS() / HOUR_S;
    jobs.rotate(KEYS.reversed().stream().map(PrivateKey::address).toList(), PINS);
    anvil.pass(HOUR_S);
    assertThat(reports.committeeAt(hour).epoch()).isEqualTo(1);
    assertThat(reports.committeeAt(hour + 1).epoch()).isEqualTo(2);
    assertThat(reports.classes(hour).stream().map(DeviceClass::name))
        .containsExactly(
            "gpu", "weather", "solar", "vehicle", "measured-bandwidth", "measured-storage");
  }

  private void passToNextWeek() {
    anvil.pass(WEEK_S - anvil.nowS() % WEEK_S + 28 * HOUR_S);
  }

  private HourScores scoresOf(long hour) {
    List<DeviceScore> devices = new ArrayList<>(List.of(score(gpu, PROVIDER, "gpu", 800)));
    STATIONS.forEach(station -> devices.add(score(station, station, "weather", 1_000)));
    devices.add(score(key("forged").address(), PROVIDER, "weather", 669));
    return new HourScores(hour, devices, List.of());
  }

  private static DeviceScore score(
      Address device, Address provider, String className, int quality) {
    boolean eligible = quality >= DeviceScore.ACTIVE_FROM;
    return new DeviceScore(
        device,
        provider,
        className,
        Bytes32.ZERO,
        HourGrade.CONFIRMED,
        quality,
        eligible,
        12,
        0,
        DeviceScore.NO_PEERS,
        new TreeMap<>(),
        List.of(),
        List.of());
  }

  private void reportAnHour() {
    long hour = anvil.nowS() / HOUR_S;
    anvil.pass(HOUR_S);
    HourScores scored = scoresOf(hour);
    scores.put(scored.root(), scored);
    Map<String, Long> values = Map.of(NetworkFeeds.UTILISATION, -5L);
    var report =
        new NetworkReport(
            hour,
            reports.previousReport(hour),
            Keccak.hashUtf8("manifest"),
            scored.root(),
            reports.feedValues(values));
    Committee committee = reports.committeeAt(hour);
    Bytes32 digest = report.digest(reports.domain());
    var _ = sign(0, committee, digest);
    var _ = sign(1, committee, digest);
    send(id -> reports.post(id, report, 1, sign(2, committee, digest).orElseThrow()));
    assertThat(reports.report(hour).orElseThrow().report()).isEqualTo(report);
    assertThat(reports.named(report.feedValues())).isEqualTo(values);
  }

  private Optional<QuorumSignatures> sign(int index, Committee committee, Bytes32 digest) {
    Map<Integer, Signature> known = signatures.computeIfAbsent(digest, _ -> new HashMap<>());
    known.put(index, KEYS.get(index).sign(digest));
    return Optional.of(known)
        .filter(all -> all.size() >= committee.quorum())
        .map(all -> QuorumSignatures.pack(committee, all));
  }

  private WeeklyRewards weekly(Function<Bytes32, HourScores> source) {
    return new WeeklyRewards(contracts, new JobLedger(contracts), source);
  }

  /** Starts three oracles anew, gives each member two turns, and counts their transactions. */
  private int runOracles() {
    int before = sent;
    List<RewardPublisher> oracles = IntStream.range(0, 3).mapToObj(this::publisher).toList();
    long nowS = anvil.nowS();
    for (int turn = 0; turn < 2 * KEYS.size(); turn++) {
      for (RewardPublisher oracle : oracles) {
        oracle.step(fees, nowS + turn);
        oracle.step(sponsors, nowS + turn);
      }
    }
    return sent - before;
  }

  private RewardPublisher publisher(int index) {
    return new RewardPublisher(
        new RewardPublisher.Parts(
            KEYS.get(index).address(),
            1,
            reports.domain(),
            weekly(scores::get),
            () -> new Committee(1, KEYS.stream().map(PrivateKey::address).toList(), PINS),
            (committee, digest) -> sign(index, committee, digest),
            (_, intent) -> send(intent)));
  }

  private AccountRewards rewards(Distributor distributor, Address account) {
    return AccountRewards.read(calls, distributor, account);
  }

  /** Claims, and returns how much the account's credit grew. */
  private BigInteger claim(Distributor distributor, Address account) {
    BigInteger before = contracts.money().credit(account);
    send(id -> distributor.claim(id, account, rewards(distributor, account).ledger()));
    return contracts.money().credit(account).subtract(before);
  }

  private void send(Function<String, TxIntent> intent) {
    try {
      jobs.sent(intent.apply("rewards " + sent++));
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
