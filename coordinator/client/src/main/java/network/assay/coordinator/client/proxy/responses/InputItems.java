package network.assay.coordinator.client.proxy.responses;

import java.util.List;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Gives a response's stored input the full form in which OpenAI lists it. */
final class InputItems {
  private InputItems() {}

  /** Newest first. An item without an id gets one from its place. */
  static List<ObjectNode> of(String responseId, JsonNode input) {
    return IntStream.range(0, input.size())
        .mapToObj(at ->
            complete((ObjectNode) input.get(at), "item_" + at + responseId.replace("resp", "")))
        .toList()
        .reversed();
  }

  private static ObjectNode complete(ObjectNode item, String id) {
    item.put("id", item.path("id").stringValue(id))
        .put("type", item.path("type").stringValue("message"))
        .put("status", item.path("status").stringValue("completed"));
    JsonNode text = item.path("content");
    if (text.isString()) {
      ObjectNode part =
          item.putArray("content").addObject().put("type", "input_text").set("text", text);
      if (item.path("role").asString("").equals("assistant")) {
        part.put("type", "output_text").putArray("annotations");
      }
    }
    return item;
  }
}
