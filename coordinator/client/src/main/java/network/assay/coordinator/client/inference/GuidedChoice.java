package network.assay.coordinator.client.inference;

import java.util.List;
import java.util.Optional;
import network.assay.oracle.inference.chat.request.internal.LimitFields;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.node.ObjectNode;

/**
 * Serves vLLM's choice among fixed answers. Providers and oracles know only JSON schemas, so the
 * model writes a JSON string, and the client gets it without the quotes.
 */
final class GuidedChoice {
  private static final String FIELD = "guided_choice";
  private static final int CHOICES_MAX = 1_000;

  private boolean inString;

  private GuidedChoice() {}

  /** Replaces a request's choice with a schema. Empty if it has none. */
  static Optional<GuidedChoice> translate(ObjectNode request) {
    Fields fields = new Fields(request, "");
    boolean isNested = fields.get(FIELD).isAbsent();
    Fields choices =
        isNested ? fields.get(LimitFields.STRUCTURED).get("choice") : fields.get(FIELD);
    if (choices.isAbsent()) {
      return Optional.empty();
    }
    List<Fields> items = choices.items(CHOICES_MAX);
    if (items.isEmpty() || items.stream().anyMatch(each -> needsEscapes(each.text()))) {
      throw choices.refuse(
          "must list texts without double quotes, backslashes or control characters");
    }
    if (!request.path("tools").isEmpty() || fields.get("logprobs").flag(false)) {
      throw choices.refuse("cannot be combined with \"tools\" or \"logprobs\"");
    }
    LimitFields.requireSchema(
        request, choices, request.objectNode().put("type", "string").set("enum", choices.node()));
    if (isNested) {
      request.withObjectProperty(LimitFields.STRUCTURED).remove("choice");
    }
    request.remove(FIELD);
    return Optional.of(new GuidedChoice());
  }

  /** Call with the chunks of a stream in order. */
  void unquoteChunk(ObjectNode chunk) {
    unquote(chunk, "/choices/0/delta");
  }

  void unquoteWhole(ObjectNode response) {
    inString = false;
    unquote(response, "/choices/0/message");
  }

  private void unquote(ObjectNode envelope, String pointer) {
    if (envelope.at(pointer) instanceof ObjectNode message && message.path("content").isString()) {
      String json = message.path("content").asString();
      StringBuilder text = new StringBuilder();
      for (int at = 0; at < json.length(); at++) {
        if (json.charAt(at) == '"') {
          inString = !inString;
        } else if (inString) {
          text.append(json.charAt(at));
        }
      }
      message.put("content", text.toString());
    }
  }

  private static boolean needsEscapes(String text) {
    return text.chars()
        .anyMatch(each -> each == '"' || each == '\\' || Character.isISOControl(each));
  }
}
