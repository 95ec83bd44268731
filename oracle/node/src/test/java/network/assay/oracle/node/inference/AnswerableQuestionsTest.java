package network.assay.oracle.node.inference;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.ModelQuestion;
import org.junit.jupiter.api.Test;

class AnswerableQuestionsTest {
  @Test
  void aModelThatAuditsInOnePassAnswersNoQuestion() {
    ModelQuestion question =
        new ModelQuestion(FakeAuditor.MODEL, "Why?", ModelQuestion.Kind.TEXT, List.of(), 0, 0);
    AnswerCalls.Asked asked =
        new AnswerCalls.Asked(
            Bytes32.ZERO, Address.ZERO, question, 100, BigInteger.ONE, BigInteger.ONE, 1);
    FakeAuditor auditor = new FakeAuditor();
    assertThat(Questions.isAnswerable(asked, 0, auditor)).isTrue();

    auditor.measuresRatios = true;
    assertThat(Questions.isAnswerable(asked, 0, auditor)).isFalse();
  }
}
