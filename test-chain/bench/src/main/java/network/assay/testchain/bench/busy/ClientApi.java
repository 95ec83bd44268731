package network.assay.testchain.bench.busy;

import java.util.Map;
import network.assay.testchain.bench.busy.standin.WordCheckpoint;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The APIs that coding agents use, and where their streamed events differ. */
enum ClientApi {
  CHAT(
      "/v1/chat/completions",
      "/choices/0/delta/content",
      "/usage/prompt_tokens_details/cached_tokens"),
  MESSAGES("/v1/messages", "/delta/text", "/usage/cache_read_input_tokens"),
  RESPONSES("/v1/responses", "/delta", "/response/usage/input_tokens_details/cached_tokens");

  private static final Map<String, Object> TOOL_SCHEMA =
      Map.of("type", "object", "properties", Map.of("command", Map.of("type", "string")));

  final String path;
  final String textPointer;
  final String cachedTokensPointer;

  ClientApi(String path, String textPointer, String cachedTokensPointer) {
    this.path = path;
    this.textPointer = textPointer;
    this.cachedTokensPointer = cachedTokensPointer;
  }

  /** It offers a tool, so the answer goes through the renderer's parser. */
  byte[] request(ArrayNode messages) {
    ObjectNode body = messages.objectNode().put("model", WordCheckpoint.NAME).put("stream", true);
    ObjectNode tool = body.putArray("tools").addObject();
    switch (this) {
      case CHAT -> {
        body.put("max_tokens", BusyLoad.MAX_TOKENS).set("messages", messages);
        body.putObject("stream_options").put("include_usage", true);
        tool.put("type", "function")
            .putObject("function")
            .put("name", "shell")
            .putPOJO("parameters", TOOL_SCHEMA);
      }
      case MESSAGES -> {
        body.put("max_tokens", BusyLoad.MAX_TOKENS).set("messages", messages);
        tool.put("name", "shell").putPOJO("input_schema", TOOL_SCHEMA);
      }
      case RESPONSES -> {
        body.put("max_output_tokens", BusyLoad.MAX_TOKENS)
            .put("store", false)
            .set("input", messages);
        tool.put("type", "function").put("name", "shell").putPOJO("parameters", TOOL_SCHEMA);
      }
    }
    return JsonMapper.shared().writeValueAsBytes(body);
  }

  boolean isLastEvent(String line) {
    return line.equals(
        switch (this) {
          case CHAT -> "data: [DONE]";
          case MESSAGES -> "event: message_stop";
          case RESPONSES -> "event: response.completed";
        });
  }
}
