package network.assay.testchain.bench.answers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.answers.AnswerRule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChoiceQuestionTest {
  private final List<ChoiceQuestion> questions = ChoiceQuestion.all();

  @Test
  void aHundredValidQuestionsHaveTheirRightChoiceInEveryPosition() {
    assertThat(questions).extracting(ChoiceQuestion::prompt).hasSize(100).doesNotHaveDuplicates();
    for (ChoiceQuestion question : questions) {
      assertThat(question.asWritten().under(AnswerRule.secondRouter(0)).problem()).isEmpty();
      assertThat(question.inEveryPosition())
          .extracting(asked -> asked.choices().indexOf(question.expected()))
          .containsExactlyInAnyOrderElementsOf(
              IntStream.range(0, question.choices().size()).boxed().toList());
    }
  }

  /** The second router sorts the choices, so no sorted position may be a good guess. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5})
  void theRightChoicesAreSpreadOverTheSortedPositions(int choices) {
    int[] counts = new int[choices];
    for (ChoiceQuestion question : questions) {
      if (question.choices().size() == choices) {
        counts[question.choices().stream().sorted().toList().indexOf(question.expected())]++;
      }
    }
    var spread = IntStream.of(counts).summaryStatistics();
    assertThat(spread.getMin()).isPositive().isGreaterThanOrEqualTo(spread.getMax() - 3);
  }
}
