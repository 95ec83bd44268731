package network.assay.coordinator.app.web.explorer;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.answers.ModelAnswer.Status;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.coordinator.app.explorer.QuestionLine;
import network.assay.coordinator.app.figures.Span;
import org.jspecify.annotations.Nullable;

/**
 * A question in words. Pages take its texts from here, with invisible characters spelled out.
 *
 * @param nowS the newest block's time
 */
public record QuestionView(QuestionLine line, long nowS) {
  private static final int EXCERPT_CHARS = 60;

  /** The model reads these, but a browser would hide them or let them reorder the text. */
  private static final Pattern INVISIBLE =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}&&[^\\n\\t]]");

  static List<QuestionView> of(List<QuestionLine> lines, Span recent) {
    return lines.stream().map(line -> of(line, recent)).toList();
  }

  static QuestionView of(QuestionLine line, Span recent) {
    return new QuestionView(line, recent.toS() - 1);
  }

  private static String visible(String text) {
    return INVISIBLE
        .matcher(text)
        .replaceAll(found -> "<U+%04X>".formatted(found.group().codePointAt(0)));
  }

  public String prompt() {
    return visible(line.question().prompt());
  }

  public String excerpt() {
    String text = prompt();
    return text.codePointCount(0, text.length()) <= EXCERPT_CHARS
        ? text
        : text.substring(0, text.offsetByCodePoints(0, EXCERPT_CHARS)) + "…";
  }

  public List<String> choices() {
    return line.question().choices().stream().map(QuestionView::visible).toList();
  }

  public String answerType() {
    ModelQuestion question = line.question();
    return switch (question.kind()) {
      case CHOICE -> "One of " + question.choices().size() + " choices";
      case INTEGER -> "An integer from " + question.min() + " to " + question.max();
      case TEXT -> "A text of at most " + question.max() + " bytes";
    };
  }

  public String minLead() {
    int lead = line.question().rule().minLead();
    return lead == 0
        ? "None"
        : BigDecimal.valueOf(lead, 3).stripTrailingZeros().toPlainString() + " logits";
  }

  public String routerName() {
    return isSecondRouter() ? AnswerCalls.SECOND_CONTRACT : AnswerCalls.CONTRACT;
  }

  public String status() {
    return isExpired() ? "expired" : line.answer().status().name().toLowerCase(Locale.ROOT);
  }

  public String meaning() {
    return switch (line.answer().status()) {
      case NONE, OPEN ->
          isExpired()
              ? "No answer came by the deadline. Anyone can send the refund."
              : "The oracles have not delivered an answer yet.";
      case DECIDED -> "The oracles agree that this is the model's answer. It may still be wrong.";
      case UNDECIDED -> "The model did not clearly prefer one answer, so there is none.";
      case STEERABLE -> "The answer is a text. Its provider could choose among near ties.";
      case CUT ->
          "The answer is a text that the question's limit cut off. Its provider could choose among near ties.";
      case REFUNDED -> "No answer came by the deadline, and the asker got the whole fee back.";
    };
  }

  /** Null if the question has no answer with a value. */
  public @Nullable String answer() {
    long number = line.answer().number();
    return switch (line.answer().status()) {
      case DECIDED ->
          choices().isEmpty() ? Long.toString(number) : choices().get(Math.toIntExact(number));
      case STEERABLE, CUT -> visible(line.answer().text());
      case NONE, OPEN, UNDECIDED, REFUNDED -> null;
    };
  }

  public boolean isAnswered() {
    return line.ended() != null && line.answer().status() != Status.REFUNDED;
  }

  public boolean hasProvider() {
    return !line.answer().provider().equals(Address.ZERO);
  }

  public boolean hasReceiver() {
    return !line.receiver().equals(Address.ZERO);
  }

  public String callback() {
    if (!hasReceiver()) {
      return "None";
    }
    if (line.ended() == null) {
      return "Not called yet";
    }
    if (line.repeated() != null) {
      return "Failed, then repeated with success";
    }
    if (line.callbackFailed()) {
      return isSecondRouter()
          ? "Failed; anyone can repeat it"
          : "Failed; this router cannot repeat it";
    }
    return isAnswered() || isSecondRouter() ? "Succeeded" : "Not called for a refund";
  }

  private boolean isExpired() {
    return line.ended() == null && nowS > line.deadlineS();
  }

  private boolean isSecondRouter() {
    return line.question().rule().isSecondRouter();
  }
}
