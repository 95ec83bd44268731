package network.assay.oracle.node.inference.questions;

import static network.assay.oracle.node.inference.AuditCommittee.await;

import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.contracts.wire.AnswerProposal;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.AuditCommittee;
import network.assay.oracle.node.inference.FakeAuditor;
import network.assay.oracle.node.inference.FakeRouters;
import network.assay.oracle.node.inference.market.Opening;
import network.assay.oracle.node.operate.OperatorStatus;

/**
 * Four real oracles whose model writes "7" without end. The chain's time moves only when a test
 * moves it, so a busy machine cannot let a question expire.
 */
public final class QuestionCommittee implements AutoCloseable {
  static final ModelQuestion LONG_TEXT = ModelQuestion.text(FakeAuditor.MODEL, "Write.", 256);
  public static final ModelQuestion DIGIT =
      ModelQuestion.integer(FakeAuditor.MODEL, "A digit?", 0, 9);
  static final int SEVEN = 7;

  /** The longest that oracles wait for a provider. */
  private static final long PROVIDERS_TIME_S = 60;

  final AuditCommittee committee;
  final FakeRouters routers;

  /** The questions for which any oracle ran the model. */
  final Set<Bytes32> evaluated = ConcurrentHashMap.newKeySet();

  volatile Script beforeToken = (_, _, _) -> {};

  /** What a test does in an oracle's engine. */
  interface Script {
    void run(int oracle, Bytes32 question, int position);
  }

  QuestionCommittee(Path folder) {
    committee = new AuditCommittee(folder);
    routers = new FakeRouters(committee.market);
    committee.routers = Optional.of(routers);
    for (int oracle : AuditCommittee.ALL) {
      committee.auditors.get(oracle).nextTokens = call -> sevens(oracle, call.nonce());
    }
    committee.start(AuditCommittee.ALL, 0, Optional.empty());
    committee.nodes.chain().secondsPerBlock(0);
  }

  private NextTokens sevens(int oracle, Bytes32 question) {
    return new NextTokens(
        start -> {
          evaluated.add(question);
          beforeToken.run(oracle, question, start.length);
          return new TopLogits(new int[] {SEVEN}, new float[] {0});
        },
        0.3,
        _ -> new byte[] {'7'},
        _ -> false);
  }

  static AnswerProposal proposal(Bytes32 question, Opening response) {
    return AnswerProposal.newBuilder()
        .setQuestion(Wire.bytes(question))
        .setOpening(response.message())
        .build();
  }

  OperatorStatus.Questions counts(int oracle) {
    return OperatorStatus.Questions.of(committee.nodes.engine(oracle).metrics());
  }

  /** Waits until every oracle has seen the open questions. */
  void awaitSeen() {
    int open = routers.open().size();
    await("the open questions")
        .until(() -> AuditCommittee.ALL.stream().allMatch(oracle -> counts(oracle).open() == open));
    committee.passBlocks();
  }

  /** Lets the oracles see the questions, and ends the providers' time. */
  void withoutProviders() {
    awaitSeen();
    committee.pass(PROVIDERS_TIME_S);
  }

  /** Moves the time on slowly while it waits, for retries and for the turns to deliver. */
  void passUntil(String what, BooleanSupplier condition) {
    await(what)
        .until(() -> {
          if (condition.getAsBoolean()) {
            return true;
          }
          committee.passBlocks();
          committee.pass(2);
          return false;
        });
  }

  ModelAnswer answerTo(Bytes32 question) {
    passUntil("the answer", () -> routers.answers.containsKey(question));
    return Objects.requireNonNull(routers.answers.get(question));
  }

  @Override
  public void close() {
    committee.close();
  }
}
