package network.assay.oracle.inference.chat.request;

import java.util.List;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;

/**
 * The ways to give a prompt that rules version 3 added.
 *
 * @param tokens a prompt without the chat template, as the model's token ids; empty for none
 * @param continues whether the answer continues the final message, which is the assistant's
 */
public record PromptForm(List<Integer> tokens, boolean continues) {
  static final int RULES_VERSION = 3;
  static final String CONTINUE = "continue_final_message";
  static final PromptForm USUAL = new PromptForm(List.of(), false);

  private static final int TOKENS_MAX = 1 << 20;

  static PromptForm parse(Fields request) {
    Fields prompt = request.get("prompt");
    boolean continues = request.get(CONTINUE).flag(false);
    if (continues && !canContinue(request.node())) {
      throw request
          .get(CONTINUE)
          .refuse("needs a final text of the assistant, and no schema or forced tool call");
    }
    if (!prompt.node().isArray() || !request.get("messages").isAbsent()) {
      return new PromptForm(List.of(), continues);
    }
    if (prompt.node().isEmpty()) {
      throw prompt.refuse("must hold at least one token id");
    }
    return new PromptForm(
        prompt.items(TOKENS_MAX).stream()
            .map(id -> (int) id.integer(0, Integer.MAX_VALUE))
            .toList(),
        false);
  }

  /** A grammar starts at the answer's first token, so it cannot follow a given beginning. */
  static boolean canContinue(JsonNode request) {
    JsonNode messages = request.path("messages");
    JsonNode last = messages.path(messages.size() - 1);
    JsonNode choice = request.path("tool_choice");
    return last.path("role").asString("").equals("assistant")
        && last.hasNonNull("content")
        && last.path("tool_calls").isEmpty()
        && request.at("/response_format/type").asString("text").equals("text")
        && !choice.isObject()
        && !choice.asString("").equals("required");
  }

  /** Refuses a token id that the model does not have. */
  public int[] tokensWithin(int vocabularySize) {
    if (tokens.stream().anyMatch(id -> id >= vocabularySize)) {
      throw RequestRefused.invalid(
          "prompt",
          "\"prompt\" has a token id beyond this model's "
              + vocabularySize
              + ". Use the model's own tokenizer, or send text.");
    }
    return tokens.stream().mapToInt(Integer::intValue).toArray();
  }
}
