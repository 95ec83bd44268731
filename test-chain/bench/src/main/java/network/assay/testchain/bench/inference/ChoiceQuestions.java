package network.assay.testchain.bench.inference;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.ModelQuestion;

/**
 * A hundred questions of the kinds that contracts ask: sentiment, topic, language, facts and
 * conditions.
 */
final class ChoiceQuestions {
  private static final List<String> THINGS = List.of("hotel", "film", "phone", "meal", "concert");
  private static final List<String> OPINIONS =
      List.of(
          "I loved the %s. It was wonderful.",
          "The %s was terrible, and I want my money back.",
          "Best %s in years!",
          "What a boring, overpriced %s.");

  private static final List<String> PLACES =
      List.of("Norway", "Brazil", "Kenya", "Japan", "Canada");
  private static final List<String> HEADLINES =
      List.of(
          "%s wins the football cup after extra time.",
          "The central bank of %s raises interest rates.",
          "Heavy rain and storms are expected in %s.",
          "%s elects a new parliament.");

  private static final List<String> GREETINGS =
      List.of(
          "Good morning, %s. How are you today?",
          "Bonjour, %s. Comment allez-vous ?",
          "Guten Morgen, %s. Wie geht es Ihnen?",
          "Buenos días, %s. ¿Cómo está usted?");
  private static final List<String> NAMES = List.of("Anna", "Omar", "Mei", "Ivan", "Lucia");

  private static final List<String> COUNTRIES =
      List.of("France", "Italy", "Spain", "Egypt", "Peru");
  private static final List<List<String>> CAPITALS =
      List.of(
          List.of("Paris", "Rome", "Madrid", "Cairo", "Lima"),
          List.of("Lima", "Cairo", "Madrid", "Rome", "Paris"));
  private static final List<String> CAPITAL_QUESTIONS =
      List.of("What is the capital of %s?", "Which of these cities lies in %s?");

  private static final List<String> EVENTS =
      List.of("flight", "train", "parcel", "payment", "ferry");
  private static final List<String> REPORTS =
      List.of(
          "The %s arrived on time.",
          "The %s was three hours late.",
          "The %s came early.",
          "After a long delay, the %s arrived.");

  private ChoiceQuestions() {}

  static List<ModelQuestion> all() {
    return Stream.of(
            crossed(
                OPINIONS,
                THINGS,
                "Is this review positive or negative?\n\n",
                List.of("positive", "negative")),
            crossed(
                HEADLINES,
                PLACES,
                "What is this headline about?\n\n",
                List.of("sport", "finance", "weather", "politics")),
            crossed(
                GREETINGS,
                NAMES,
                "Which language is this?\n\n",
                List.of("English", "French", "German", "Spanish")),
            CAPITALS.stream()
                .flatMap(choices -> crossed(CAPITAL_QUESTIONS, COUNTRIES, "", choices)),
            crossed(
                REPORTS, EVENTS, "Does this report describe a delay?\n\n", List.of("yes", "no")))
        .flatMap(Function.identity())
        .toList();
  }

  private static Stream<ModelQuestion> crossed(
      List<String> forms, List<String> words, String question, List<String> choices) {
    return forms.stream()
        .flatMap(form ->
            words.stream()
                .map(word ->
                    ModelQuestion.choice(
                        Bytes32.ZERO, question + form.replace("%s", word), choices)));
  }
}
