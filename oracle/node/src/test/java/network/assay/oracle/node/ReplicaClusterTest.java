package network.assay.oracle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.wire.AckCertificate;
import network.assay.contracts.wire.OpeningMessage;
import network.assay.oracle.node.chain.JobOnChain;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.testing.TestAgent;
import network.assay.oracle.node.testing.TestChain;
import network.assay.oracle.node.testing.TestCommittee;
import network.assay.oracle.verify.fixture.ReplicaWork;
import network.assay.oracle.verify.fixture.ReplicaWork.Replica;
import network.assay.oracle.verify.opening.OpeningWindow;
import network.assay.oracle.verify.work.SignedOpening;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Four oracles and three devices that do the same work: nobody can answer with another's. */
@Tag("integration")
class ReplicaClusterTest {
  private static final List<Integer> ALL = List.of(0, 1, 2, 3);

  /** As of jobs whose commitments were posted on chain: time for a verdict is left. */
  private static final long DEADLINE_S = 1_100_000;

  @TempDir Path folder;
  private TestCommittee committee;
  private TestAgent agent;
  private ReplicaWork work;

  private void open(long openTimeoutMs) {
    open(openTimeoutMs, 1);
  }

  private void open(long openTimeoutMs, long openingWindowS) {
    committee = new TestCommittee(folder, 4, openTimeoutMs, openingWindowS);
    agent = new TestAgent(committee);
    work =
        new ReplicaWork(
            committee.chain().domains().ofMarket(), 1, TestChain.hashOf(2), 3, Optional.empty());
    committee.startAll();
  }

  @AfterEach
  void close() {
    agent.close();
    committee.close();
  }

  private Replica running(int seat, String answer) {
    Replica replica = work.replica(seat, answer);
    committee.chain().own(replica.device().address(), replica.member().provider());
    committee.chain().put(new JobOnChain(replica.job(), DEADLINE_S));
    return replica;
  }

  private AckCertificate committed(Replica replica) {
    AckCertificate.Builder out =
        AckCertificate.newBuilder()
            .setJobId(replica.job().jobId())
            .setBundleHash(Wire.bytes(EvidenceBundle.hash(replica.bundle())));
    ALL.forEach(i -> out.addAcks(agent.upload(i, replica.job().jobId(), replica.bundle())));
    return out.build();
  }

  private boolean isDrawn(int oracle, AckCertificate certificate) {
    try {
      return agent.ask(oracle).putCertificate(certificate).getWords().size() > 0;
    } catch (StatusRuntimeException notYet) {
      assertThat(notYet.getMessage()).contains("ROUND_OPEN");
      return false;
    }
  }

  /** Shows each certificate to each oracle; how many draws came of it. */
  private int drawnOf(List<AckCertificate> all) {
    int drawn = 0;
    for (AckCertificate each : all) {
      for (int oracle : ALL) {
        drawn += isDrawn(oracle, each) ? 1 : 0;
      }
    }
    return drawn;
  }

  private void show(Replica replica) {
    SignedOpening opening = work.opening(replica);
    OpeningMessage message =
        OpeningMessage.newBuilder()
            .setOpening(Wire.struct(work.openingOf(replica), opening.signature()))
            .setContent(ByteString.copyFrom(opening.bytes()))
            .build();
    ALL.forEach(i -> {
      var _ = agent.ask(i).putOpening(message);
    });
  }

  private VerdictCode settled(Replica replica) {
    long jobId = replica.job().jobId();
    Await.until("a verdict", () -> committee.chain().settled(jobId).isPresent());
    return committee.chain().settled(jobId).orElseThrow().code();
  }

