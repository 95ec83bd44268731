package network.assay.oracle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.assay.PanelCalls;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.Secp256k1.PrivateKey;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.dispute.EvidenceClient;
import network.assay.oracle.node.app.OracleNode;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.evidence.AppealEvidence;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.store.EvidenceStore;
import network.assay.oracle.node.testing.AnvilJobs;
import network.assay.oracle.node.testing.TestJob;
import network.assay.oracle.replay.OnnxModelRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two nodes on the real contracts: a committee member that the other three outvoted, and a panel of
 * one. The member's store is filled as if it had sampled each job.
 */
@Tag("integration")
class OutvotedOracleTest {
  private static final List<PrivateKey> COMMITTEE =
      IntStream.range(0, 4).mapToObj(i -> key("member " + i)).toList();
  private static final PrivateKey OUTVOTED = COMMITTEE.getLast();
  private static final long CHALLENGE_WINDOW_S = 7_200;
  private static final long VOTE_WINDOW_S = 14_400;
  private static final int JUROR_PORT = LoopbackPorts.reserve();

  private final List<Integer> ports =
      IntStream.range(0, 4).mapToObj(_ -> LoopbackPorts.reserve()).toList();
  @TempDir private static Path folder;

  @Test
  void itChallengesOnAProofOrAnUnopenedSampleAndThePanelRulesFraud() throws Exception {
    try (AnvilProcess anvil = AnvilProcess.start();
        OnnxModelRunner models = new OnnxModelRunner()) {
      OracleConfig member = configure(anvil, "member", OUTVOTED, ports.getLast());
      OracleConfig juror = configure(anvil, "juror", key("juror"), JUROR_PORT);
      try (AnvilJobs jobs = deploy(anvil, NodeCertificate.load(member.tlsFile()).pin())) {
        stakeJuror(anvil, jobs);
        TestJob honest = jobs.running(1, 0, models);
        TestJob forged = jobs.running(2, 0.01f, models);
        TestJob withheld = jobs.running(3, 0.01f, models);
        OracleNode.start(member).close();
        for (TestJob job : List.of(honest, forged, withheld)) {
          keep(member, job, !job.equals(withheld));
          pay(jobs, job);
        }
        try (OracleNode _ = OracleNode.start(member);
            OracleNode _ = OracleNode.start(juror)) {
          anvil.pass(member.disputes().evidenceWindowS());
          awaitRulings(anvil, jobs.contracts(), forged, withheld);
          assertThat(jobs.contracts().panel().caseOf(honest.id()).number()).isZero();
          assertThat(jobs.contracts().money().credit(OUTVOTED.address()))
              .as("the rewards of a key that had no tokens")
              .isPositive();
        }
      }
    }
  }

  /** A proof is voted on at once, and an unopened sample at the evidence deadline. */
  private static void awaitRulings(
      AnvilProcess anvil, AssayContracts contracts, TestJob forged, TestJob withheld) {
    for (TestJob job : List.of(forged, withheld)) {
      Await.until("the challenge", () -> contracts.panel().caseOf(job.id()).number() > 0);
    }
    anvil.mine(3);
    Await.until("the slash on the proof", () -> contracts.market().job(forged.id()).slashed());
    Await.until(
        "the draw",
        () -> contracts.panel().caseOf(withheld.id()).panel() == PanelCalls.Panel.DRAWN);
    assertThat(contracts.market().job(withheld.id()).slashed()).isFalse();
    awaitHearing(anvil, contracts, withheld);
    anvil.pass(VOTE_WINDOW_S * 3 / 4);
    Await.until("the slash at the deadline", () -> contracts.market().job(withheld.id()).slashed());
  }

  /** The juror lists the member's reveals once it has begun to ask for evidence. */
  private static void awaitHearing(AnvilProcess anvil, AssayContracts contracts, TestJob job) {
    EvidenceClient.Source juror =
        new EvidenceClient.Source(key("juror").address(), "127.0.0.1", JUROR_PORT);
    EvidenceClient.Caller device =
        new EvidenceClient.Caller(
            KeySigner.of(job.device()),
            contracts.panel().domain(),
            job.id(),
            contracts.committee().committee(1),
            anvil.nowS());
    Await.polling("the juror asks the member", 200)
        .ignoreException(StatusException.class)
        .until(() -> {
          try (EvidenceClient client = EvidenceClient.connect(juror, device)) {
            return client.list(List.of()).getDrawRevealsCount() == COMMITTEE.size();
          }
        });
  }

