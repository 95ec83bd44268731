package network.assay.coordinator.client.proxy.messages;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.coordinator.client.proxy.ApiCall;
import network.assay.coordinator.client.proxy.Turns;
import network.assay.oracle.inference.chat.request.internal.LimitFields;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Translates a request of the Messages API to a chat request. */
final class MessagesRequest {
  private static final Set<String> SAME =
      Set.of("model", "stream", "temperature", "top_p", "top_k", "thinking");
  private static final Set<String> TRANSLATED =
      Set.of(
          "messages",
          "system",
          "max_tokens",
          "tools",
          "tool_choice",
          "output_config",
          "output_format",
          "metadata",
          "cache_control",
          "service_tier");

  /**
   * Claude Code starts its system prompt with this line for Anthropic's accounts. It differs
   * between conversations, so nothing after it could be cached.
   */
  private static final Pattern BILLING_LINE =
      Pattern.compile("\\Ax-anthropic-billing-header:[^\\n]*\\n*");

  private MessagesRequest() {}

  static ObjectNode toChat(ApiCall call) {
    Fields request = call.request();
    ObjectNode chat = call.startChat(SAME, TRANSLATED);
    addConversation(request, new Turns(call, chat));
    JsonNode last = chat.path("messages").path(chat.path("messages").size() - 1);
    if (last.path("role").asString("").equals("assistant")
        && !last.has("tool_calls")
        && !last.path("content").asString("").isEmpty()) {
      chat.put("continue_final_message", true);
    }
    // In this API, a model thinks only on request, whatever the effort.
    if (chat.has("thinking") && !request.get("thinking").get("type").is("disabled")) {
      request
          .node()
          .at("/output_config/effort")
          .stringValueOpt()
          .ifPresent(effort -> chat.put("reasoning_effort", effort));
    }
    LimitFields.mergeStops(chat);
    DeferredTools.offered(request).forEach(tool -> addTool(call, chat, tool));
    if (chat.has("tools") && !request.get("tool_choice").isAbsent()) {
      choose(chat, request.get("tool_choice"));
    }
    Stream.of("/output_config/format/schema", "/output_format/schema")
        .map(request.node()::at)
        .filter(JsonNode::isObject)
        .findFirst()
        .ifPresent(schema ->
            chat.putObject("response_format")
                .put("type", "json_schema")
                .putObject("json_schema")
                .put("strict", true)
                .set("schema", schema));
    return chat;
  }

  private static void addConversation(Fields request, Turns turns) {
    if (!request.get("system").isAbsent()) {
      turns.add("system", BILLING_LINE.matcher(Turns.text(request.get("system"))).replaceFirst(""));
    }
    List<Fields> messages = request.get("messages").items(ApiCall.ITEMS_MAX);
    for (int at = 0; at < messages.size(); at++) {
      turns.begin(at == messages.size() - 1);
      Fields content = messages.get(at).get("content");
      for (Fields block :
          content.node().isArray() ? content.items(ApiCall.ITEMS_MAX) : List.of(content)) {
        add(turns, messages.get(at).get("role").text(), block);
      }
    }
  }

  private static void add(Turns turns, String role, Fields block) {
    switch (block.node().path("type").asString("")) {
      case "tool_use" ->
          turns
              .addCall("function", block.get("id"))
              .put("name", block.get("name").text())
              .put("arguments", block.get("input").node().toString());
      case "tool_result" -> turns.addResult(block.get("tool_use_id"), block.get("content"));
      case "thinking" -> turns.addReasoning(block.node().path("thinking").asString(""));
      case "redacted_thinking",
          "server_tool_use",
          "web_search_tool_result",
          "tool_search_tool_result" -> {}
      default ->
          turns.add(
              role,
              block.get("source").get("type").is("text") ? block.get("source").get("data") : block);
    }
  }

  private static void addTool(ApiCall call, ObjectNode chat, Fields tool) {
    if (!tool.get("type").isAbsent() && !tool.get("type").is("custom")) {
      call.ignore("tools[]." + tool.get("type").text());
      return;
    }
    ObjectNode function =
        chat.withArrayProperty("tools")
            .addObject()
            .put("type", "function")
            .putObject("function")
            .put("name", tool.get("name").text());
    tool.node().optional("description").ifPresent(text -> function.set("description", text));
    tool.node().optional("input_schema").ifPresent(schema -> function.set("parameters", schema));
    if (tool.get("strict").flag(false)) {
      function.put("strict", true);
    }
  }

  private static void choose(ObjectNode chat, Fields choice) {
    chat.put("parallel_tool_calls", !choice.get("disable_parallel_tool_use").flag(false));
    if (choice.get("type").is("tool")) {
      chat.putObject("tool_choice")
          .put("type", "function")
          .putObject("function")
          .put("name", choice.get("name").text());
    } else {
      chat.put(
          "tool_choice", choice.get("type").is("any") ? "required" : choice.get("type").text());
    }
  }
}
