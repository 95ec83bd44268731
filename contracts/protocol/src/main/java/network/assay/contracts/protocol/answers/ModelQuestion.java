package network.assay.contracts.protocol.answers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;

/**
 * A question to a model, with the type of its answer.
 *
 * @param choices empty unless the kind is {@link Kind#CHOICE}
 * @param min the least integer
 * @param max the greatest integer, or the most bytes of a text
 */
public record ModelQuestion(
    Bytes32 model,
    String prompt,
    Kind kind,
    List<String> choices,
    long min,
    long max,
    AnswerRule rule) {
  public static final int PROMPT_BYTES_MAX = 4_096;
  public static final int CHOICES_MAX = 16;
  public static final int CHOICE_BYTES_MAX = 64;
  public static final long INTEGER_MAX = 999_999_999_999_999L;
  public static final int TEXT_BYTES_MAX = 256;

  /** The type of an answer. */
  public enum Kind {
    CHOICE(0),
    INTEGER(1),
    TEXT(2);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    /** Its value in the contract's {@code AnswerKind}. */
    public int code() {
      return code;
    }

    public static Kind of(int code) {
      return Stream.of(values())
          .filter(each -> each.code == code)
          .findFirst()
          .orElseThrow(() -> new ProtocolException("OUT_OF_RANGE", "a kind of answer", code));
    }
  }

  public ModelQuestion {
    choices = List.copyOf(choices);
  }

  /** A question to the first router. */
  public ModelQuestion(
      Bytes32 model, String prompt, Kind kind, List<String> choices, long min, long max) {
    this(model, prompt, kind, choices, min, max, AnswerRule.FIRST_ROUTER);
  }

  public ModelQuestion under(AnswerRule other) {
    return new ModelQuestion(model, prompt, kind, choices, min, max, other);
  }

  public static ModelQuestion choice(Bytes32 model, String prompt, List<String> choices) {
    return new ModelQuestion(model, prompt, Kind.CHOICE, choices, 0, 0);
  }

  public static ModelQuestion integer(Bytes32 model, String prompt, long min, long max) {
    return new ModelQuestion(model, prompt, Kind.INTEGER, List.of(), min, max);
  }

  public static ModelQuestion text(Bytes32 model, String prompt, int bytesMax) {
    return new ModelQuestion(model, prompt, Kind.TEXT, List.of(), 0, bytesMax);
  }

  /** Why the contract would refuse this question. */
  public Optional<String> problem() {
    if (!hasBytes(prompt, PROMPT_BYTES_MAX)) {
      return Optional.of(
          "A question has 1 to %d bytes, but this one has %d."
              .formatted(PROMPT_BYTES_MAX, prompt.getBytes(UTF_8).length));
    }
    return problemOfKind().or(this::problemOfRule);
  }

  private Optional<String> problemOfRule() {
    if (rule.isSecondRouter() && Set.copyOf(choices).size() < choices.size()) {
      return Optional.of("Two choices are equal.");
    }
    if (rule.isSecondRouter() && String.join("", choices).chars().anyMatch(each -> each < ' ')) {
      return Optional.of(
          "A choice cannot contain a line break, a tab or another control character.");
    }
    if (kind == Kind.TEXT) {
      return unless(rule.minLead() == 0, "A text has no minimum lead.");
    }
    return unless(
        rule.minLead() >= 0 && rule.minLead() <= AnswerRule.LEAD_MAX,
        "A minimum lead is 0 to %d logits."
            .formatted(AnswerRule.LEAD_MAX / AnswerRule.LEAD_PER_LOGIT));
  }

  private Optional<String> problemOfKind() {
    return switch (kind) {
      case CHOICE ->
          unless(
              choices.size() > 1
                  && choices.size() <= CHOICES_MAX
                  && choices.stream().allMatch(each -> hasBytes(each, CHOICE_BYTES_MAX)),
              "Give 2 to %d choices, each of 1 to %d bytes."
                  .formatted(CHOICES_MAX, CHOICE_BYTES_MAX));
      case INTEGER ->
          unless(
              min >= -INTEGER_MAX && min < max && max <= INTEGER_MAX,
              "The least integer must be below the greatest, and both have at most 15 digits.");
      case TEXT ->
          unless(max > 0 && max <= TEXT_BYTES_MAX, "A text has 1 to " + TEXT_BYTES_MAX + " bytes.");
    };
  }

  private static Optional<String> unless(boolean holds, String problem) {
    return holds ? Optional.empty() : Optional.of(problem);
  }

  private static boolean hasBytes(String text, int most) {
    return !text.isEmpty() && text.getBytes(UTF_8).length <= most;
  }
}
