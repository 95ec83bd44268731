package network.assay.coordinator.client.proxy.responses;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.coordinator.client.proxy.ApiCall;
import network.assay.coordinator.client.proxy.Turns;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Translates a request of the Responses API to a chat request. */
final class ResponsesRequest {
  private static final Set<String> SAME =
      Set.of(
          "model",
          "stream",
          "temperature",
          "top_p",
          "top_k",
          "min_p",
          "seed",
          "frequency_penalty",
          "presence_penalty",
          "parallel_tool_calls",
          "top_logprobs",
          "reasoning",
          "chat_template_kwargs");
  private static final Set<String> TRANSLATED =
      Set.of(
          "input",
          "instructions",
          "previous_response_id",
          "max_output_tokens",
          "tools",
          "tool_choice",
          "text",
          "include",
          "store",
          "metadata",
          "user",
          "service_tier",
          "safety_identifier",
          "prompt_cache_key",
          "stream_options",
          "background");

  private final ApiCall call;
  private final Fields request;
  private final ResponseStore store;
  private final ArrayNode input = JsonNodeFactory.instance.arrayNode();

  /** The namespace of each tool that has one, by the name that the model reads. */
  private final Map<String, String> namespaces = new HashMap<>();

  ResponsesRequest(ApiCall call, ResponseStore store) {
    this.call = call;
    this.request = call.request();
    this.store = store;
  }

  ObjectNode toChat() {
    for (String feature : List.of("conversation", "prompt", "background")) {
      if (!request.get(feature).isAbsent()
          && !request.get(feature).node().equals(BooleanNode.FALSE)) {
        throw request
            .get(feature)
            .refuse(
                "is not supported. Send the history as \"input\", or name a \"previous_response_id\", and wait for the answer");
      }
    }
    ObjectNode chat = call.startChat(SAME, TRANSLATED);
    addConversation(new Turns(call, chat));
    if (!request.get("max_output_tokens").isAbsent()) {
      long limit = request.get("max_output_tokens").integer(1, Integer.MAX_VALUE);
      long chatLimit = chat.path("max_tokens").asLong(0);
      chat.put("max_tokens", chatLimit > 0 ? Math.min(limit, chatLimit) : limit);
    }
    if (request.get("include").items(ApiCall.ITEMS_MAX).stream()
        .anyMatch(each -> each.is("message.output_text.logprobs"))) {
      chat.put("logprobs", true);
    }
    if (request.node().at("/text/format") instanceof ObjectNode format) {
      if (chat.hasNonNull("response_format")) {
        throw request.get("response_format").refuse("cannot be combined with \"text.format\"");
      }
      chat.set("response_format", nested(format, "json_schema"));
    }
    addTools(chat, request.get("tools"), "");
    if (chat.has("tools") && !request.get("tool_choice").isAbsent()) {
      chat.set("tool_choice", choice(request.get("tool_choice")));
    }
    return chat;
  }

  /** The request's own items, with references replaced. */
  ArrayNode input() {
    return input;
  }

  /** Adds a called tool's name and namespace to an item. */
  ObjectNode named(ObjectNode item, String flatName) {
    String namespace = namespaces.get(flatName);
    return namespace == null
        ? item.put("name", flatName)
        : item.put("namespace", namespace)
            .put("name", flatName.substring(flat(namespace, "").length()));
  }

