package network.assay.coordinator.client.proxy;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Builds the messages of a chat request. */
public final class Turns {
  private final ApiCall call;
  private final ArrayNode messages;

  public Turns(ApiCall call, ObjectNode chat) {
    this.call = call;
    this.messages = chat.putArray("messages");
  }

  /**
   * Many chat templates allow a system message only at the start, so a later one becomes the
   * user's.
   */
  public void add(String role, String text) {
    boolean instructs = role.equals("system") || role.equals("developer");
    messages
        .addObject()
        .put("content", text)
        .put(
            "role",
            !instructs
                ? role
                : messages.size() == 1 || roleAt(messages.size() - 2).equals("system")
                    ? "system"
                    : "user");
  }

  /** Adds a call to the assistant's turn, and returns the object for its name and arguments. */
  public ObjectNode addCall(String type) {
    if (!roleAt(messages.size() - 1).equals("assistant")) {
      add("assistant", "");
    }
    return messages
        .path(messages.size() - 1)
        .withArrayProperty("tool_calls")
        .addObject()
        .put("type", type)
        .putObject(type);
  }

  /**
   * An image in a tool's result is left out. A refusal would fail every later turn of the
   * conversation.
   */
  public void addResult(Fields content) {
    add(
        "tool",
        content.isAbsent()
            ? ""
            : join(
                content,
                part -> {
                  call.ignore("tool result of type " + part.get("type").text());
                  return "[Left out: this model reads only text.]";
                }));
  }

  /** The text of a string, a content part or a list of parts. */
  public static String text(Fields content) {
    return join(
        content,
        part -> {
          throw part.get("type").refuse("must be text, because this model reads only text");
        });
  }

  private static String join(Fields content, Function<Fields, String> other) {
    if (!content.node().isContainer()) {
      return content.text();
    }
    return (content.node().isArray() ? content.items(ApiCall.ITEMS_MAX) : List.of(content))
        .stream()
            .map(part ->
                Stream.of("text", "refusal")
                    .map(part::get)
                    .filter(text -> !text.isAbsent())
                    .findFirst()
                    .map(Fields::text)
                    .orElseGet(() -> other.apply(part)))
            .collect(Collectors.joining("\n"));
  }

  private String roleAt(int index) {
    return messages.path(index).path("role").asString("");
  }
}
