package network.assay.oracle.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.client.testing.FreePlans;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.oracle.node.app.OracleNode;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.evidence.AppealEvidence;
import network.assay.oracle.node.testing.AnvilJobs;
import network.assay.oracle.node.testing.TestJob;
import network.assay.oracle.replay.OnnxModelRunner;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An oracle outside the committee is drawn to judge a verdict again: over the real contracts on a
 * real chain, with panels of one.
 */
@Tag("integration")
class PanelCommandTest {
  @AutoClose private static final FreePlans HOSTED = new FreePlans();

  private static final List<Secp256k1.PrivateKey> COMMITTEE =
      IntStream.range(0, 4).mapToObj(i -> key("seated " + i)).toList();

  private static final CourtParams COURT = AnvilJobs.panelOfOne(600);

  @TempDir private static Path folder;
  private static AnvilProcess anvil;
  private static AnvilJobs jobs;
  private static OnnxModelRunner models;
  private static Path config;

  private static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8("panel command test " + name).toArray());
  }

  @BeforeAll
  static void open() throws Exception {
    anvil = AnvilProcess.start("--block-time", "1");
    models = new OnnxModelRunner();
    jobs =
        new AnvilJobs(
            anvil,
            folder,
            COMMITTEE.stream().map(Secp256k1.PrivateKey::address).toList(),
            IntStream.range(0, 4).mapToObj(i -> Keccak.hashUtf8("pin " + i)).toList(),
            MarketParams.development().challengedFor(300),
            COURT);
    Path home = folder.resolve("juror");
    assertThat(run("oracle", "init", "--folder", home.toString())).endsWith("exit 0");
    config = home.resolve("oracle.json");
    Files.writeString(config, configuration());
    KeyFiles.save(folder.resolve("operator.key"), key("operator"), Optional.empty());
    anvil.fund(key("operator").address());
    jobs.dollars(key("operator").address(), 10);
    assertThat(juror("bond", "stake", "10", "--operator-key", operator())).endsWith("exit 0");
    anvil.pass(COURT.draw().ageS() + 1);
  }

  private static String configuration() {
    return Json.write(
        Map.of(
            "dataFolder", "data",
            "oracleKeyFile", "oracle.key",
            "tlsFile", "tls.pem",
            "rpcUrls", List.of(HOSTED.of(anvil.url()).toString()),
            "deploymentFile", "../deployment.json",
            "ingressListen", "127.0.0.1:0",
            "peerListen", "127.0.0.1:0",
            "healthListen", "127.0.0.1:0",
            "peers", List.of()));
  }

  @AfterAll
  static void close() {
    jobs.close();
    models.close();
    anvil.close();
  }

  private static String operator() {
    return folder.resolve("operator.key").toString();
  }

  private static String run(String... args) {
    StringWriter out = new StringWriter();
    PrintWriter to = new PrintWriter(out, true);
    int code = OracleCommand.execute(to, to, args);
    return out + "exit " + code;
  }

  /** A command about this oracle. */
  private static String juror(String... args) {
    List<String> all = new ArrayList<>(List.of("oracle"));
    all.addAll(List.of(args));
    all.addAll(List.of("--config", config.toString()));
    return run(all.toArray(String[]::new));
  }

  /** A job of which the committee said this, and somebody doubts it. */
  private static TestJob doubted(int number, float lie, VerdictCode code) throws Exception {
    TestJob job = jobs.running(number, lie, models);
    doubt(job.id(), code, code == VerdictCode.OK ? TestJob.PRICE : BigInteger.ZERO);
    return job;
  }

  private static void doubt(long jobId, VerdictCode code, BigInteger paid) throws Exception {
    jobs.report(
        new PackedVerdict(jobId, code, paid, Keccak.hashUtf8("result")),
        Keccak.hashUtf8("leaf"),
        Map.of(0, COMMITTEE.get(0), 1, COMMITTEE.get(1), 3, COMMITTEE.get(3)));
    jobs.challenge(jobId);
  }

  private static String says(String command, TestJob job, String... more) {
    List<String> all = new ArrayList<>(List.of("panel", command, JobIds.text(job.id())));
    all.addAll(List.of(more));
    all.addAll(List.of("--operator-key", operator()));
    return juror(all.toArray(String[]::new));
  }

  /** What an oracle of the committee would hand over, with openings of so many oracles' draws. */
  private static String evidence(TestJob job, int opened) throws Exception {
    AppealEvidence handed = job.evidence(COMMITTEE.subList(0, 3), opened);
    return Files.write(Files.createTempFile(folder, "evidence", ""), handed.toBytes()).toString();
  }

  @Test
  void theNodeTellsItsOperatorThatItsKeyOwesAVote() throws Exception {
    String job = JobIds.text(doubted(1, 0, VerdictCode.OK).id());
    try (OracleNode node = OracleNode.start(OracleConfig.read(config, Map.of()));
        HttpClient http = HttpClient.newHttpClient()) {
      Await.until(
          "the node sees it",
          () -> node.status().getReasonsList().toString().contains("vote on job " + job));
      assertThat(juror("status"))
          .contains(
              "DEGRADED", "not voting costs stake", "WAIT FOR YOUR VOTE: job " + job + " until ")
          .endsWith("exit 1");
      URI metrics = URI.create("http://127.0.0.1:" + node.healthPort() + "/metrics");
      assertThat(
              http.send(
                      HttpRequest.newBuilder(metrics).build(),
                      HttpResponse.BodyHandlers.ofString(UTF_8))
                  .body())
          .contains("assay_oracle_appeals_waiting 1.0");
    }
  }

  @Test
  void workIsJudgedAgainByTheCommitteesEvidence() throws Exception {
    TestJob honest = doubted(2, 0, VerdictCode.OK);
    assertThat(says("judge", honest))
        .contains("give --evidence FILE", "the verdict is FRAUD", "assay oracle panel vote")
        .endsWith("exit 1");
    assertThat(says("judge", honest, "--evidence", evidence(honest, 1)))
        .contains("but 3 are required")
        .endsWith("exit 1");
    TestJob forged = doubted(3, 0.01f, VerdictCode.OK);
    assertThat(says("judge", honest, "--evidence", evidence(forged, 3)))
        .contains("this is not the job's evidence")
        .endsWith("exit 1");

    assertThat(says("judge", honest, "--evidence", evidence(honest, 3)))
        .contains("voted OK")
        .endsWith("exit 0");
    assertThat(jobs.contracts().panel().caseOf(honest.id()).isOpen()).isFalse();
    assertThat(jobs.contracts().panel().overturned(honest.id())).isEmpty();
    assertThat(says("judge", forged, "--evidence", evidence(forged, 3)))
        .contains("voted FRAUD")
        .endsWith("exit 0");
    assertThat(jobs.contracts().market().job(forged.id()).fraud()).isTrue();
  }

  @Test
  void whereProofMayHaveBeenLeftOutAPersonVotes() throws Exception {
    TestJob job = doubted(4, 0, VerdictCode.FRAUD);
    assertThat(says("judge", job, "--evidence", evidence(job, 3)))
        .contains("it may have been left out", "the verdict is NO_EVIDENCE")
        .endsWith("exit 1");
    assertThat(says("vote", job, "PARTIAL", "--why", "half of it")).contains("--paid DOLLARS");
    assertThat(says("vote", job, "NO_EVIDENCE", "--why", "nobody showed me a fraud"))
        .contains("voted NO_EVIDENCE: nobody showed me a fraud")
        .endsWith("exit 0");
    assertThat(jobs.contracts().panel().overturned(job.id())).contains(VerdictCode.NO_EVIDENCE);
  }

  @Test
  void aJobThatIsPaidByTheSecondIsDoubtedAndJudgedLikeAnyOther() throws Exception {
    long job = jobs.metered(5);
    anvil.pass(60);
    doubt(job, VerdictCode.OK, BigInteger.valueOf(500_000));
    assertThat(jobs.contracts().reported(job).orElseThrow().verdict())
        .isEqualTo(VerdictCode.PARTIAL); // of a dollar that was there
    assertThat(
            juror(
                "panel",
                "vote",
                JobIds.text(job),
                "FRAUD",
                "--why",
                "zeros",
                "--operator-key",
                operator()))
        .contains("voted FRAUD: zeros")
        .endsWith("exit 0");
    assertThat(jobs.contracts().panel().overturned(job)).contains(VerdictCode.FRAUD);
  }
}
