package network.assay.coordinator.client.cli.ask;

import java.util.List;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.contracts.support.PrintableText;
import tools.jackson.databind.json.JsonMapper;

/** Text from a model or from another asker, which must not control the terminal. */
final class Shown {
  private static final int LABEL_WIDTH = 13;

  private Shown() {}

  static String line(Object text) {
    return PrintableText.ofProse(text.toString(), " ", "");
  }

  /** A labelled value. Its further lines are indented, so that none can pass for a label. */
  static String row(String label, String text) {
    String lines =
        text.lines().map(Shown::line).collect(Collectors.joining("\n" + " ".repeat(LABEL_WIDTH)));
    return label + " ".repeat(LABEL_WIDTH - label.length()) + lines;
  }

  static String quoted(List<String> choices) {
    return choices.stream()
        .map(choice -> line(JsonMapper.shared().writeValueAsString(choice)))
        .collect(Collectors.joining(", "));
  }

  /** The row that says which answers a question allows. */
  static String allowed(ModelQuestion question) {
    return switch (question.kind()) {
      case CHOICE -> row("choices", quoted(question.choices()));
      case INTEGER -> row("range", question.min() + ".." + question.max());
      case TEXT -> row("text", "at most " + question.max() + " bytes");
    };
  }

  /** The choice or the integer for which a number on chain stands. */
  static Object value(ModelQuestion question, long number) {
    return question.kind() == ModelQuestion.Kind.CHOICE
        ? question.choices().get(Math.toIntExact(number))
        : Long.valueOf(number);
  }
}
