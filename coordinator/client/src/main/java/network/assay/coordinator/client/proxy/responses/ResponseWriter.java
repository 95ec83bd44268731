package network.assay.coordinator.client.proxy.responses;

import java.time.Instant;
import java.util.UUID;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.client.proxy.Api;
import network.assay.coordinator.client.proxy.ApiCall;
import network.assay.coordinator.client.proxy.Blocks;
import network.assay.coordinator.client.proxy.Blocks.Block;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes an answer as a response object, or as its events. */
final class ResponseWriter implements Blocks.Writer {
  private static final JsonMapper JSON = JsonMapper.shared();

  /** The settings that a response repeats, with their defaults. */
  private static final JsonNode SETTINGS =
      JSON.readTree(
          """
          {"instructions": null, "previous_response_id": null, "tools": [], "tool_choice": "auto",
           "parallel_tool_calls": true, "text": {}, "reasoning": {}, "temperature": 1, "top_p": 1, "top_logprobs": 0,
           "presence_penalty": 0, "frequency_penalty": 0, "max_output_tokens": null, "max_tool_calls": null,
           "store": true, "background": false, "metadata": {}, "safety_identifier": null, "prompt_cache_key": null}
          """);

  private final ApiCall call;
  private final ResponsesRequest request;
  private final ObjectNode response = JSON.createObjectNode().put("object", "response");
  private final ArrayNode output = response.putArray("output");
  private String id = "";
  private int sequence;
  private boolean waiting = true;

  ResponseWriter(ApiCall call, ResponsesRequest request) {
    this.call = call;
    this.request = request;
  }

  /**
   * OpenAI's libraries accept no event before "response.created", and some reject unknown types.
   * During the answer, "response.in_progress" would replace what they have accumulated.
   */
  synchronized void keepAlive() {
    if (id.isEmpty()) {
      create(Keccak.hashUtf8(UUID.randomUUID().toString()).hex().substring(2));
    } else if (waiting) {
      send(typed("response.in_progress").set("response", response));
    }
  }

  @Override
  public synchronized void start(String requestId) {
    waiting = false;
    if (id.isEmpty()) {
      create(requestId);
    } else {
      response.put("receipt", "0x" + requestId);
    }
  }

  private void create(String responseId) {
    id = responseId;
    response
        .put("id", "resp_" + id)
        .put("created_at", Instant.now().getEpochSecond())
        .put("status", "in_progress")
        .put("truncation", "disabled")
        .put("service_tier", "default");
    SETTINGS.forEachEntry((name, fallback) ->
        response.set(
            name,
            call.request()
                .node()
                .optional(name)
                .filter(given -> fallback.isObject() ? given.isObject() : !given.isNull())
                .orElse(fallback)
                .deepCopy()));
    response.putIfAbsent("model", call.request().get("model").node());
    fillWithNull(response, "completed_at", "error", "incomplete_details", "usage");
    fillWithNull(response.path("reasoning"), "effort", "summary");
    response.withObjectProperty("text").putIfAbsent("format", typed("text"));
    response
        .path("tools")
        .valueStream()
        .filter(tool -> tool.path("type").asString("").equals("function"))
        .forEach(tool -> fillWithNull(tool, "description", "parameters", "strict"));
    send(typed("response.created").set("response", response));
    send(typed("response.in_progress").set("response", response));
  }

  @Override
  public void open(Block block) {
    send(
        typed("response.output_item.added")
            .put("output_index", block.index())
            .set("item", item(block, "in_progress")));
    sendPart(block, ".added");
  }

  @Override
  public void append(Block block, String text) {
    send(textEvent(block, ".delta").put("delta", text));
  }

  @Override
  public void close(Block block, boolean complete) {
    ObjectNode item = item(block, complete ? "completed" : "incomplete");
    output.add(item);
    // Agents run a call as soon as it is done, so one that was cut off never is.
    if (complete || !isCall(block)) {
      ObjectNode done = textEvent(block, ".done").put(field(block), block.content().toString());
      send(isCall(block) ? done.set("name", item.path("name")) : done);
      sendPart(block, ".done");
      send(typed("response.output_item.done").put("output_index", block.index()).set("item", item));
    }
  }

  @Override
  public synchronized void answeredBy(String model, String provider) {
    response.put("model", model).put("provider", provider);
  }