  private static PrivateKey key(String name) {
    return PrivateKey.of(Keccak.hashUtf8("outvoted oracle " + name).toArray());
  }

  private static void run(String... args) {
    StringWriter out = new StringWriter();
    PrintWriter to = new PrintWriter(out, true);
    assertThat(OracleCommand.execute(to, to, args)).as(out::toString).isZero();
  }

  private OracleConfig configure(AnvilProcess anvil, String name, PrivateKey key, int port)
      throws Exception {
    Path home = folder.resolve(name);
    run("oracle", "init", "--folder", home.toString());
    KeyFiles.save(home.resolve("known.key"), key, Optional.empty());
    anvil.fund(key.address());
    List<Map<String, String>> oracles =
        IntStream.range(0, 4)
            .mapToObj(i ->
                Map.of(
                    "oracle",
                    COMMITTEE.get(i).address().hex(),
                    "address",
                    "127.0.0.1:" + ports.get(i)))
            .toList();
    Path file = home.resolve("oracle.json");
    Files.writeString(
        file,
        Json.write(
            Map.of(
                "dataFolder", "data",
                "oracleKeyFile", "known.key",
                "tlsFile", "tls.pem",
                "rpcUrls", List.of(anvil.url().toString()),
                "deploymentFile", "../deployment.json",
                "ingressListen", "127.0.0.1:" + port,
                "peerListen", "127.0.0.1:0",
                "healthListen", "127.0.0.1:0",
                "peers", List.of(),
                "disputes", Map.of("oracles", oracles, "roundS", 1))));
    return OracleConfig.read(file, Map.of());
  }

  private static AnvilJobs deploy(AnvilProcess anvil, Bytes32 pin) throws Exception {
    return new AnvilJobs(
        anvil,
        folder,
        COMMITTEE.stream().map(PrivateKey::address).toList(),
        IntStream.range(0, 4).mapToObj(i -> i == 3 ? pin : Keccak.hashUtf8("pin " + i)).toList(),
        MarketParams.development().challengedFor(CHALLENGE_WINDOW_S),
        AnvilJobs.panelOfOne(VOTE_WINDOW_S));
  }

  private static void stakeJuror(AnvilProcess anvil, AnvilJobs jobs) throws Exception {
    PrivateKey operator = key("operator");
    KeyFiles.save(folder.resolve("operator.key"), operator, Optional.empty());
    anvil.fund(operator.address());
    jobs.dollars(operator.address(), 10);
    run(
        "oracle",
        "bond",
        "stake",
        "10",
        "--config=" + folder.resolve("juror/oracle.json"),
        "--operator-key=" + folder.resolve("operator.key"));
    anvil.pass(60);
  }

  private static void keep(OracleConfig member, TestJob job, boolean isOpened) {
    AppealEvidence held = job.evidence(COMMITTEE, COMMITTEE.size());
    Bytes32 bundle = EvidenceBundle.hash(held.bundle());
    try (SqliteStore store = SqliteStore.open(member.dataFolder().resolve("oracle.db"))) {
      store.inTransaction(tx -> {
        EvidenceStore.putBundle(tx, job.id(), bundle, held.bundle(), TestJob.RUN_UNTIL_S);
        EvidenceStore.putCertificate(tx, job.id(), bundle, held.certificate().toByteArray());
        for (int i = 0; i < COMMITTEE.size(); i++) {
          var _ =
              EvidenceStore.putReveal(
                  tx, job.id(), COMMITTEE.get(i).address(), Wire.stored(held.reveals().get(i)));
        }
        return isOpened
            && EvidenceStore.putOpening(
                tx, job.id(), bundle, held.openings().getFirst().toByteArray());
      });
    }
  }

  private static void pay(AnvilJobs jobs, TestJob job) throws Exception {
    jobs.report(
        new PackedVerdict(job.id(), VerdictCode.OK, TestJob.PRICE, job.resultHash()),
        Keccak.hashUtf8("leaf"),
        Map.of(0, COMMITTEE.get(0), 1, COMMITTEE.get(1), 2, COMMITTEE.get(2)));
  }
}
