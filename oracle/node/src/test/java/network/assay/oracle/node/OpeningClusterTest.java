package network.assay.oracle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.wire.AckCertificate;
import network.assay.contracts.wire.JobQuery;
import network.assay.contracts.wire.OraclePeerGrpc;
import network.assay.contracts.wire.PeerMessage;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.evidence.AppealEvidence;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.peer.PinnedTls;
import network.assay.oracle.node.store.SampleStore;
import network.assay.oracle.node.testing.TestAgent;
import network.assay.oracle.node.testing.TestCommittee;
import network.assay.oracle.node.testing.TestJob;
import network.assay.oracle.node.testing.ToyModel;
import network.assay.oracle.verify.Assessment;
import network.assay.oracle.verify.EvidenceVerifier;
import network.assay.oracle.verify.opening.OpeningWindow;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three honest oracles, and a fourth member that the test plays, against adaptive providers. */
@Tag("integration")
class OpeningClusterTest {
  private static final List<Integer> HONEST = List.of(0, 1, 2);
  private static final int FAULTY = 3;
  private static final long SHORT_WINDOW_S = 3;
  private static final Secp256k1.PrivateKey DEVICE =
      Secp256k1.PrivateKey.of(Keccak.hashUtf8("device").toArray());

  @TempDir Path folder;
  private TestCommittee committee;
  private TestAgent agent;
  private TestJob job;
  private AckCertificate certificate;

  private void start(long openingWindowS) {
    start(openingWindowS, 1_000_000);
  }

  private void start(long openingWindowS, long liabilityWindowS) {
    committee = new TestCommittee(folder, 4, 100, openingWindowS);
    committee.chain().liableFor(liabilityWindowS);
    HONEST.forEach(committee::start);
    agent = new TestAgent(committee);
    job = new TestJob(committee.chain().domains(), DEVICE, 1, 0);
    committee.chain().put(job.onChain(JobState.RUNNING, 1));
    certificate = agent.certificate(job, job.bundle(), HONEST);
  }

