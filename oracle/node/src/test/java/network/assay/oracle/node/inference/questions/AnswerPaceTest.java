package network.assay.oracle.node.inference.questions;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.answers.AnswerRule;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.oracle.node.inference.FakeAuditor;
import org.junit.jupiter.api.Test;

class AnswerPaceTest {
  @Test
  void aTextIsProjectedToItsLimitFromItsUsualToken() {
    AnswerPace pace = new AnswerPace(ModelQuestion.text(FakeAuditor.MODEL, "Write.", 256));
    pace.add(0, Duration.ofSeconds(100));
    pace.add(1, Duration.ofSeconds(60));
    assertThat(pace.remaining()).isZero();
    IntStream.rangeClosed(2, 10).forEach(answered -> pace.add(answered, Duration.ofSeconds(2)));
    assertThat(pace.remaining()).hasSeconds(2L * (85 - 10));
  }

  @Test
  void theSecondOrderOfTheChoicesShowsWhatTheThirdCosts() {
    AnswerPace pace =
        new AnswerPace(
            ModelQuestion.choice(FakeAuditor.MODEL, "?", List.of("a", "b", "c"))
                .under(AnswerRule.secondRouter(0)));
    pace.add(0, Duration.ofSeconds(100));
    assertThat(pace.remaining()).isZero();
    pace.add(0, Duration.ofSeconds(90));
    assertThat(pace.remaining()).hasSeconds(90);
  }

  @Test
  void aSlowPromptDelaysThePauseByAMinuteAtMost() {
    assertThat(QuestionWork.sliceFor(Duration.ofSeconds(1))).hasSeconds(30);
    assertThat(QuestionWork.sliceFor(Duration.ofSeconds(40))).hasSeconds(80);
    assertThat(QuestionWork.sliceFor(Duration.ofSeconds(250))).hasSeconds(310);
  }
}
