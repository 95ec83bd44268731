package network.assay.oracle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.DisputeCalls.Demand;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.assay.PanelCalls.Case;
import network.assay.contracts.client.assay.PanelCalls.Panel;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.client.testing.FreePlans;
import network.assay.contracts.client.testing.HostedPlan;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.dispute.Challenger;
import network.assay.contracts.service.dispute.EvidenceClient;
import network.assay.contracts.service.dispute.EvidenceFiles;
import network.assay.contracts.service.dispute.Retries;
import network.assay.contracts.service.dispute.SignedStructs;
import network.assay.contracts.service.dispute.WatchGrant;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.app.OracleNode;
import network.assay.oracle.node.config.ConfiguredFiles;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.store.DisputeStore;
import network.assay.oracle.node.testing.AnvilJobs;
import network.assay.oracle.node.testing.TestJob;
import network.assay.oracle.replay.OnnxModelRunner;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * One staked node outside the committee, on the real contracts. The whole committee withholds its
 * evidence: nothing listens at its addresses.
 */
@Tag("integration")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class UnattendedDisputesTest {
  @AutoClose
  private static final FreePlans HOSTED = new FreePlans(HostedPlan.FREE.withoutThrottling());

  private static final List<Secp256k1.PrivateKey> COMMITTEE =
      IntStream.range(0, 4).mapToObj(i -> key("member " + i)).toList();
  private static final Map<Integer, Secp256k1.PrivateKey> QUORUM = signers(0, 1, 2);
  private static final long CHALLENGE_WINDOW_S = 600;
  private static final long VOTE_WINDOW_S = 7_200;
  private static final int INGRESS_PORT = LoopbackPorts.reserve();

  @TempDir private static Path folder;
  private static AnvilProcess anvil;
  private static AnvilJobs jobs;
  private static AssayContracts contracts;
  private static OnnxModelRunner models;
  private static OracleConfig config;
  private static OracleNode node;

  private static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8("unattended disputes " + name).toArray());
  }

  @BeforeAll
  static void open() throws Exception {
    anvil = AnvilProcess.start();
    models = new OnnxModelRunner();
    jobs =
        new AnvilJobs(
            anvil,
            folder,
            COMMITTEE.stream().map(Secp256k1.PrivateKey::address).toList(),
            IntStream.range(0, 4).mapToObj(i -> Keccak.hashUtf8("pin " + i)).toList(),
            MarketParams.development().challengedFor(CHALLENGE_WINDOW_S),
            AnvilJobs.panelOfOne(VOTE_WINDOW_S));
    contracts = jobs.contracts();
    Path file = folder.resolve("juror/oracle.json");
    assertThat(run("oracle", "init", "--folder", folder.resolve("juror").toString()))
        .endsWith("exit 0");
    Files.writeString(file, configuration());
    for (String name : List.of("operator", "watcher")) {
      KeyFiles.save(folder.resolve(name + ".key"), key(name), Optional.empty());
      anvil.fund(key(name).address());
      jobs.dollars(key(name).address(), 10);
    }
    assertThat(
            run(
                "oracle",
                "bond",
                "stake",
                "10",
                "--config=" + file,
                "--operator-key=" + folder.resolve("operator.key")))
        .endsWith("exit 0");
    anvil.pass(60);
    config = OracleConfig.read(file, Map.of());
    anvil.fund(ConfiguredFiles.key(config).address());
    node = OracleNode.start(config);
  }

  private static String configuration() {
    List<Map<String, String>> silent =
        COMMITTEE.stream()
            .map(member ->
                Map.of(
                    "oracle",
                    member.address().hex(),
                    "address",
                    "127.0.0.1:" + LoopbackPorts.reserve()))
            .toList();
    return Json.write(
        Map.of(
            "dataFolder", "data",
            "oracleKeyFile", "oracle.key",
            "tlsFile", "tls.pem",
            "rpcUrls", List.of(HOSTED.of(anvil.url()).toString()),
            "deploymentFile", "../deployment.json",
            "ingressListen", "127.0.0.1:" + INGRESS_PORT,
            "peerListen", "127.0.0.1:0",
            "healthListen", "127.0.0.1:0",
            "peers", List.of(),
            "disputes",
                Map.of(
                    "oracles",
                    silent,
                    "roundS",
                    1,
                    "watchers",
                    List.of(key("named").address().hex()))));
  }

  @AfterAll
  static void close() {
    node.close();
    jobs.close();
    models.close();
    anvil.close();
  }

  private static String run(String... args) {
    StringWriter out = new StringWriter();
    PrintWriter to = new PrintWriter(out, true);
    int code = OracleCommand.execute(to, to, args);
    return out + "exit " + code;
  }

  private static TestJob reported(int number, float lie, VerdictCode code) throws Exception {
    TestJob job = jobs.running(number, lie, models);
    report(job, code);
    return job;
  }

  private static void report(TestJob job, VerdictCode code) throws Exception {
    boolean pays = code == VerdictCode.OK;
    jobs.report(
        new PackedVerdict(
            job.id(),
            code,
            pays ? TestJob.PRICE : BigInteger.ZERO,
            pays ? job.resultHash() : Bytes32.ZERO),
        Keccak.hashUtf8("leaf"),
        QUORUM);
  }

  private static void challenge(TestJob... all) throws Exception {
    for (TestJob job : all) {
      jobs.challengeWithoutDraw(job.id());
    }
    anvil.mine(3);
    for (TestJob job : all) {
      Await.until(
          "the node draws the panel",
          () -> contracts.panel().caseOf(job.id()).panel() == Panel.DRAWN);
    }
  }

  private static EvidenceClient connect(TestJob job, Secp256k1.PrivateKey caller, Address oracle)
      throws StatusException {
    return connect(job, caller, oracle, Optional.empty());
  }

  private static EvidenceClient connect(
      TestJob job, Secp256k1.PrivateKey caller, Address oracle, Optional<SignedStruct> grant)
      throws StatusException {
    return EvidenceClient.connect(
        new EvidenceClient.Source(oracle, "127.0.0.1", INGRESS_PORT),
        new EvidenceClient.Caller(
            KeySigner.of(caller),
            contracts.panel().domain(),
            job.id(),
            contracts.committee().committee(1),
            anvil.nowS()),
        grant);
  }

  /** The provider's file, with three members' samples of which it opens so many. */
  private static byte[] upload(TestJob job, int opened) {
    byte[] file = job.evidence(COMMITTEE.subList(0, 3), opened).toBytes();
    Await.polling("the node takes the provider's file", 200)
        .ignoreException(StatusException.class)
        .until(() -> {
          try (EvidenceClient client = connect(job, job.device(), node.address())) {
            client.upload(EvidenceFiles.parts(file));
            return true;
          }
        });
    return file;
  }

  /** The member lists a file's reveals only after it has reviewed the file. */
  private static void awaitReview(TestJob job) {
    Await.polling("the node reviews the file", 200)
        .ignoreException(StatusException.class)
        .until(() -> {
          try (EvidenceClient client = connect(job, job.device(), node.address())) {
            return client.list(List.of()).getDrawRevealsCount() == 3;
          }
        });
  }

  private static Optional<VerdictCode> ruling(TestJob job) {
    Await.until("the ruling", () -> !contracts.panel().caseOf(job.id()).isOpen());
    return contracts.panel().overturned(job.id());
  }

  @Test
  void thePanelRulesOnWhatTheProviderShows() throws Exception {
    TestJob honest = reported(1, 0, VerdictCode.OK);
    TestJob framed = reported(2, 0, VerdictCode.FRAUD);
    TestJob forged = reported(3, 0.01f, VerdictCode.OK);
    TestJob partial = reported(4, 0, VerdictCode.OK);
    TestJob withheld = reported(5, 0, VerdictCode.OK);
    challenge(honest, framed, forged, partial, withheld);
    var _ = upload(framed, 3);
    node.close();
    node = OracleNode.start(config);

    anvil.pass(600); // The providers are offline for ten minutes.
    var _ = upload(forged, 3);
    assertThat(ruling(forged)).contains(VerdictCode.FRAUD);
    assertThat(Stream.of(honest, framed, partial, withheld))
        .allMatch(job -> contracts.panel().caseOf(job.id()).voted() == 0);
    var _ = upload(honest, 3);
    var _ = upload(partial, 1);
    Stream.of(honest, framed, partial).forEach(UnattendedDisputesTest::awaitReview);

    anvil.pass(VOTE_WINDOW_S * 3 / 4 - 600);
    assertThat(ruling(honest)).isEmpty();
    assertThat(ruling(framed)).contains(VerdictCode.NO_EVIDENCE);
    assertThat(ruling(partial)).contains(VerdictCode.FRAUD);
    assertThat(ruling(withheld)).contains(VerdictCode.FRAUD);
    assertThat(contracts.market().job(withheld.id()).slashed()).isTrue();
    assertThat(contracts.market().job(framed.id()).slashed()).isFalse();
  }

  @Test
  void onlyThePartiesReadEvidenceAndALateCaseIsClosed() throws Exception {
    TestJob job = reported(6, 0, VerdictCode.OK);
    challenge(job);
    byte[] file = upload(job, 3);
    ByteString hash = Wire.bytes(Keccak.hash(file));
    try (EvidenceClient outsider = connect(job, key("watcher"), node.address());
        EvidenceClient named = connect(job, key("named"), node.address());
        EvidenceClient consumer = connect(job, AnvilJobs.CONSUMER, node.address())) {
      assertThatThrownBy(() -> outsider.list(List.of())).hasMessageContaining("NOT_ALLOWED");
      assertThatThrownBy(() -> outsider.download(hash)).hasMessageContaining("NOT_ALLOWED");
      assertThatThrownBy(() -> consumer.upload(EvidenceFiles.parts(file)))
          .hasMessageContaining("NOT_ALLOWED");
      assertThat(named.download(hash)).isEqualTo(file);
      assertThat(consumer.download(hash)).isEqualTo(file);
    }
    assertOnlyTheConsumersGrantAdmitsAWatchtower(job, file);
    assertThatThrownBy(() -> connect(job, job.device(), key("another oracle").address()).close())
        .hasMessageContaining("does not hold the oracle's key");

    anvil.pass(VOTE_WINDOW_S + 1);
    assertThat(ruling(job)).isEmpty();
    assertThat(contracts.market().job(job.id()).state()).isEqualTo(JobState.FINAL);
  }

  private static void assertOnlyTheConsumersGrantAdmitsAWatchtower(TestJob job, byte[] file)
      throws StatusException {
    Address watcher = key("watcher").address();
    long laterS = anvil.nowS() + 600;
    assertThat(download(job, file, new WatchGrant(watcher, laterS), AnvilJobs.CONSUMER))
        .isEqualTo(file);
    Map.of(
            new WatchGrant(watcher, laterS), key("another consumer"),
            new WatchGrant(watcher, 1), AnvilJobs.CONSUMER,
            new WatchGrant(key("another watcher").address(), laterS), AnvilJobs.CONSUMER)
        .forEach((grant, signer) ->
            assertThatThrownBy(() -> download(job, file, grant, signer))
                .hasMessageContaining("NOT_ALLOWED"));
  }

  private static byte[] download(
      TestJob job, byte[] file, WatchGrant grant, Secp256k1.PrivateKey signer)
      throws StatusException {
    SignedStruct signed =
        SignedStructs.sign(grant, contracts.panel().domain(), KeySigner.of(signer));
    try (EvidenceClient client =
        connect(job, key("watcher"), node.address(), Optional.of(signed))) {
      return client.download(Wire.bytes(Keccak.hash(file)));
    }
  }

  @Test
  void aWatchtowerSaysWhatItCouldNotCheckAndTheNodeSlashes() throws Exception {
    TestJob job = reported(7, 0.01f, VerdictCode.FRAUD);
    long metered = jobs.metered(12);
    jobs.report(
        new PackedVerdict(metered, VerdictCode.FRAUD, BigInteger.ZERO, Bytes32.ZERO),
        Keccak.hashUtf8("leaf"),
        QUORUM);
    Address provider = contracts.reported(metered).orElseThrow().card().provider();
    BigInteger staked = contracts.money().stake(provider).staked();
    String said =
        run(
            "oracle",
            "watch",
            "--once",
            "--budget=5",
            "--deployment=" + folder.resolve("deployment.json"),
            "--rpc=" + HOSTED.of(anvil.url()),
            "--key=" + folder.resolve("watcher.key"),
            "--data=" + folder.resolve("watchtower"),
            "--oracle=" + node.address() + "=127.0.0.1:" + INGRESS_PORT);
    assertThat(said)
        .contains(
            "job "
                + JobIds.text(job.id())
                + "  FRAUD  UNCHECKED  No oracle of the job's committee served")
        .endsWith("exit 5");

    anvil.pass(CHALLENGE_WINDOW_S + 1);
    Await.until("the slash", () -> contracts.market().job(job.id()).slashed());
    BigInteger afterFixedSlash = staked.subtract(TestJob.PRICE.multiply(BigInteger.valueOf(3)));
    Await.until(
        "the metered slash",
        () -> contracts.money().stake(provider).staked().compareTo(afterFixedSlash) < 0);
  }

  @Test
  void anUnansweredDemandIsClosedAndTheOtherBondReturned() throws Exception {
    TestJob job = reported(9, 0, VerdictCode.OK);
    node.close(); // Both demands must be open before the first one can be closed.
    jobs.demand(job.id());
    jobs.demand(job.id());
    anvil.pass(CHALLENGE_WINDOW_S + 1);
    node = OracleNode.start(config);
    Await.until(
        "both demands",
        () -> contracts.disputes().demands(job.id()).stream().noneMatch(Demand::isOpen));
    assertThat(contracts.market().job(job.id()).slashed()).isTrue();
  }

  @Test
  void aReservedBondCountsAgainstTheBudgetAfterARestart() throws Exception {
    Shown first = contracts.reported(reported(10, 0, VerdictCode.OK).id()).orElseThrow();
    Shown second = contracts.reported(reported(11, 0, VerdictCode.OK).id()).orElseThrow();
    BigInteger bond = contracts.panel().bond(first.jobId(), first.price());
    Case none = contracts.panel().caseOf(first.jobId());
    try (SqliteStore store = SqliteStore.open(folder.resolve("challenger.db"));
        TransactionSender sender =
            new TransactionSender(
                anvil.rpc(),
                KeySigner.of(key("watcher")),
                store,
                SenderConfig.standard(),
                AssayErrors.reasons())) {
      new Challenger(contracts, store, new Retries(sender), bond, "").reserve(first, none);
      Challenger restarted = new Challenger(contracts, store, new Retries(sender), bond, "");
      assertThatThrownBy(() -> restarted.reserve(second, none))
          .hasMessageContaining("the budget has $0.00 left");
      anvil.pass(CHALLENGE_WINDOW_S + 1);
      assertThat(restarted.advance(first, anvil.nowS())).isEqualTo(Challenger.State.TOO_LATE);
      assertThat(restarted.spent()).isZero();
    }
  }

  /** Last, because the quorum loses its keys. Key 0 signs two reports, and key 2 two verdicts. */
  @Test
  @Order(Integer.MAX_VALUE)
  void contradictoryReportsCostEachCommonSignerItsSeat() throws Exception {
    TestJob job = jobs.running(8, 0, models);
    Bytes32 leaf = Keccak.hashUtf8("leaf");
    PackedVerdict fraud =
        new PackedVerdict(job.id(), VerdictCode.FRAUD, BigInteger.ZERO, Bytes32.ZERO);
    node.close();
    String sameHeight = jobs.nextReport(fraud, leaf, signers(0, 1, 3)).data();
    String paid =
        jobs.report(
            new PackedVerdict(job.id(), VerdictCode.OK, TestJob.PRICE, job.resultHash()),
            leaf,
            QUORUM);
    jobs.report(fraud, leaf, signers(1, 2, 3));
    try (SqliteStore store = SqliteStore.open(config.dataFolder().resolve("oracle.db"))) {
      store.inTransaction(tx -> { // As a committee member notes it when the chain takes another
        // report than its own.
        DisputeStore.putConflict(tx, new DisputeStore.Conflict(job.id(), paid, sameHeight));
        return true;
      });
    }
    node = OracleNode.start(config);
    Await.until(
        "the proofs",
        () ->
            QUORUM.values().stream()
                .allMatch(key -> contracts.committee().isRemoved(key.address())));
    assertThat(contracts.oracleStake().bond(COMMITTEE.get(3).address()).punished()).isFalse();
  }

  private static Map<Integer, Secp256k1.PrivateKey> signers(Integer... members) {
    return Stream.of(members).collect(Collectors.toMap(member -> member, COMMITTEE::get));
  }
}
