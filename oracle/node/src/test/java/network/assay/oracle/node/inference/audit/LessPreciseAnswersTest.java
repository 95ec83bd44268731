package network.assay.oracle.node.inference.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.Windows;
import network.assay.contracts.protocol.inference.internal.PenaltyDraw;
import network.assay.contracts.wire.Accusation;
import network.assay.contracts.wire.AccusationAnswer;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.AnvilCommittee;
import network.assay.oracle.node.inference.AuditCommittee;
import network.assay.oracle.node.inference.FakeAuditor;
import network.assay.oracle.node.inference.TestDevice;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.market.Messages;
import network.assay.oracle.node.inference.market.Opening;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Less precise answers before three real oracles on the real contracts. The test is the fourth. */
@Tag("integration")
class LessPreciseAnswersTest {
  /** Both results of the draw occur among so many answers, except once in 32 million runs. */
  private static final int ANSWERS = 26;

  /** An answer then costs two cents, so no failure is rationed or rounded up. */
  private static final long PRICE_SCALE = 400;

  private static AnvilCommittee committee;
  private final Accusation.Builder accusation = Accusation.newBuilder();
  private List<Opening> served = List.of();
  private Bytes32 window = Bytes32.ZERO;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    committee = new AnvilCommittee(folder);
  }

  @AfterAll
  static void stop() throws Exception {
    committee.close();
  }

  /** The window does not ask for its block's hash, which must not make the draw predictable. */
  private void sell(String output) throws Exception {
    TestDevice device = committee.openSession(PRICE_SCALE, 10_000_000);
    served =
        Stream.generate(() -> device.serve(output, InferenceRequest.AUDIT, new byte[1]))
            .limit(ANSWERS)
            .toList();
    window =
        committee.commit(
            AuditCommittee.CERTIFIERS,
            served,
            terms -> {
              accusation.setWindow(ByteString.copyFrom(terms.words()));
              return terms;
            });
    committee.openSamples(window, served);
  }

  @BeforeEach
  void reset() throws IOException {
    committee.stopOracles();
    committee.auditors.forEach(FakeAuditor::reset);
    committee.auditors.forEach(auditor -> auditor.measuresRatios = true);
    committee.startOracles();
  }

  private List<Opening> answers(boolean drawn) {
    Bytes32 block =
        committee.calls.commitBlock(window, committee.calls.window(window).committedAt());
    return served.stream()
        .filter(each -> PenaltyDraw.isDrawn(each.claim().id(), block) == drawn)
        .toList();
  }

  private static List<Integer> kinds(List<Opening> answers) {
    return answers.stream().map(each -> committee.calls.failure(each.claim().id())).toList();
  }

  private static List<Integer> awaitKinds(List<Opening> answers) {
    return AuditCommittee.await("the failures")
        .pollInterval(Duration.ofMillis(500))
        .until(() -> kinds(answers), kinds -> !kinds.contains(0));
  }

  @Test
  void drawnAnswersCostThePenaltyAndTheOthersAreRefunded() throws Exception {
    sell(FakeAuditor.EIGHT_BITS);

    assertThat(awaitKinds(answers(false))).containsOnly(AuditFailure.UNJUDGED);
    assertThat(awaitKinds(answers(true)))
        .isNotEmpty()
        .isSubsetOf(AuditFailure.REQUESTED, AuditFailure.SAMPLED);
  }

  @Test
  void theDrawStopsOnlyWhenMoreThanFMembersAreKnownToLackIt() throws Exception {
    committee.auditors.getLast().measuresRatios = false;
    sell(FakeAuditor.EIGHT_BITS);
    Accusation drawn = accuse(answers(true).getFirst());
    assertThat(vote(drawn)).as("beside a silent member").isNotEqualTo(AuditFailure.UNJUDGED);

    // Like release 0.5.0, this member does not have the call that announces the draw.
    Server fourth = committee.serveAsTheFourth(new OracleAuditsGrpc.OracleAuditsImplBase() {});
    try {
      committee.passUntil("a refund", () -> vote(drawn) == AuditFailure.UNJUDGED);
      committee.auditors.getLast().measuresRatios = true;
      committee.passUntil("a penalty", () -> vote(drawn) != AuditFailure.UNJUDGED);
    } finally {
      fourth.shutdownNow();
    }
  }

  @Test
  @Tag("deep")
  void aVoteThatIsSplitBetweenWrongAndLessPreciseFollowsTheDraw() throws Exception {
    committee.auditors.subList(0, 2).forEach(auditor -> auditor.isStrict = true);
    sell(FakeAuditor.SIX_BITS);
    assertThat(awaitKinds(answers(true))).doesNotContain(AuditFailure.UNJUDGED);

    committee.passUntil(
        "the refunds",
        () -> {
          committee.anvil.pass(committee.calls.params().voteS() / 8);
          return !kinds(served).contains(0);
        });
    assertThat(kinds(answers(false))).containsOnly(AuditFailure.UNJUDGED);
  }

  private Accusation accuse(Opening answer) {
    Claim claim = answer.claim();
    Bytes32 seed =
        AuditCommittee.CERTIFIERS.stream()
            .map(oracle -> committee.seed(oracle, window))
            .filter(
                each -> committee.sampling(window).audits(each, claim.request(), claim.response()))
            .findFirst()
            .orElseThrow();
    var tree = Windows.tree(served.stream().map(each -> each.claim().response()).toList());
    return accusation
        .setSeed(Wire.bytes(seed))
        .setIndex(served.indexOf(answer))
        .addAllPath(Messages.bytes(tree.path(served.indexOf(answer))))
        .setEntry(claim.entry())
        .setOpening(answer.message())
        .build();
  }

  /** The kind of failure that the first oracle signs. */
  private static int vote(Accusation accusation) {
    var oracle = committee.fromTheFourth(0);
    AccusationAnswer answer =
        AuditCommittee.await("a vote")
            .ignoreExceptions()
            .until(() -> oracle.accuse(accusation), AccusationAnswer::hasFailure);
    return AuditFailure.fromWords(answer.getFailure().getWords().toByteArray()).kind();
  }
}
