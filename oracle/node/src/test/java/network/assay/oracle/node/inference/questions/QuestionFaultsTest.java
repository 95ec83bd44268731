package network.assay.oracle.node.inference.questions;

import static network.assay.oracle.node.inference.AuditCommittee.ALL;
import static network.assay.oracle.node.inference.AuditCommittee.await;
import static network.assay.oracle.node.inference.questions.QuestionCommittee.DIGIT;
import static network.assay.oracle.node.inference.questions.QuestionCommittee.LONG_TEXT;
import static network.assay.oracle.node.inference.questions.QuestionCommittee.SEVEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.AnswerRule;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.contracts.wire.AnswerProposal;
import network.assay.contracts.wire.AnswerVerdict;
import network.assay.oracle.inference.answers.QuestionFormat;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.node.inference.AuditCommittee;
import network.assay.oracle.node.inference.FakeAuditor;
import network.assay.oracle.node.inference.FakeRouters;
import network.assay.oracle.node.inference.TestDevice;
import network.assay.oracle.node.inference.market.Opening;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Questions meet failing engines, work that takes too long, and responses that are reused. */
@Tag("integration")
@Timeout(300)
class QuestionFaultsTest {
  private static final QuestionFormat FORMAT = new QuestionFormat(DIGIT);

  private final QuestionCommittee oracles;
  private final AuditCommittee committee;
  private final FakeRouters routers;

  /** Holds the oracles in their engines, until the test arrives too. */
  private final Phaser gate = new Phaser(ALL.size() + 1);

  QuestionFaultsTest(@TempDir Path folder) {
    oracles = new QuestionCommittee(folder);
    committee = oracles.committee;
    routers = oracles.routers;
  }

  @AfterEach
  void stop() {
    gate.forceTermination();
    oracles.close();
  }

  @Test
  void questionsOutlastACrashAndAnOutageOfAllEngines() {
    Set<Integer> crashed = ConcurrentHashMap.newKeySet();
    oracles.beforeToken =
        (oracle, _, _) -> {
          if (crashed.add(oracle) || committee.auditors.get(oracle).down) {
            throw new ModelException("The engine crashed.");
          }
        };
    Bytes32 first = routers.ask("asker", DIGIT);
    oracles.withoutProviders();
    assertThat(oracles.answerTo(first).number()).isEqualTo(SEVEN);

    committee.auditors.forEach(auditor -> auditor.down = true);
    List<Bytes32> later = List.of(routers.ask("one", DIGIT), routers.ask("another", DIGIT));
    oracles.withoutProviders();
    await("the outages")
        .until(() ->
            committee.auditors.stream()
                .allMatch(auditor -> auditor.findWorking(FakeAuditor.MODEL).isEmpty()));
    // Enough time to use up all attempts, if they were made during the outage.
    for (int i = 0; i < 3; i++) {
      committee.pass(20);
      committee.passBlocks();
    }
    committee.auditors.forEach(auditor -> auditor.down = false);

    assertThat(later.stream().map(id -> oracles.answerTo(id).number())).containsOnly(7L);
  }

  @Test
  void aQuestionThatIsLongerThanItsTimeoutIsGivenUpAfterAFewTokensAndNotRepeated() {
    AtomicInteger tokens = new AtomicInteger();
    oracles.beforeToken =
        (_, _, _) -> {
          tokens.incrementAndGet();
          committee.pass(7);
        };
    var _ = routers.ask("flooder", LONG_TEXT);
    var _ = routers.ask("flooder", LONG_TEXT);
    oracles.withoutProviders();

    await("the refusal of both")
        .until(() -> ALL.stream().allMatch(oracle -> oracles.counts(oracle).refused() == 2));
    assertThat(tokens).hasValue(ALL.size() * (1 + AnswerPace.SAMPLE_TOKENS));
    assertThat(oracles.evaluated).hasSize(1);
  }

  @Test
  void aLongQuestionPausesForAShortOneAndThenResumes() {
    Bytes32 text = routers.ask("asker", LONG_TEXT);
    AtomicBoolean textWentFirst = new AtomicBoolean();
    AtomicInteger starts = new AtomicInteger();
    oracles.beforeToken =
        (_, question, position) -> {
          if (question.equals(text) && position == 1) {
            starts.incrementAndGet();
            gate.arriveAndAwaitAdvance();
          }
          if (question.equals(text) && position == 2 && oracles.evaluated.size() == 1) {
            textWentFirst.set(true);
          }
        };
    oracles.withoutProviders();
    await("the work on the text").until(() -> gate.getArrivedParties() == ALL.size());
    Bytes32 digit = routers.ask("another", DIGIT);
    oracles.withoutProviders();
    // An oracle that has seen a later question has finished queueing the digit.
    var _ = routers.ask("a third", DIGIT);
    oracles.awaitSeen();
    gate.arrive();

    assertThat(oracles.answerTo(digit).number()).isEqualTo(SEVEN);
    assertThat(oracles.answerTo(text).status()).isEqualTo(ModelAnswer.Status.STEERABLE);
    assertThat(textWentFirst).isFalse();
    assertThat(starts).hasValue(ALL.size());
  }

  @Test
  void aResponseEarnsTheFeeOfOnlyOneOfSeveralEqualQuestions() {
    routers.hasSpareGas = false; // The questions stay open.
    ModelQuestion second = DIGIT.under(AnswerRule.secondRouter(0));
    Bytes32 named = routers.ask("asker", second);
    Bytes32 equal = routers.ask("asker", second);
    Bytes32 ofFirstRouter = routers.ask("asker", DIGIT);
    Bytes32 equalOfFirstRouter = routers.ask("asker", DIGIT);
    oracles.awaitSeen();
    TestDevice device = committee.device(1_000_000, 10_000);
    long nowS = committee.market.nowS();

    device.issuedAt = nowS;
    Opening bound = device.answer(FORMAT.payload(named), FakeAuditor.HONEST, SEVEN);
    assertAccepted(named, bound);
    assertRefused(equal, bound);
    assertRefused(ofFirstRouter, bound);
    assertRefused(equal, unbound(device, nowS));

    assertRefused(ofFirstRouter, unbound(device, nowS - 600));
    assertRefused(ofFirstRouter, unbound(device, nowS + 600));
    Opening ofReleasedCoordinator = unbound(device, nowS);
    assertAccepted(ofFirstRouter, ofReleasedCoordinator);
    assertRefused(equalOfFirstRouter, ofReleasedCoordinator);
  }

  private static Opening unbound(TestDevice device, long issuedAtS) {
    device.issuedAt = issuedAtS;
    return device.answer(FORMAT.body(), FakeAuditor.HONEST, SEVEN);
  }

  private void assertAccepted(Bytes32 question, Opening response) {
    AnswerProposal proposal = QuestionCommittee.proposal(question, response);
    AnswerVerdict verdict =
        await("a verdict")
            .ignoreException(StatusRuntimeException.class)
            .until(
                () -> committee.ingress(0).propose(proposal),
                each -> each.getAccepted() || !each.getRefusal().isEmpty());
    assertThat(verdict.getRefusal()).isEmpty();
  }

  private void assertRefused(Bytes32 question, Opening response) {
    AnswerProposal proposal = QuestionCommittee.proposal(question, response);
    assertThat(AuditCommittee.refusal(() -> committee.ingress(0).propose(proposal)))
        .isEqualTo("OTHER_REQUEST");
  }
}
