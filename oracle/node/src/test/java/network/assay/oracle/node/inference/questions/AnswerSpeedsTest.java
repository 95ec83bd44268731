package network.assay.oracle.node.inference.questions;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.oracle.inference.answers.QuestionOrder;
import network.assay.oracle.node.inference.FakeAuditor;
import org.junit.jupiter.api.Test;

class AnswerSpeedsTest {
  private Instant now = Instant.EPOCH;
  private final AnswerSpeeds speeds = new AnswerSpeeds(() -> now);

  private static QuestionOrder.Ranked ofSize(long bytes) {
    ModelQuestion question = ModelQuestion.text(FakeAuditor.MODEL, "?", 9);
    var asked =
        new AnswerCalls.Asked(
            Bytes32.ZERO, Address.ZERO, question, 0, BigInteger.ONE, BigInteger.ONE, 1);
    return new QuestionOrder.Ranked(asked, bytes, 0, Instant.EPOCH);
  }

  @Test
  void easyQuestionsDoNotLowerTheEstimateButTimeDoes() {
    speeds.record(ofSize(4_000), Duration.ofSeconds(100));
    speeds.record(ofSize(4_000), Duration.ofSeconds(1));
    assertThat(speeds.estimateS(ofSize(9_000))).isEqualTo(200);
    now = now.plus(Duration.ofHours(1));
    assertThat(speeds.estimateS(ofSize(9_000))).isEqualTo(50);
  }

  @Test
  void aStallDoesNotStopSmallQuestions() {
    speeds.record(ofSize(500), Duration.ofMinutes(10));
    assertThat(speeds.estimateS(ofSize(1_000))).isEqualTo(30);
  }

  @Test
  void afterAnOverrunQuestionsOfNearlyItsSizeWaitForIdleTimeForAnHour() {
    UnpaidWork unpaid = new UnpaidWork(() -> now);
    unpaid.overran(ofSize(1_600));
    unpaid.overran(ofSize(9_000));
    assertThat(unpaid.mayOverrun(ofSize(1_200))).isTrue();
    assertThat(unpaid.mayOverrun(ofSize(1_199))).isFalse();
    now = now.plus(Duration.ofHours(1));
    assertThat(unpaid.mayOverrun(ofSize(1_600))).isFalse();
  }
}
