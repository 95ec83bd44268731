package network.assay.coordinator.app.builtin;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.swagger.v3.oas.annotations.media.Schema;
import java.math.BigDecimal;
import java.util.List;
import java.util.OptionalInt;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.coordinator.app.json.ApiJson;
import network.assay.coordinator.app.pay.PaidRequests;
import network.assay.coordinator.app.problem.RefusedException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A chat response in the shape that OpenAI's clients read. */
public record ChatCompletion(
    String id,
    @Schema(allowableValues = "chat.completion") String object,
    @Schema(description = "Unix seconds") long created,
    String model,
    List<Choice> choices,
    ChatUsage usage,
    PaidRequests.Proof assay) {

  public record Choice(
      int index,
      Reply message,
      @Schema(allowableValues = {"stop", "length"}) @JsonProperty("finish_reason")
          String finishReason) {}

  public record Reply(@Schema(allowableValues = "assistant") String role, String content) {}

  public record ChatUsage(
      @JsonProperty("prompt_tokens") long prompt,
      @JsonProperty("completion_tokens") long completion,
      @JsonProperty("total_tokens") long total,
      @Schema(description = "Dollars") BigDecimal cost) {}

  public static ChatCompletion of(
      String model, long createdS, byte[] plaintext, PaidRequests.Proof proof) {
    ChatAnswer answer = read(plaintext);
    long tokens = answer.tokens().size();
    return new ChatCompletion(
        "chatcmpl-"
            + (proof.job() == null ? proof.session() + "-" + proof.cumulative() : proof.job()),
        "chat.completion",
        createdS,
        model,
        List.of(
            new Choice(
                0, new Reply("assistant", answer.text()), answer.stopped() ? "stop" : "length")),
        new ChatUsage(
            answer.promptTokens(),
            tokens,
            answer.promptTokens() + tokens,
            Units.inDollars(proof.cost())),
        proof);
  }

  /** Ends the text before the first stop sequence. The receipt covers the whole answer. */
  public ChatCompletion endedAt(List<String> stops) {
    String text = choices.getFirst().message().content();
    OptionalInt end = stops.stream().mapToInt(text::indexOf).filter(at -> at >= 0).min();
    if (end.isEmpty()) {
      return this;
    }
    Choice cut = new Choice(0, new Reply("assistant", text.substring(0, end.getAsInt())), "stop");
    return new ChatCompletion(id, object, created, model, List.of(cut), usage, assay);
  }

  /** A device's output is untrusted, and a malformed one is not the client's fault. */
  private static ChatAnswer read(byte[] plaintext) {
    try {
      return ChatAnswer.parse(plaintext);
    } catch (ProtocolException e) {
      throw RefusedException.unavailable(
          "WRONG_RESULT", "The device sent no answer: " + e.getMessage());
    }
  }

  /**
   * The response as server-sent events. The text is one event, since the device signs it whole. The
   * last has the usage. A client that did not ask for it expects a choice there too.
   */
  public String events(boolean usageRequested) {
    ObjectNode whole = ApiJson.MAPPER.valueToTree(this);
    JsonNode counts = whole.remove("usage");
    JsonNode choice = whole.remove("choices").path(0);
    whole.put("object", "chat.completion.chunk");
    StringBuilder out = new StringBuilder();
    event(out, whole, choice.path("message"), null);
    event(out, whole, whole.objectNode(), choices.getFirst().finishReason());
    whole.set("usage", counts);
    if (usageRequested) {
      whole.putArray("choices");
      out.append("data: ").append(whole).append("\n\n");
    } else {
      event(out, whole, whole.objectNode(), null);
    }
    return out.append("data: [DONE]\n\n").toString();
  }

  private static void event(
      StringBuilder out, ObjectNode whole, JsonNode delta, @Nullable String finish) {
    ObjectNode chunk = whole.deepCopy();
    ObjectNode choice = chunk.putArray("choices").addObject();
    choice.put("index", 0).set("delta", delta);
    choice.put("finish_reason", finish);
    out.append("data: ").append(chunk).append("\n\n");
  }
}