  @Test
  void answersAreShownWhenAllHaveCommittedAndMostAreRight() {
    open(60_000);
    Replica first = running(0, "42");
    Replica second = running(1, "41");
    Replica third = running(2, "42");
    AckCertificate one = committed(first);
    AckCertificate two = committed(second);
    ALL.forEach(i -> assertThat(isDrawn(i, one)).as("oracle " + i).isFalse());
    ALL.forEach(i -> assertThat(isDrawn(i, two)).as("oracle " + i).isFalse());
    AckCertificate three = committed(third);
    ALL.forEach(i -> assertThat(isDrawn(i, three)).as("oracle " + i).isTrue());
    ALL.forEach(i -> assertThat(isDrawn(i, one)).as("oracle " + i).isTrue());
    List.of(first, second, third).forEach(this::show);
    assertThat(settled(first)).isEqualTo(VerdictCode.OK);
    assertThat(settled(second)).isEqualTo(VerdictCode.FAILED);
    assertThat(settled(third)).isEqualTo(VerdictCode.OK);
  }

  /** Its run window is as long as the others'; but by then they have shown their answers. */
  @Test
  void whoWaitsForTheOthersToShowTheirsComesTooLate() {
    open(60_000);
    committee.chain().secondsPerBlock(0); // Slow uploads must not use up the run window.
    long runS = work.group().first().runWindowS();
    long nowS = committee.chain().view().head().timestampS();
    work.acceptedAtS = nowS - runS / 2;
    Replica first = running(0, "42");
    Replica second = running(1, "42");
    work.acceptedAtS = nowS;
    Replica lazy = running(2, "42");
    AckCertificate one = committed(first);
    AckCertificate two = committed(second);
    assertThat(isDrawn(0, one)).isFalse();
    committee.chain().pass(runS / 2);
    committee.chain().secondsPerBlock(1);
    Await.until("the first devices' time", () -> ALL.stream().allMatch(i -> isDrawn(i, one)));
    assertThatThrownBy(() -> agent.upload(0, lazy.job().jobId(), lazy.bundle()))
        .hasMessageContaining("ROUND_CLOSED");
    ALL.forEach(i -> assertThat(isDrawn(i, two)).as("oracle " + i).isTrue());
    show(first);
    show(second);
    assertThat(settled(first)).isEqualTo(VerdictCode.OK);
    assertThat(settled(second)).isEqualTo(VerdictCode.OK);
    assertThat(committee.chain().settled(lazy.job().jobId())).isEmpty();
  }

  @Test
  void aSilentSeatDoesNotHoldUpTheOthersAndIsPaidWhenItReturns() {
    open(2_000, OpeningWindow.DEFAULT_S);
    List<Replica> seats = List.of(running(0, "42"), running(1, "42"), running(2, "42"));
    List<AckCertificate> all = seats.stream().map(this::committed).toList();
    Await.until("all draws", () -> drawnOf(all) == ALL.size() * all.size());
    show(seats.get(0));
    show(seats.get(1));
    assertThat(settled(seats.get(0))).isEqualTo(VerdictCode.OK);
    assertThat(committee.chain().settled(seats.get(2).job().jobId())).isEmpty();
    show(seats.get(2));
    assertThat(settled(seats.get(2))).isEqualTo(VerdictCode.OK);
  }

  @Test
  void whoCopiesACommitmentCannotOpenItAndIsSlashed() {
    open(8_000); // its silence is waited for
    Replica honest = running(0, "42");
    Replica third = running(2, "42");
    Replica copy = work.copied(1, honest);
    committee.chain().own(copy.device().address(), copy.member().provider());
    committee.chain().put(new JobOnChain(copy.job(), DEADLINE_S));
    List<AckCertificate> all = List.of(committed(honest), committed(copy), committed(third));
    Await.until("all draws", () -> drawnOf(all) == ALL.size() * all.size());
    show(honest);
    show(third);
    assertThatThrownBy(() -> show(copy)).hasMessageContaining("OTHER_JOB");
    assertThat(settled(honest)).isEqualTo(VerdictCode.OK);
    assertThat(settled(third)).isEqualTo(VerdictCode.OK);
    assertThat(settled(copy)).isEqualTo(VerdictCode.FRAUD);
  }
}
