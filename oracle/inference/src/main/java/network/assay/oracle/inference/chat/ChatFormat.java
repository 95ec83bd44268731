package network.assay.oracle.inference.chat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.oracle.inference.chat.request.ChatRequest;
import network.assay.oracle.inference.chat.request.ToolCall;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Usage;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Builds OpenAI's {@code chat.completion} and its chunks. */
public final class ChatFormat implements ResponseFormat {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final int CALL_ID_CHARS = 24;

  private final ChatRequest request;
  private final Header header;
  private final StringBuilder received = new StringBuilder();
  private int charsSent;

  public ChatFormat(ChatRequest request, Header header) {
    this.request = request;
    this.header = header;
  }

  @Override
  public boolean streams() {
    return request.stream();
  }

  /** Tool calls are held back and sent whole at the end. */
  @Override
  public Optional<ObjectNode> delta(String text) {
    received.append(text);
    String start = received.substring(0, Math.min(received.length(), ToolCall.OPEN.length()));
    boolean mayBeCall = request.rules().mayCallTools() && ToolCall.OPEN.startsWith(start);
    if (mayBeCall || text.isEmpty()) {
      return Optional.empty();
    }
    ObjectNode chunk = chunk(content(received.substring(charsSent)), null);
    charsSent = received.length();
    return Optional.of(chunk);
  }

  @Override
  public List<ObjectNode> finish(byte[] output, Usage usage) {
    ChatOutput answer = ChatOutput.decode(output);
    if (!answer.text().startsWith(received.toString())) {
      throw new ModelException("The provider streamed a text that differs from its signed output.");
    }
    List<ToolCall> calls = calls(answer);
    List<ObjectNode> events = new ArrayList<>();
    if (!calls.isEmpty()) {
      events.add(chunk(callMessage(calls, true), null));
    } else if (charsSent == 0 || charsSent < answer.text().length()) {
      events.add(chunk(content(answer.text().substring(charsSent)), null));
    }
    events.add(chunk(NODES.objectNode(), finishReason(answer, calls)));
    if (request.includeUsage()) {
      ObjectNode last = envelope("chat.completion.chunk");
      last.putArray("choices");
      events.add(last);
    }
    events.getLast().set("usage", usage(usage));
    return events;
  }

  @Override
  public ObjectNode whole(byte[] output, Usage usage) {
    ChatOutput answer = ChatOutput.decode(output);
    List<ToolCall> calls = calls(answer);
    ObjectNode message =
        calls.isEmpty() ? assistant().put("content", answer.text()) : callMessage(calls, false);
    ObjectNode response = envelope("chat.completion");
    choice(response, finishReason(answer, calls)).set("message", message.putNull("refusal"));
    return response.set("usage", usage(usage));
  }

  private List<ToolCall> calls(ChatOutput answer) {
    boolean isCall = request.rules().mayCallTools() && answer.text().startsWith(ToolCall.OPEN);
    return isCall ? ToolCall.parseAll(answer.text()) : List.of();
  }

  private ObjectNode content(String text) {
    return (charsSent == 0 ? assistant() : NODES.objectNode()).put("content", text);
  }

  private ObjectNode callMessage(List<ToolCall> calls, boolean indexed) {
    ObjectNode message = assistant().putNull("content");
    ArrayNode array = message.putArray("tool_calls");
    String id = header.id().substring(Math.max(0, header.id().length() - CALL_ID_CHARS));
    for (int index = 0; index < calls.size(); index++) {
      ObjectNode call = indexed ? array.addObject().put("index", index) : array.addObject();
      call.put("id", "call_" + id + index)
          .put("type", "function")
          .putObject("function")
          .put("name", calls.get(index).name())
          .put("arguments", calls.get(index).arguments());
    }
    return message;
  }

  private ObjectNode chunk(ObjectNode delta, @Nullable String finishReason) {
    ObjectNode chunk = envelope("chat.completion.chunk");
    choice(chunk, finishReason).set("delta", delta);
    return chunk;
  }

  private ObjectNode envelope(String type) {
    return NODES
        .objectNode()
        .put("id", "chatcmpl-" + header.id())
        .put("object", type)
        .put("created", header.createdS())
        .put("model", header.model());
  }

  private static ObjectNode assistant() {
    return NODES.objectNode().put("role", "assistant");
  }

  private static ObjectNode choice(ObjectNode envelope, @Nullable String finishReason) {
    return envelope
        .putArray("choices")
        .addObject()
        .put("index", 0)
        .putNull("logprobs")
        .put("finish_reason", finishReason);
  }

  private static String finishReason(ChatOutput answer, List<ToolCall> calls) {
    if (answer.finish() != ChatOutput.Finish.STOP) {
      return "length";
    }
    return calls.isEmpty() ? "stop" : "tool_calls";
  }

  private static ObjectNode usage(Usage usage) {
    return NODES
        .objectNode()
        .put("prompt_tokens", usage.inputTokens())
        .put("completion_tokens", usage.outputTokens())
        .put("total_tokens", usage.inputTokens() + usage.outputTokens());
  }
}
