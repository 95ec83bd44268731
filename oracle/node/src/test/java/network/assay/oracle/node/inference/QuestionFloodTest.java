package network.assay.oracle.node.inference;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.oracle.node.inference.AuditCommittee.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.AnswerRule;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.contracts.wire.AnswerProposal;
import network.assay.contracts.wire.AnswerVerdict;
import network.assay.oracle.inference.answers.AnswerRefusals;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.answers.QuestionFormat;
import network.assay.oracle.inference.answers.QuestionOrder;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.operate.OperatorStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Four real oracles answer with a scripted model, whose work moves the chain's time on. */
@Tag("integration")
class QuestionFloodTest {
  private static final ModelQuestion LONG_TEXT =
      ModelQuestion.text(FakeAuditor.MODEL, "Write.", 256);
  private static final ModelQuestion DIGIT =
      ModelQuestion.integer(FakeAuditor.MODEL, "A digit?", 0, 9);
  private static final int SEVEN = 7;

  /** The chain's time for four tokens. A long text has 86, and so takes 21 s. */
  private volatile int secondsForFourTokens = 1;

  private volatile int fastOracle = 3;

  /** The questions for which any oracle ran the model. */
  private final Set<Bytes32> evaluated = ConcurrentHashMap.newKeySet();

  private final AtomicInteger tokensOfFirstOracle = new AtomicInteger();
  private final AuditCommittee committee;
  private final FakeRouters routers;

  QuestionFloodTest(@TempDir Path folder) {
    committee = new AuditCommittee(folder);
    routers = new FakeRouters(committee.market);
    committee.routers = Optional.of(routers);
    for (int oracle : AuditCommittee.ALL) {
      committee.auditors.get(oracle).nextTokens = call -> sevens(oracle, call);
    }
    committee.start(AuditCommittee.ALL, 0, Optional.empty());
  }

  @AfterEach
  void stop() {
    committee.close();
  }

  /** Writes "7" without end. Oracle 0's speed is the chain's clock. */
  private NextTokens sevens(int oracle, Call call) {
    return new NextTokens(
        _ -> {
          evaluated.add(call.nonce());
          if (oracle == 0 && tokensOfFirstOracle.incrementAndGet() % 4 == 0) {
            committee.pass(secondsForFourTokens);
          }
          LockSupport.parkNanos(
              Duration.ofMillis(oracle == fastOracle ? 0 : 3L * secondsForFourTokens).toNanos());
          return new TopLogits(new int[] {SEVEN}, new float[] {0});
        },
        0.3,
        _ -> new byte[] {'7'},
        _ -> false);
  }

  private long metric(int oracle, String name) {
    return committee.nodes.engine(oracle).metrics().counted(name);
  }

  /** Lets the oracles see the questions, and ends the providers' time. */
  private void withoutProviders() {
    committee.passBlocks();
    committee.pass(QuestionOrder.PROVIDERS_TIME.toSeconds());
  }

  private ModelAnswer answerTo(Bytes32 question) {
    await("the answer").until(() -> routers.answers.containsKey(question));
    return Objects.requireNonNull(routers.answers.get(question));
  }

  /** Waits until the oracles have answered what they started, and start nothing more. */
  private void awaitIdleOracles() {
    await("an answer to every question that was worked on")
        .until(() -> {
          int before = tokensOfFirstOracle.get();
          committee.passBlocks();
          return before == tokensOfFirstOracle.get()
              && routers.answers.keySet().containsAll(evaluated);
        });
  }

  @Test
  void aQuestionThatWouldExpireDuringItsWorkIsNotStarted() {
    // A text takes 170 s, so the third would start with more than a fifth of its time left, and
    // expire.
    secondsForFourTokens = 8;
    fastOracle = -1;
    IntStream.range(0, 8).forEach(i -> routers.ask("flooder " + i, LONG_TEXT));
    committee.passBlocks();
    committee.pass(100);

    await("the first answer").until(() -> !routers.answers.isEmpty());
    awaitIdleOracles();

    assertThat(evaluated).isEqualTo(routers.answers.keySet()).hasSizeLessThan(3);
  }

