package network.assay.coordinator.client.proxy.messages;

import java.util.List;
import network.assay.coordinator.client.proxy.ApiCall;
import network.assay.coordinator.client.proxy.Blocks;
import network.assay.coordinator.client.proxy.Blocks.Block;
import network.assay.oracle.inference.routing.RequestShape;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes an answer as Anthropic's message, or as its events. */
final class MessageWriter implements Blocks.Writer {
  private static final JsonMapper JSON = JsonMapper.shared();

  private final ApiCall call;
  private final ObjectNode chat;
  private final ObjectNode message = JSON.createObjectNode();
  private final ArrayNode content = message.putArray("content");

  MessageWriter(ApiCall call, ObjectNode chat) {
    this.chat = chat;
    this.call = call;
  }

  @Override
  public void answeredBy(String model, String provider) {
    message.put("model", model).put("provider", provider);
  }

  @Override
  public void start(String id) {
    message
        .put("id", "msg_" + id)
        .put("type", "message")
        .put("role", "assistant")
        .setAll(ending(null, null))
        .set(
            "usage",
            usage(JSON.missingNode()).put("input_tokens", call.streams() ? estimateInput() : 0));
    send(typed("message_start").set("message", message));
  }

  /** The device reports its counts only at the end, and a count would upload the prompt again. */
  private long estimateInput() {
    return RequestShape.of(chat, JSON.writeValueAsBytes(chat).length).inputTokens();
  }

  @Override
  public void open(Block block) {
    send(
        typed("content_block_start")
            .put("index", block.index())
            .set("content_block", describe(block)));
  }

  @Override
  public void append(Block block, String text) {
    delta(
        block,
        switch (block.kind()) {
          case REASONING -> typed("thinking_delta").put("thinking", text);
          case TEXT -> typed("text_delta").put("text", text);
          case FUNCTION, CUSTOM -> typed("input_json_delta").put("partial_json", text);
        });
  }

  @Override
  public void close(Block block, boolean complete) {
    if (block.kind() == Blocks.Kind.REASONING) {
      delta(block, typed("signature_delta").set("signature", message.path("id")));
    }
    send(typed("content_block_stop").put("index", block.index()));
    if (!call.streams()) {
      content.add(describe(block));
    }
  }

  void finish(JsonNode completion) {
    JsonNode choice = completion.at("/choices/0");
    String stop = choice.has("stop_reason") ? choice.path("stop_reason").asString() : null;
    ObjectNode ending =
        switch (choice.path("finish_reason").asString()) {
          case "length" -> ending("max_tokens", null);
          case "tool_calls" -> ending("tool_use", null);
          default -> ending(stop == null ? "end_turn" : "stop_sequence", stop);
        };
    ObjectNode usage = usage(completion.path("usage"));
    send(typed("message_delta").set("delta", ending).set("usage", usage));
    send(typed("message_stop"));
    if (!call.streams()) {
      call.json(message.setAll(ending).set("usage", usage));
    }
  }

  /** Clients resend a trace without a signature as text, so the message's id stands in for one. */
  private ObjectNode describe(Block block) {
    String text = block.content().toString();
    return switch (block.kind()) {
      case REASONING ->
          typed("thinking")
              .put("thinking", text)
              .put("signature", text.isEmpty() ? "" : message.path("id").asString());
      case TEXT -> typed("text").put("text", text).putNull("citations");
      case FUNCTION, CUSTOM ->
          typed("tool_use")
              .put("id", block.id())
              .put("name", block.name())
              .set("caller", typed("direct"))
              .set("input", JSON.readTree(text.isEmpty() ? "{}" : text));
    };
  }

  private static ObjectNode ending(@Nullable String reason, @Nullable String sequence) {
    return JSON.createObjectNode()
        .put("stop_reason", reason)
        .put("stop_sequence", sequence)
        .putNull("stop_details")
        .putNull("container");
  }

  /** Anthropic's input tokens exclude the cached ones. */
  private static ObjectNode usage(JsonNode counts) {
    long cached = counts.at("/prompt_tokens_details/cached_tokens").asLong(0);
    ObjectNode usage =
        JSON.createObjectNode()
            .put("input_tokens", counts.path("prompt_tokens").asLong(0) - cached)
            .put("output_tokens", counts.path("completion_tokens").asLong(0))
            .put("cache_read_input_tokens", cached)
            .put("cache_creation_input_tokens", 0);
    List.of(
            "cache_creation",
            "inference_geo",
            "output_tokens_details",
            "server_tool_use",
            "service_tier")
        .forEach(usage::putNull);
    counts.optional("cost").ifPresent(cost -> usage.set("cost", cost));
    return usage;
  }

  private void delta(Block block, ObjectNode delta) {
    send(typed("content_block_delta").put("index", block.index()).set("delta", delta));
  }

  private void send(ObjectNode event) {
    if (call.streams()) {
      call.event(event.path("type").asString(), event.toString());
    }
  }

  private static ObjectNode typed(String type) {
    return JSON.createObjectNode().put("type", type);
  }
}
