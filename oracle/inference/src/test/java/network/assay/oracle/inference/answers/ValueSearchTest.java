package network.assay.oracle.inference.answers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.AnswerRule;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.oracle.inference.chat.TopLogits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValueSearchTest {
  private static final String END = "<end>";
  private static final ModelQuestion YES_OR_NO =
      ModelQuestion.choice(Bytes32.ZERO, "?", List.of("yes", "no", "not sure"));

  private final List<String> vocabulary = new ArrayList<>(List.of(END));
  private final Map<String, Map<Integer, Float>> script = new HashMap<>();
  private final NextTokens model =
      new NextTokens(
          this::next, 1, token -> vocabulary.get(token).getBytes(UTF_8), token -> token == 0);

  private TopLogits next(int[] start) {
    return TopLogits.sorted(
        script.getOrDefault(new String(model.bytesOf(start), UTF_8), Map.of(0, 0f)));
  }

  private int token(String text) {
    if (!vocabulary.contains(text)) {
      vocabulary.add(text);
    }
    return vocabulary.indexOf(text);
  }

  private void after(String start, String token, double logit) {
    script.computeIfAbsent(start, _ -> new HashMap<>()).put(token(token), (float) logit);
  }

  private ValueSearch.Result search(ModelQuestion question) {
    return ValueSearch.run(new QuestionFormat(question), model);
  }

  @ParameterizedTest
  @CsvSource({"0,false,true", "1,false,true", "1.2,true,true", "1.5,true,false", "9,true,false"})
  void theLeadDecidesAndOraclesOverlapNearTheThreshold(
      double lead, boolean decided, boolean undecided) {
    after("", "\"yes", 10);
    after("", "\"not", 10 - lead);
    ValueSearch.Result result = search(YES_OR_NO);
    assertThat(List.of(result.mayBeDecided(), result.mayBeUndecided()))
        .containsExactly(decided, undecided);
  }

  @ParameterizedTest
  @CsvSource({"2,false,true", "3,false,true", "3.2,true,true", "3.5,true,false"})
  void anAskersMinimumLeadMovesTheThresholdButNotWhatAProviderMayAnswer(
      double lead, boolean decided, boolean undecided) {
    after("", "\"yes", 10);
    after("", "\"not", 10 - lead);
    ValueSearch.Result result = search(YES_OR_NO.under(AnswerRule.secondRouter(3_000)));
    assertThat(List.of(result.mayBeDecided(), result.mayBeUndecided(), result.isNearTie()))
        .containsExactly(decided, undecided, false);
  }

  @Test
  void measuringFindsARivalThatIsFarBehind() {
    after("", "\"yes", 10);
    after("", "\"not", 3);
    assertThat(search(YES_OR_NO).lead()).isInfinite();
    assertThat(Decision.measured(YES_OR_NO, _ -> model).leadLogits()).isEqualTo(7);
  }

  @Test
  void twoSpellingsOfOneChoiceAreNoTie() {
    after("", "\"no", 10);
    after("", "\"", 9.9);
    after("\"", "no\"", 5);
    after("\"no", "\"", 5);
    after("\"no", "t", 1);
    assertThat(search(YES_OR_NO))
        .isEqualTo(new ValueSearch.Result(OptionalLong.of(1), Double.POSITIVE_INFINITY, 1));
  }

  @Test
  void aRivalBehindAnotherSpellingIsFound() {
    after("", "\"yes", 10);
    after("", "\"", 9.5);
    after("\"", "not", 5);
    assertThat(search(YES_OR_NO)).isEqualTo(new ValueSearch.Result(OptionalLong.of(0), 0.5, 1));
  }

  @Test
  void aTieBetweenEndingAndAnotherDigitLeavesAnIntegerUndecided() {
    after("", "-", 10);
    after("-", "4", 10);
    after("-4", END, 3);
    after("-4", "2", 2.5);
    assertThat(search(ModelQuestion.integer(Bytes32.ZERO, "?", -50, 50)).mayBeDecided()).isFalse();
    assertThat(search(ModelQuestion.integer(Bytes32.ZERO, "?", -9, 9)))
        .isEqualTo(new ValueSearch.Result(OptionalLong.of(-4), Double.POSITIVE_INFINITY, 1));
  }

  @Test
  void anUnlistedTokenOrAnEndlessAnswerIsNeverDecided() {
    after("", "\"yes", 10);
    script.get("").put(NextTokens.UNLISTED, 9.5f);
    assertThat(search(YES_OR_NO).mayBeDecided()).isFalse();
    NextTokens spaces =
        model.evaluatedBy(_ -> TopLogits.sorted(Map.of(token(" "), 1f, token("\n"), 1f)));
    assertThat(ValueSearch.run(new QuestionFormat(YES_OR_NO), spaces).value()).isEmpty();
  }

  @Test
  void aTextMustStayNearTheBestTokenAndReachItsEnd() {
    after("", "Gr", 10);
    after("", "Hi", 9.5);
    after("", "No", 8);
    after("Gr", "üß", 10);
    after("Grüß", "e", 10);
    var text = new GreedyText(new QuestionFormat(ModelQuestion.text(Bytes32.ZERO, "?", 20)), model);
    assertThat(text.check(text.generate())).hasValue("Grüße");
    assertThat(text.check(new int[] {token("Hi"), 0})).hasValue("Hi");
    assertThat(text.check(new int[] {token("No"), 0})).isEmpty();
    assertThat(text.check(new int[] {token("Gr")})).as("cut short").isEmpty();
    var cut = new GreedyText(new QuestionFormat(ModelQuestion.text(Bytes32.ZERO, "?", 5)), model);
    assertThat(cut.check(text.generate())).as("no half character").hasValue("Grü");
    assertThat(cut.isCut(text.generate())).isTrue();
    assertThat(text.isCut(text.generate())).isFalse();
  }
}