  /** The finished response. Nothing is sent yet. */
  ObjectNode complete(JsonNode completion) {
    JsonNode counts = completion.path("usage");
    ObjectNode usage =
        response
            .putObject("usage")
            .set("input_tokens", counts.path("prompt_tokens"))
            .set("output_tokens", counts.path("completion_tokens"))
            .set("total_tokens", counts.path("total_tokens"))
            .set("output_tokens_details", counts.path("completion_tokens_details"));
    counts.optional("cost").ifPresent(cost -> usage.set("cost", cost));
    usage
        .putObject("input_tokens_details")
        .put("cache_write_tokens", 0)
        .set("cached_tokens", counts.at("/prompt_tokens_details/cached_tokens"));
    if (completion.at("/choices/0/logprobs/content") instanceof ArrayNode tokens
        && output.findPath("logprobs") instanceof ArrayNode list) {
      list.addAll(tokens);
    }
    return Blocks.isCutOff(completion)
        ? response
            .put("status", "incomplete")
            .set("incomplete_details", JSON.createObjectNode().put("reason", "max_output_tokens"))
        : response.put("status", "completed").put("completed_at", Instant.now().getEpochSecond());
  }

  void finish() {
    send(typed("response." + response.path("status").asString()).set("response", response));
    if (!call.streams()) {
      call.json(response);
    }
  }

  /**
   * OpenAI documents the error's fields at the top of the event, and its libraries read them under
   * "error".
   */
  synchronized void fail(RequestRefused refused) {
    waiting = false;
    if (id.isEmpty()) {
      start(UUID.randomUUID().toString());
    }
    ObjectNode error = Api.openAiError(refused).withObjectProperty("error");
    send(error.deepCopy().put("type", "error").set("error", error));
    response.put("status", "failed").set("error", error.retain("code", "message"));
    finish();
  }

  private ObjectNode item(Block block, String status) {
    ArrayNode parts =
        status.equals("in_progress")
            ? JSON.createArrayNode()
            : JSON.createArrayNode().add(part(block));
    ObjectNode item =
        switch (block.kind()) {
          case REASONING -> typed("reasoning").set("summary", parts);
          case TEXT -> typed("message").put("role", "assistant").set("content", parts);
          case FUNCTION -> typed("function_call");
          case CUSTOM -> typed("custom_tool_call");
        };
    item.put("id", itemId(block)).put("status", status);
    return isCall(block)
        ? request
            .named(item, block.name())
            .put("call_id", block.id())
            .put(field(block), block.content().toString())
        : item;
  }

  private static ObjectNode part(Block block) {
    ObjectNode part =
        block.kind() == Blocks.Kind.TEXT
            ? typed("output_text")
                .set("annotations", JSON.createArrayNode())
                .set("logprobs", JSON.createArrayNode())
            : typed("summary_text");
    return part.put("text", block.content().toString());
  }

  private void sendPart(Block block, String step) {
    if (!isCall(block)) {
      send(
          event(
                  block,
                  (block.kind() == Blocks.Kind.TEXT ? "content_part" : "reasoning_summary_part")
                      + step)
              .set("part", part(block)));
    }
  }

  private ObjectNode textEvent(Block block, String step) {
    return switch (block.kind()) {
      case REASONING -> event(block, "reasoning_summary_text" + step);
      case TEXT -> event(block, "output_text" + step).set("logprobs", JSON.createArrayNode());
      case FUNCTION -> event(block, "function_call_arguments" + step);
      case CUSTOM -> event(block, "custom_tool_call_input" + step);
    };
  }

  private ObjectNode event(Block block, String type) {
    ObjectNode event =
        typed("response." + type).put("item_id", itemId(block)).put("output_index", block.index());
    return isCall(block)
        ? event
        : event.put(block.kind() == Blocks.Kind.TEXT ? "content_index" : "summary_index", 0);
  }

  /** It names the response, so that the store can find the item. */
  private String itemId(Block block) {
    String prefix =
        switch (block.kind()) {
          case REASONING -> "rs";
          case TEXT -> "msg";
          case FUNCTION -> "fc";
          case CUSTOM -> "ctc";
        };
    return prefix + "_" + block.index() + "_" + id;
  }

  private static boolean isCall(Block block) {
    return !block.id().isEmpty();
  }

  private static String field(Block block) {
    return !isCall(block) ? "text" : block.kind() == Blocks.Kind.CUSTOM ? "input" : "arguments";
  }

  private void send(ObjectNode event) {
    if (call.streams()) {
      call.event(
          event.path("type").asString(), event.put("sequence_number", sequence++).toString());
    }
  }

  private static void fillWithNull(JsonNode object, String... names) {
    Stream.of(names).forEach(name -> ((ObjectNode) object).putIfAbsent(name, JSON.nullNode()));
  }

  private static ObjectNode typed(String type) {
    return JSON.createObjectNode().put("type", type);
  }
}
