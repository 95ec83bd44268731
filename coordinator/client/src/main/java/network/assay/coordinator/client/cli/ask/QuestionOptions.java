package network.assay.coordinator.client.cli.ask;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.AnswerRule;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.coordinator.client.text.JsonLines;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that say which answers a question allows. */
final class QuestionOptions {
  static final String ONE_TYPE = "Give one of --choices, --choice, --range and --text.";

  private static final Pattern RANGE = Pattern.compile("(-?\\d{1,18})\\.\\.(-?\\d{1,18})");
  private static final Pattern LEAD = Pattern.compile("\\d{1,2}(\\.\\d{1,3})?|\\.\\d{1,3}");

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--choices",
      split = ",",
      paramLabel = "CHOICE",
      description =
          "The answer is one of these. If the option is repeated, each value is one choice.")
  private List<String> choices = new ArrayList<>();

  @Option(
      names = "--choice",
      paramLabel = "CHOICE",
      description = "One choice, which may contain commas. Repeat it for each choice.")
  private List<String> wholeChoices = new ArrayList<>();

  @Option(
      names = "--range",
      paramLabel = "MIN..MAX",
      description = "The answer is an integer in this range.")
  private @Nullable String range;

  @Option(
      names = "--text",
      paramLabel = "BYTES",
      description = "The answer is a text of at most so many bytes.")
  private @Nullable Integer textBytes;

  @Option(
      names = "--min-lead",
      paramLabel = "LOGITS",
      description =
          "The answer is undecided unless it leads the next one by more than this, from 0 to 10. 2.197 means odds of 9 to 1.")
  private @Nullable String minLead;

  /**
   * The question that the options describe, if they give a type. Its model is still unknown.
   *
   * @throws IllegalArgumentException with what is wrong
   */
  Optional<ModelQuestion> question(String prompt, Consumer<String> warnings) {
    long types =
        Stream.of(!choices.isEmpty(), !wholeChoices.isEmpty(), range != null, textBytes != null)
            .filter(given -> given)
            .count();
    JsonLines.require(types <= 1, ONE_TYPE);
    return types == 0 ? Optional.empty() : Optional.of(checked(typed(prompt, warnings), rule()));
  }

  private ModelQuestion typed(String prompt, Consumer<String> warnings) {
    if (textBytes != null) {
      return ModelQuestion.text(Bytes32.ZERO, prompt, textBytes);
    }
    return range != null
        ? integer(prompt, range, "--range")
        : ModelQuestion.choice(Bytes32.ZERO, prompt, Choices.distinct(given(warnings), warnings));
  }

  private List<String> given(Consumer<String> warnings) {
    if (!wholeChoices.isEmpty()) {
      return wholeChoices;
    }
    List<String> unsplit = spec.findOption("--choices").originalStringValues();
    if (unsplit.size() == 1 && unsplit.getFirst().matches("(?s)\\s*\\[\\s*\".*")) {
      return QuestionFile.jsonChoices(unsplit.getFirst());
    }
    if (unsplit.size() == 1) {
      Choices.checkList(unsplit.getFirst(), "Give --choice once for each choice.");
      JsonLines.require(
          choices.size() > 1,
          "Give 2 to %d choices, separated by commas: --choices yes,no."
              .formatted(ModelQuestion.CHOICES_MAX));
      return choices;
    }
    Choices.checkRepeated(unsplit, warnings);
    return unsplit;
  }

  AnswerRule rule() {
    if (minLead == null) {
      return AnswerRule.secondRouter(0);
    }
    String problem = "--min-lead takes 0 to 10 logits, with at most three decimals.";
    JsonLines.require(LEAD.matcher(minLead).matches(), problem);
    int lead = (int) Math.round(Double.parseDouble(minLead) * AnswerRule.LEAD_PER_LOGIT);
    JsonLines.require(lead <= AnswerRule.LEAD_MAX, problem);
    return AnswerRule.secondRouter(lead);
  }

  static ModelQuestion integer(String prompt, String range, String source) {
    Matcher bounds = RANGE.matcher(range);
    JsonLines.require(bounds.matches(), source + " takes two integers, such as 0..100.");
    return ModelQuestion.integer(
        Bytes32.ZERO, prompt, Long.parseLong(bounds.group(1)), Long.parseLong(bounds.group(2)));
  }

  /** The question under this rule, unless the router would refuse it. */
  static ModelQuestion checked(ModelQuestion question, AnswerRule rule) {
    ModelQuestion ruled = question.under(rule);
    ruled.problem().ifPresent(problem -> JsonLines.require(false, problem));
    return ruled;
  }

  /** The same question to another model or router. */
  static ModelQuestion addressed(ModelQuestion question, Bytes32 model, AnswerRule rule) {
    return new ModelQuestion(
        model,
        question.prompt(),
        question.kind(),
        question.choices(),
        question.min(),
        question.max(),
        rule);
  }
}
