package network.assay.oracle.inference.chat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.oracle.inference.chat.request.ChatRequest;
import network.assay.oracle.inference.chat.request.CheckpointRequest;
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
  private final Supplier<AnswerParts> parsers;
  private final AnswerParts parser;
  private int callsStarted;
  private boolean roleSent;

  public ChatFormat(ChatRequest request, Header header) {
    this(request, header, () -> new AnswerParser(request));
  }

  /** For a checkpoint, whose output holds the parsed message. */
  public ChatFormat(CheckpointRequest request, Header header) {
    this(request.chat(), header, () -> new CheckpointParts(request));
  }

  private ChatFormat(ChatRequest request, Header header, Supplier<AnswerParts> parsers) {
    this.request = request;
    this.header = header;
    this.parsers = parsers;
    this.parser = parsers.get();
  }

  @Override
  public boolean streams() {
    return request.stream();
  }

  @Override
  public Optional<ObjectNode> delta(String text) {
    parser.receive(text);
    return nextChunk(false);
  }

  @Override
  public List<ObjectNode> finish(byte[] output, Usage usage) {
    ChatOutput answer = ChatOutput.decode(output);
    parser.finish(answer);
    List<ObjectNode> events = new ArrayList<>();
    nextChunk(!roleSent).ifPresent(events::add);
    events.add(envelope("chat.completion.chunk"));
    lastChoice(events.getLast(), answer, parser).putObject("delta");
    events.add(usageChunk().set("usage", usage(usage, answer)));
    return events;
  }

  /**
   * OpenAI's Java SDK reads only the usage of a chunk that has one, so the finish reason needs its
   * own. A client that did not ask for the usage expects a choice in every chunk.
   */
  private ObjectNode usageChunk() {
    ObjectNode chunk = chunk(NODES.objectNode());
    return request.includeUsage() ? chunk.set("choices", NODES.arrayNode()) : chunk;
  }

  @Override
  public boolean isCancelled(byte[] output) {
    return ChatOutput.decode(output).finish() == ChatOutput.Finish.CANCELLED;
  }

  /** A call that was cut off is left out, so that no client runs it. */
  @Override
  public ObjectNode whole(byte[] output, Usage usage) {
    ChatOutput answer = ChatOutput.decode(output);
    AnswerParts parts = parsers.get();
    parts.finish(answer);
    ObjectNode message =
        assistant().put("content", parts.completeCalls() > 0 ? null : "").setAll(texts(parts));
    for (int index = 0; index < parts.completeCalls(); index++) {
      putCall(
          message.withArrayProperty("tool_calls").addObject(), parts.calls.get(index), index, true);
    }
    ObjectNode response = envelope("chat.completion");
    lastChoice(response, answer, parts).set("message", message.putNull("refusal"));
    return response.set("usage", usage(usage, answer));
  }

  private Optional<ObjectNode> nextChunk(boolean evenIfEmpty) {
    ObjectNode delta = texts(parser);
    for (int index = Math.max(0, callsStarted - 1); index < parser.calls.size(); index++) {
      ObjectNode call = NODES.objectNode().put("index", index);
      if (putCall(call, parser.calls.get(index), index, index >= callsStarted)) {
        delta.withArrayProperty("tool_calls").add(call);
      }
    }
    callsStarted = parser.calls.size();
    if (delta.isEmpty() && !evenIfEmpty) {
      return Optional.empty();
    }
    ObjectNode chunk =
        chunk(
            roleSent
                ? delta
                : assistant().put("content", callsStarted > 0 ? null : "").setAll(delta));
    roleSent = true;
    return Optional.of(chunk);
  }

  private static ObjectNode texts(AnswerParts parts) {
    ObjectNode fields =
        NODES
            .objectNode()
            .put("reasoning_content", parts.trace.take())
            .put("content", parts.text.take());
    return fields.removeIf(text -> text.asString().isEmpty());
  }

  /** Writes what is new of a call, and returns whether there was anything. */
  private boolean putCall(ObjectNode target, AnswerParts.Call call, int index, boolean starts) {
    String type = call.isCustom() ? "custom" : "function";
    if (starts) {
      String id = header.id().substring(Math.max(0, header.id().length() - CALL_ID_CHARS));
      target
          .put("id", "call_" + id + index)
          .put("type", type)
          .putObject(type)
          .put("name", call.name());
    }
    String piece = call.arguments().take();
    target.withObjectProperty(type).put(call.isCustom() ? "input" : "arguments", piece);
    return starts || !piece.isEmpty();
  }

  private ObjectNode chunk(ObjectNode delta) {
    ObjectNode chunk = envelope("chat.completion.chunk");
    choice(chunk, null).set("delta", delta);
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

  private ObjectNode lastChoice(ObjectNode envelope, ChatOutput answer, AnswerParts parts) {
    boolean cut = answer.finish() != ChatOutput.Finish.STOP || parts.endsInsideCall();
    ObjectNode choice =
        choice(envelope, cut ? "length" : parts.calls.isEmpty() ? "stop" : "tool_calls");
    if (request.options().logprobs().isPresent()) {
      ArrayNode content = choice.putObject("logprobs").putNull("refusal").putArray("content");
      for (List<ChatOutput.Logprob> row : answer.logprobs()) {
        ObjectNode token = logprob(row.getFirst());
        row.stream().skip(1).map(ChatFormat::logprob).forEach(token.putArray("top_logprobs")::add);
        content.add(token);
      }
    }
    return answer.stop().isEmpty() ? choice : choice.put("stop_reason", answer.stop());
  }

  private static ObjectNode logprob(ChatOutput.Logprob token) {
    ObjectNode entry =
        NODES
            .objectNode()
            .put("token", new String(token.bytes(), UTF_8))
            .put("logprob", token.steps() / ChatOutput.Logprob.SCALE);
    ArrayNode bytes = entry.putArray("bytes");
    for (byte each : token.bytes()) {
      bytes.add(Byte.toUnsignedInt(each));
    }
    return entry;
  }

  private static ObjectNode usage(Usage usage, ChatOutput answer) {
    return NODES
        .objectNode()
        .put("prompt_tokens", usage.inputTokens())
        .put("completion_tokens", usage.outputTokens())
        .put("total_tokens", usage.inputTokens() + usage.outputTokens())
        .set(
            "prompt_tokens_details", NODES.objectNode().put("cached_tokens", answer.cachedTokens()))
        .set(
            "completion_tokens_details",
            NODES.objectNode().put("reasoning_tokens", answer.traceTokens()));
  }
}
