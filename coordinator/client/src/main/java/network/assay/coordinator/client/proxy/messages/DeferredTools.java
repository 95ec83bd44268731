package network.assay.coordinator.client.proxy.messages;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import network.assay.coordinator.client.proxy.ApiCall;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.JsonNode;

/**
 * Chooses the tools that the model is offered. A tool with {@code defer_loading} stays hidden until
 * the conversation refers to it, which keeps the prompt short.
 */
final class DeferredTools {
  private DeferredTools() {}

  /**
   * Loaded tools come last and in the order of their loading, so the prompt's start stays cached.
   */
  static List<Fields> offered(Fields request) {
    List<Fields> tools = request.get("tools").items(ApiCall.ITEMS_MAX);
    if (tools.stream().anyMatch(DeferredTools::isHostedSearch)) {
      // Nothing here runs Anthropic's own search, so the model could never find a hidden tool.
      return tools;
    }
    List<Fields> offered = new ArrayList<>();
    Map<String, Fields> hidden = new HashMap<>();
    for (Fields tool : tools) {
      if (tool.get("defer_loading").flag(false)) {
        hidden.put(tool.get("name").text(), tool);
      } else {
        offered.add(tool);
      }
    }
    referenced(request.node()).map(hidden::remove).filter(Objects::nonNull).forEach(offered::add);
    return offered;
  }

  private static boolean isHostedSearch(Fields tool) {
    return tool.node().path("type").asString("").startsWith("tool_search_tool");
  }

  private static Stream<String> referenced(JsonNode request) {
    Stream<String> inMessages =
        request
            .path("messages")
            .valueStream()
            .flatMap(DeferredTools::blocks)
            .flatMap(DeferredTools::names);
    return Stream.concat(inMessages, request.at("/tool_choice/name").stringValueOpt().stream());
  }

  private static Stream<JsonNode> blocks(JsonNode holder) {
    return holder.path("content").valueStream();
  }

  private static Stream<String> names(JsonNode block) {
    return switch (block.path("type").asString("")) {
      case "tool_use" -> block.path("name").stringValueOpt().stream();
      case "tool_reference" -> block.path("tool_name").stringValueOpt().stream();
      case "tool_result" -> blocks(block).flatMap(DeferredTools::names);
      default -> Stream.empty();
    };
  }
}
