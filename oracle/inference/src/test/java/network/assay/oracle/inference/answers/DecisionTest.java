package network.assay.oracle.inference.answers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.AnswerRule;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.oracle.inference.chat.TopLogits;
import org.junit.jupiter.api.Test;

class DecisionTest {
  private static final AnswerRule REORDERED = AnswerRule.secondRouter(0);

  private static ModelQuestion question(String... choices) {
    return ModelQuestion.choice(Bytes32.ZERO, "Which?", List.of(choices));
  }

  /** A model that is sure of the choice that it picks from the list in the prompt. */
  private static Function<QuestionFormat, NextTokens> picking(Function<List<String>, String> pick) {
    return format ->
        new NextTokens(
            _ -> TopLogits.sorted(Map.of(1, 0f)),
            1,
            _ -> ('"' + pick.apply(format.shown()) + '"').getBytes(UTF_8),
            _ -> false);
  }

  private static List<String> bodies(ModelQuestion question) {
    return QuestionFormat.all(question).stream()
        .map(format -> new String(format.body(), UTF_8))
        .toList();
  }

  @Test
  void theRequestsOfTheSecondRouterDoNotDependOnTheAskersOrder() {
    assertThat(bodies(question("é", "b", "Z").under(REORDERED)))
        .isEqualTo(bodies(question("b", "Z", "é").under(REORDERED)));
    assertThat(QuestionFormat.all(question("é", "b", "Z").under(REORDERED)))
        .extracting(QuestionFormat::shown)
        .containsExactly(List.of("Z", "b", "é"), List.of("é", "b", "Z"), List.of("b", "é", "Z"));
  }

  @Test
  void theFirstRouterKeepsItsOneRequest() {
    assertThat(QuestionFormat.all(question("yes", "no", "yes")))
        .extracting(QuestionFormat::message)
        .containsExactly("Which?\n\nAnswer with one of: \"yes\", \"no\".");
  }

  @Test
  void aModelThatAlwaysTakesOnePositionDecidesNothing() {
    for (int count = 2; count <= ModelQuestion.CHOICES_MAX; count++) {
      ModelQuestion asked =
          question(IntStream.range(0, count).mapToObj(i -> "c" + i).toArray(String[]::new));
      for (int position : IntStream.range(0, count).toArray()) {
        Function<QuestionFormat, NextTokens> biased = picking(shown -> shown.get(position));
        assertThat(Decision.of(asked, biased).mayBeDecided()).isTrue();
        Decision reordered = Decision.of(asked.under(REORDERED), biased);
        assertThat(reordered.mayBeDecided()).isFalse();
        assertThat(reordered.mayBeUndecided()).isTrue();
        assertThat(reordered.passes()).hasSize(Math.min(count, 3));
      }
    }
  }

  @Test
  void choicesThatReadTheSameDecideNothing() {
    ModelQuestion garbled = question("\uFFFD", "\uFFFD").under(REORDERED);
    assertThat(Decision.of(garbled, picking(List::getFirst)).mayBeDecided()).isFalse();
  }

  @Test
  void anAgreedValueIsTheIndexInTheAskersOwnList() {
    Decision decision =
        Decision.of(question("Rome", "Berlin", "Paris").under(REORDERED), picking(_ -> "Paris"));
    assertThat(decision.value()).hasValue(2);
    assertThat(List.of(decision.mayBeDecided(), decision.mayBeUndecided()))
        .containsExactly(true, false);
  }
}
