package network.assay.coordinator.client.inference;

import java.util.List;
import java.util.Optional;
import network.assay.coordinator.client.proxy.Choices;
import tools.jackson.databind.node.ObjectNode;

/**
 * A response that was cancelled at its thinking budget. It is joined with a second response, which
 * is bought without thinking, so that the client sees one.
 */
record CutTrace(Completion first) {
  static final String FIELD = "reasoning_content";

  /** The part of the cancelled response's last events that the client gets. */
  static Optional<ObjectNode> traceOf(ObjectNode chunk) {
    if (chunk.at("/choices/0/delta") instanceof ObjectNode delta && delta.has(FIELD)) {
      delta.retain("role", FIELD);
      return Optional.of(chunk);
    }
    return Optional.empty();
  }

  /** The signed request without thinking, for the tokens that the trace has left. */
  ApiRequest answerRequest(ApiRequest signed, long tokensMax) {
    ObjectNode body = (ObjectNode) PreparedRequest.parse(signed.body());
    body.remove(List.of("reasoning_effort", "max_completion_tokens"));
    long left = tokensMax - Exchange.usage(first.receipt()).outputTokens();
    return signed.withBody(body.put("max_tokens", Math.max(1, left)));
  }

  /** Makes a chunk of the answer continue the trace's stream. */
  ObjectNode joinChunk(ObjectNode chunk) {
    // OpenAI's Python SDK would append a second role to the first.
    if (chunk.at("/choices/0/delta") instanceof ObjectNode delta) {
      delta.remove("role");
    }
    return withFirst(chunk);
  }

  Completion join(Completion answer) {
    ObjectNode whole = withFirst(answer.response());
    first
        .response()
        .at("/choices/0/message")
        .optional(FIELD)
        .ifPresent(trace -> whole.withObject("/choices/0/message").set(FIELD, trace));
    return answer;
  }

  private ObjectNode withFirst(ObjectNode envelope) {
    if (envelope.path("usage") instanceof ObjectNode usage) {
      Choices.addUsage(usage, first.response().path("usage"));
    }
    return envelope
        .set("id", first.response().path("id"))
        .set("created", first.response().path("created"));
  }
}
