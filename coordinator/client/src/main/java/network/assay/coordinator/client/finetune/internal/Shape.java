package network.assay.coordinator.client.finetune.internal;

import static network.assay.coordinator.client.text.JsonLines.require;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The usual ways in which a row holds an example, in the order in which they are tried. */
enum Shape {
  MESSAGES("chat messages", "messages", ""),
  SHAREGPT("ShareGPT", "conversations", ""),
  CONVERSATION("chat messages", "conversation", ""),
  ALPACA("Alpaca", "instruction", "output"),
  DOLLY("instruction and response", "instruction", "response"),
  COMPLETION("prompt and completion", "prompt", "completion"),
  RESPONSE("prompt and response", "prompt", "response"),
  QUESTION("question and answer", "question", "answer"),
  INPUT("input and output", "input", "output"),
  TEXT("plain text", "text", "");

  private static final List<String> CONTEXT = List.of("input", "context");
  private static final List<String> SYSTEM = List.of("system", "system_prompt");
  final String label;
  private final String first;
  private final String second;

  Shape(String label, String first, String second) {
    this.label = label;
    this.first = first;
    this.second = second;
  }

  /** Throws {@link IllegalArgumentException} with what the row lacks. */
  static Shape of(ObjectNode row) {
    require(
        !row.has("chosen") && !row.has("rejected"),
        "These are preference pairs, for DPO, and only supervised fine-tuning is supported. To learn the chosen answers, rename \"chosen\" to \"completion\" and remove \"rejected\".");
    return Arrays.stream(values())
        .filter(shape -> row.has(shape.first) && (shape.second.isEmpty() || row.has(shape.second)))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "It has the fields %.200s. It needs \"messages\", \"conversations\", \"instruction\" and \"output\", \"prompt\" and \"completion\", or \"text\"."
                    .formatted(row.propertyNames())));
  }

  /** Whether a line consists only of a shape's column names, such as {@code prompt,completion}. */
  static boolean isHeader(String line) {
    List<String> names =
        List.of(line.toLowerCase(Locale.ROOT).replace("\"", "").split("[,;\\t]", -1));
    return Arrays.stream(values())
        .anyMatch(shape -> names.contains(shape.first) && names.contains(shape.second));
  }

  /**
   * Returns the example in the program's form, and removes the fields that it used from the row.
   */
  ObjectNode take(ObjectNode row) {
    if (this == TEXT) {
      JsonNode text = row.remove(first);
      require(
          text.isString() && !text.stringValue().isBlank(),
          "\"text\" must be a text that is not empty.");
      return row.objectNode().set(first, text);
    }
    Conversation conversation = new Conversation();
    takeText(row, SYSTEM).ifPresent(system -> conversation.add("system", system));
    if (second.isEmpty()) {
      conversation.addAll(Conversation.list(row.remove(first), first));
    } else {
      takePair(row, conversation);
    }
    return conversation.toExample(Conversation.list(row.remove("tools"), "tools"));
  }

  private void takePair(ObjectNode row, Conversation conversation) {
    for (JsonNode earlier : Conversation.list(row.remove("history"), "history")) {
      conversation.add("user", earlier.path(0));
      conversation.add("assistant", earlier.path(1));
    }
    JsonNode question = row.remove(first);
    Optional<JsonNode> context = question.isString() ? takeText(row, CONTEXT) : Optional.empty();
    conversation.add(
        "user",
        context
            .<JsonNode>map(
                more -> row.stringNode(question.stringValue() + "\n\n" + more.stringValue()))
            .orElse(question));
    JsonNode answer = row.remove(second);
    Optional<JsonNode> reasoning =
        answer.isString() ? takeText(row, Conversation.REASONING) : Optional.empty();
    if (reasoning.isPresent()) {
      conversation.addAll(
          List.of(
              row.objectNode()
                  .put("role", "assistant")
                  .set("content", answer)
                  .set("reasoning", reasoning.get())));
    } else {
      conversation.add("assistant", answer);
    }
  }

  /** Removes these fields if they are texts, up to the first that is not empty. */
  private static Optional<JsonNode> takeText(ObjectNode row, List<String> names) {
    for (String name : names) {
      JsonNode value = row.path(name);
      if (value.isString() && !row.remove(name).stringValue().isBlank()) {
        return Optional.of(value);
      }
    }
    return Optional.empty();
  }
}