  private void addConversation(Turns turns) {
    if (!request.get("instructions").isAbsent()) {
      turns.add("system", request.get("instructions").text());
    }
    ResponseStore.Reader stored = store.reader();
    Fields previous = request.get("previous_response_id");
    if (!previous.isAbsent()) {
      turns.begin(false);
      stored
          .history(previous.text())
          .forEach(item -> add(turns, new Fields(item, previous.path())));
    }
    Fields given = request.get("input");
    if (given.node().isString()) {
      input.addObject().put("role", "user").put("content", given.text());
    } else {
      for (Fields item : given.items(ApiCall.ITEMS_MAX)) {
        boolean refers =
            item.get("type").is("item_reference")
                || (item.get("type").isAbsent() && item.get("role").isAbsent());
        input.add(refers ? stored.item(item.get("id").text()) : item.node());
      }
    }
    if (input.isEmpty() && previous.isAbsent()) {
      throw given.refuse("must be a string, or hold at least one item");
    }
    List<Fields> items = new Fields(input, "input").items(ApiCall.ITEMS_MAX);
    for (int at = 0; at < items.size(); at++) {
      turns.begin(at == items.size() - 1);
      add(turns, items.get(at));
    }
  }

  private void add(Turns turns, Fields item) {
    String type = item.get("type").isAbsent() ? "message" : item.get("type").text();
    switch (type) {
      case "message" -> turns.add(item.get("role").text(), item.get("content"));
      case "function_call" ->
          turns
              .addCall("function", item.get("call_id"))
              .put("name", flatName(item))
              .put("arguments", item.get("arguments").text());
      case "custom_tool_call" ->
          turns
              .addCall("custom", item.get("call_id"))
              .put("name", flatName(item))
              .put("input", item.get("input").text());
      case "function_call_output", "custom_tool_call_output" ->
          turns.addResult(item.get("call_id"), item.get("output"));
      case "reasoning" -> turns.addReasoning(reasoning(item.node()));
      default -> call.ignore("input[]." + type);
    }
  }

  /** A client returns the trace as it got it: as the item's content, or as its summary. */
  private static String reasoning(JsonNode item) {
    JsonNode parts = item.path("content").isEmpty() ? item.path("summary") : item.path("content");
    return parts
        .valueStream()
        .map(part -> part.path("text").asString(""))
        .collect(Collectors.joining("\n"));
  }

  private void addTools(ObjectNode chat, Fields tools, String namespace) {
    for (Fields tool : tools.items(ApiCall.ITEMS_MAX)) {
      String type = tool.get("type").text();
      if (type.equals("namespace") && tool.get("name").text().length() <= 128) {
        addTools(chat, tool.get("tools"), tool.get("name").text());
      } else if (type.equals("function") || type.equals("custom")) {
        String name = flat(namespace, tool.get("name").text());
        ObjectNode definition = ((ObjectNode) tool.node()).deepCopy().put("name", name);
        if (definition.path("format") instanceof ObjectNode format) {
          definition.set("format", nested(format, "grammar"));
        }
        chat.withArrayProperty("tools").add(nested(definition, type));
        if (!namespace.isEmpty()) {
          namespaces.put(name, namespace);
        }
      } else {
        call.ignore("tools[]." + type);
      }
    }
  }

  private JsonNode choice(Fields choice) {
    if (!(choice.node() instanceof ObjectNode object)) {
      return choice.node();
    }
    String type = choice.get("type").text();
    ObjectNode copy = object.deepCopy();
    switch (type) {
      case "function", "custom" -> copy.put("name", flatName(choice));
      case "allowed_tools" ->
          copy.putArray("tools")
              .addAll(
                  choice.get("tools").items(ApiCall.ITEMS_MAX).stream().map(this::choice).toList());
      default -> {
        call.ignore("tool_choice." + type);
        return JsonNodeFactory.instance.stringNode("auto");
      }
    }
    return nested(copy, type);
  }

  /** The chat API puts the fields of an object of this type under the type's name. */
  private static ObjectNode nested(ObjectNode flat, String type) {
    return flat.path("type").asString("").equals(type)
        ? flat.objectNode().put("type", type).set(type, flat.deepCopy().without("type"))
        : flat;
  }

  private static String flatName(Fields item) {
    return flat(
        item.get("namespace").isAbsent() ? "" : item.get("namespace").text(),
        item.get("name").text());
  }

  private static String flat(String namespace, String name) {
    return namespace.isEmpty() ? name : namespace + "__" + name;
  }
}
