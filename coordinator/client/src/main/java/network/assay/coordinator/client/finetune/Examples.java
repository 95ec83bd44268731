package network.assay.coordinator.client.finetune;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.coordinator.client.text.JsonLines.require;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.coordinator.client.text.JsonLines;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Turns chat and prompt-and-completion examples into the one form that the program reads. */
public final class Examples {
  private static final int CHARS_MAX = 200_000;
  private static final int TURNS_MAX = 256;

  private Examples() {}

  public static List<String> read(Path file, String name) {
    return JsonLines.read(file, name, Examples::normalise);
  }

  private static String normalise(ObjectNode line) {
    ArrayNode turns = line.arrayNode();
    require(line.path("tools").isEmpty(), "Tools are not supported.");
    if (line.has("messages")) {
      require(line.path("messages").isArray(), "\"messages\" must be a list.");
      add(turns, line.path("messages"), "");
    } else {
      require(
          line.has("prompt") && line.has("completion"),
          "It needs \"messages\", or \"prompt\" and \"completion\".");
      add(turns, line.path("prompt"), "user");
      add(turns, line.path("completion"), "assistant");
    }
    while (!turns.isEmpty() && turns.get(turns.size() - 1).path("weight").asInt(0) == 0) {
      turns.remove(turns.size() - 1);
    }
    require(turns.size() > 1, "It needs an assistant's message to learn, after another message.");
    String text = line.objectNode().set("messages", turns).toString();
    require(
        text.length() <= CHARS_MAX && turns.size() <= TURNS_MAX,
        "It exceeds " + CHARS_MAX + " characters or " + TURNS_MAX + " messages.");
    require(UTF_8.newEncoder().canEncode(text), "It has half of a surrogate pair.");
    return text;
  }

  private static void add(ArrayNode turns, JsonNode messages, String roleOfText) {
    for (JsonNode message :
        messages.isArray()
            ? messages
            : turns
                .arrayNode()
                .add(turns.objectNode().put("role", roleOfText).set("content", messages))) {
      String role = message.path("role").stringValue("").replace("developer", "system");
      require(
          Set.of("system", "user", "assistant").contains(role)
              && message.path("tool_calls").isEmpty(),
          "Each role must be system, user or assistant, without tool calls.");
      JsonNode content = message.path("content");
      List<JsonNode> parts =
          content.isArray()
              ? content.valueStream().map(part -> part.path("text")).toList()
              : List.of(content);
      require(parts.stream().allMatch(JsonNode::isString), "Each content must be text.");
      ObjectNode turn =
          turns
              .addObject()
              .put("role", role)
              .put(
                  "content",
                  parts.stream().map(JsonNode::stringValue).collect(Collectors.joining()));
      if (role.equals("assistant")) {
        turn.put("weight", message.path("weight").asInt(1) == 0 ? 0 : 1);
      }
    }
  }
}