  @Test
  void aFloodFrom255AddressesPaysForAllTheWorkThatItGets() {
    IntStream.range(0, 255).forEach(i -> routers.ask("flooder " + i, LONG_TEXT));
    Bytes32 victim = routers.ask("victim", DIGIT);
    withoutProviders();

    assertThat(answerTo(victim).number()).isEqualTo(SEVEN);
    awaitIdleOracles();
    committee.pass(FakeRouters.TIMEOUT_S);
    await("the first refunds").until(() -> !routers.refunded.isEmpty());

    assertThat(evaluated).isEqualTo(routers.answers.keySet()).hasSizeBetween(10, 60);
    await("the count of expired questions")
        .until(() -> metric(0, "questions_expired") == 256 - evaluated.size());
  }

  @Test
  void oneAskersBacklogDoesNotHoldUpAnEqualQuestionOfAnother() {
    IntStream.range(0, 255).forEach(_ -> routers.ask("flooder", LONG_TEXT));
    committee.pass(5);
    Bytes32 victim = routers.ask("victim", LONG_TEXT.under(AnswerRule.secondRouter(0)));
    withoutProviders();

    assertThat(answerTo(victim).status()).isEqualTo(ModelAnswer.Status.CUT);
    assertThat(routers.answers.values())
        .filteredOn(answer -> !answer.id().equals(victim))
        .allMatch(answer -> answer.status() == ModelAnswer.Status.STEERABLE);
  }

  @Test
  void junkOfAnotherProviderAndCancelledResponsesLeaveTheBuyerItsFee() {
    committee.stoppedClock = Optional.of(Instant.EPOCH);
    Bytes32 question = routers.ask("asker", DIGIT);
    committee.passBlocks();
    TestDevice honest = committee.device(1_000_000, 10_000);
    TestDevice cheat = bondedDevice("cheat");
    String cancelled = new String(new ChatOutput("", ChatOutput.Finish.CANCELLED).encode(), UTF_8);

    for (int i = 0; i < 4; i++) {
      assertThat(refusals(question, cheat, FakeAuditor.OTHER_WEIGHTS))
          .containsOnly(i < 2 ? "DISTANCE" : AnswerRefusals.TOO_MANY_PROPOSALS);
      assertThat(refusals(question, honest, cancelled))
          .containsOnly(AnswerRefusals.INCOMPLETE_ANSWER);
    }
    assertThat(refusals(question, honest, FakeAuditor.HONEST)).containsOnly("");

    await("the delivery in some oracle's turn")
        .until(() -> {
          committee.stoppedClock = committee.stoppedClock.map(now -> now.plusMillis(500));
          return routers.answers.containsKey(question);
        });
    assertThat(answerTo(question).provider()).isEqualTo(honest.session.consumer());
  }

  @Test
  void aModelThatOraclesReadFromDiskIsNeverRunForAQuestion() {
    committee.auditors.forEach(auditor -> auditor.measuresRatios = true);
    Bytes32 question = routers.ask("asker", DIGIT);
    withoutProviders();
    committee.passBlocks();
    await("the open question").until(() -> counts(0).open() == 1);
    committee.pass(2 * FakeRouters.TIMEOUT_S);

    await("the refund").until(() -> routers.refunded.contains(question));
    assertThat(evaluated).isEmpty();
    await("the counts in the status")
        .until(() -> counts(0).equals(new OperatorStatus.Questions(0, 0, 1, 0)));
  }

  private OperatorStatus.Questions counts(int oracle) {
    return OperatorStatus.Questions.of(committee.nodes.engine(oracle).metrics());
  }

  private TestDevice bondedDevice(String name) {
    var key = TestDevice.key(name);
    TestDevice device =
        new TestDevice(
            key,
            FakeMarket.DOMAIN,
            key.address(),
            FakeAuditor.MODEL,
            1_000_000,
            committee.market.nowS() + 10_000,
            1);
    committee.market.providers.put(key.address(), key.address());
    committee.market.bonded.add(key.address());
    committee.market.sessionEpochs.put(device.session.digest(FakeMarket.DOMAIN), 1L);
    return device;
  }

  /** Proposes one new response to all oracles, and returns their refusals. */
  private List<String> refusals(Bytes32 question, TestDevice device, String output) {
    AnswerProposal proposal =
        AnswerProposal.newBuilder()
            .setQuestion(Wire.bytes(question))
            .setOpening(device.answer(new QuestionFormat(DIGIT).body(), output, SEVEN).message())
            .build();
    return AuditCommittee.ALL.stream()
        .map(oracle ->
            await("a verdict")
                .until(
                    () -> committee.ingress(oracle).propose(proposal),
                    verdict -> verdict.getAccepted() || !verdict.getRefusal().isEmpty()))
        .map(AnswerVerdict::getRefusal)
        .toList();
  }
}