  @AfterEach
  void close() {
    agent.close();
    committee.close();
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what).ignoreExceptions().atMost(Duration.ofMinutes(3)).until(condition);
  }

  private VerdictCode settled() {
    await("a verdict", () -> committee.chain().settled(job.id()).isPresent());
    return committee.chain().settled(job.id()).orElseThrow().code();
  }

  private List<SignedStruct> unopened(int oracle) {
    return agent
        .ask(oracle)
        .getUnopened(JobQuery.newBuilder().setJobId(job.id()).build())
        .getDrawRevealsList();
  }

  /** Opens what this oracle asks for, as an agent does. */
  private void answer(int oracle) {
    SortedSet<Integer> rows = new TreeSet<>();
    unopened(oracle).forEach(reveal -> rows.addAll(TestAgent.rows(job, reveal)));
    if (!rows.isEmpty()) {
      agent.open(job, rows, List.of(oracle));
    }
  }

  private SignedStruct faultyReveal(String seed) {
    DrawReveal reveal =
        new DrawReveal(1, job.id(), EvidenceBundle.hash(job.bundle()), Keccak.hashUtf8(seed));
    return Wire.struct(
        reveal, reveal.sign(committee.chain().domains().ofCommittee(), committee.key(FAULTY)));
  }

  private void fromFaulty(int oracle, PeerMessage.Builder message) {
    Bytes32 pin = committee.tls(oracle).pin();
    ManagedChannel channel =
        new PinnedTls(committee.tls(FAULTY), Executors.newVirtualThreadPerTaskExecutor())
            .toPeer("127.0.0.1", committee.peerPort(oracle), pin::equals)
            .build();
    try {
      await(
          "the message is delivered",
          () -> OraclePeerGrpc.newBlockingStub(channel).deliver(message.build()) != null);
    } finally {
      channel.shutdownNow();
    }
  }

  /**
   * The row of this sample that the fewest honest oracles drew too. Their samples are random, and
   * withholding a row that they all drew is FRAUD on any contracts.
   */
  private int leastDrawnRow(SignedStruct reveal) {
    List<Integer> drawn =
        HONEST.stream()
            .flatMap(oracle -> agent.draws(job, certificate, List.of(oracle)).stream())
            .toList();
    return Collections.min(
        TestAgent.rows(job, reveal),
        Comparator.comparingInt(row -> Collections.frequency(drawn, row)));
  }

  private long waitedS(int oracle) {
    return committee
        .engine(oracle)
        .inside()
        .parts()
        .store()
        .inTransaction(tx -> SampleStore.of(tx, job.id()))
        .stream()
        .mapToLong(SampleStore.Row::waitedS)
        .max()
        .orElse(0);
  }

  @Test
  void aProviderThatFailsAfterOneSampleIsStillFoundOutAndLateOpeningsAreKept() {
    start(SHORT_WINDOW_S);
    committee.chain().refund(job.id());
    var _ = agent.draws(job, certificate, List.of(0));

    assertThat(settled()).isEqualTo(VerdictCode.FRAUD);

    await("a closed case", () -> committee.engine(1).job(job.id()).getPhase().equals("REPORTED"));
    assertThat(unopened(1)).hasSize(HONEST.size());
    answer(1);
    assertThat(unopened(1)).isEmpty();
    AppealEvidence.Judged appeal =
        committee
            .engine(1)
            .inside()
            .parts()
            .store()
            .inTransaction(tx -> AppealEvidence.of(tx, job.id()))
            .orElseThrow()
            .judge(
                new EvidenceVerifier(new ToyModel())::assess,
                job.onChain(JobState.RUNNING, 1).job(),
                committee.committee(),
                committee.chain().domains());
    assertThat(appeal.draws()).isEqualTo(HONEST.size());
    assertThat(((Assessment.Judged) appeal.assessment()).verdict().code())
        .isEqualTo(VerdictCode.OK);
  }

  @Test
  void anotherOraclesUnopenedSampleIsFraudForEveryOracle() {
    start(SHORT_WINDOW_S);
    SignedStruct extra = faultyReveal("a sample");
    HONEST.forEach(oracle -> fromFaulty(oracle, PeerMessage.newBuilder().setDrawReveal(extra)));
    SortedSet<Integer> rows = agent.draws(job, certificate, HONEST);
    rows.remove(TestAgent.rows(job, extra).first());
    agent.open(job, rows, HONEST);

    assertThat(settled()).isEqualTo(VerdictCode.FRAUD);
  }

  @Test
  void onTheFirstReleasesContractsAHiddenSampleOnlyWithholdsThePay() {
    start(SHORT_WINDOW_S, 0);
    SignedStruct hidden = faultyReveal("a sample");
    HONEST.forEach(oracle -> fromFaulty(oracle, PeerMessage.newBuilder().setDrawReveal(hidden)));
    SortedSet<Integer> rows = agent.draws(job, certificate, HONEST);
    rows.remove(leastDrawnRow(hidden));
    agent.open(job, rows, HONEST);

    await(
        "three windows",
        () -> HONEST.stream().allMatch(each -> waitedS(each) > 3 * SHORT_WINDOW_S));
    assertThat(committee.chain().settled(job.id())).isEmpty();
    HONEST.forEach(this::answer);
    assertThat(settled()).isEqualTo(VerdictCode.OK);
  }

  @Test
  void revealsShownOnlyToPeersAndReplayedOpeningsCannotFrameAProvider() {
    start(OpeningWindow.DEFAULT_S);
    var _ = agent.draws(job, certificate, HONEST);
    for (int oracle : HONEST) {
      SignedStruct own = faultyReveal("only for oracle " + oracle);
      fromFaulty(oracle, PeerMessage.newBuilder().setDrawReveal(own));
      assertThat(unopened(oracle)).contains(own);
    }
    IntStream.range(0, 9) // More than the 2n that an oracle stores.
        .mapToObj(row -> TestAgent.message(job.open(List.of(row))))
        .forEach(replayed -> fromFaulty(0, PeerMessage.newBuilder().setOpening(replayed)));

    await(
        "a verdict",
        () -> {
          HONEST.forEach(this::answer);
          return committee.chain().settled(job.id()).isPresent();
        });
    assertThat(settled()).isEqualTo(VerdictCode.OK);
  }

  @Test
  void theWindowSurvivesARestartAndDoesNotCountTheDowntime() {
    start(OpeningWindow.DEFAULT_S);
    SortedSet<Integer> rows = agent.draws(job, certificate, HONEST);
    await("the window runs", () -> waitedS(0) >= 2);

    committee.stop(0);
    committee.chain().pass(2 * OpeningWindow.DEFAULT_S);
    committee.start(0);

    assertThat(waitedS(0)).isBetween(2L, OpeningWindow.DEFAULT_S / 2);
    assertThat(waitedS(1)).as("after a jump of chain time").isLessThan(OpeningWindow.DEFAULT_S / 2);
    await("the samples are restored", () -> unopened(0).size() == HONEST.size());
    agent.open(job, rows, HONEST);
    assertThat(settled()).isEqualTo(VerdictCode.OK);
  }
}
