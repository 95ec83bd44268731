package network.assay.oracle.inference.chat.request;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;

/** Reduces OpenAI's messages to the three roles and the plain text that every template knows. */
final class Conversation {
  private static final int ITEMS_MAX = 4096;

  /** The time to render a chat template grows faster than the number of turns. */
  private static final int TURNS_MAX = 1024;

  // Clients send the assistant's earlier messages back with every field that they received.
  static final Set<String> MESSAGE_FIELDS =
      Set.of(
          "role",
          "content",
          "name",
          "tool_calls",
          "tool_call_id",
          "refusal",
          "annotations",
          "parsed",
          "reasoning_content",
          "cache_control");

  private Conversation() {}

  /** The messages, with {@code instructions} added to the system message. */
  static List<Message> parse(Fields messages, String instructions) {
    int count = messages.length(ITEMS_MAX);
    if (count == 0) {
      throw messages.refuse("must hold at least one message");
    }
    List<Message> turns =
        joined(messages.items(ITEMS_MAX).stream().map(Conversation::message).toList());
    if (turns.size() > TURNS_MAX) {
      throw RequestRefused.tooCostly(
          "messages",
          "The conversation has %s turns, and at most %s are served. Shorten it. (%s)"
              .formatted(turns.size(), TURNS_MAX, RequestRefused.OPENAI_TOO_LONG));
    }
    if (!instructions.isEmpty()) {
      boolean hasSystem = turns.getFirst().role().equals("system");
      String start = hasSystem ? turns.removeFirst().content() + "\n\n" : "";
      turns.addFirst(new Message("system", start + instructions));
    }
    return List.copyOf(turns);
  }

  /** Joins neighbours of one role, because many templates require the roles to alternate. */
  private static List<Message> joined(List<Message> messages) {
    List<Message> turns = new ArrayList<>();
    for (int at = 0; at < messages.size(); ) {
      String role = messages.get(at).role();
      StringJoiner content = new StringJoiner("\n\n");
      for (; at < messages.size() && messages.get(at).role().equals(role); at++) {
        content.add(messages.get(at).content());
      }
      turns.add(new Message(role, content.toString()));
    }
    return turns;
  }

  private static Message message(Fields message) {
    message.allowOnly(MESSAGE_FIELDS);
    Fields content = message.get("content");
    return switch (message.get("role").text()) {
      case "system", "developer" -> new Message("system", text(content));
      case "user" -> new Message("user", text(content));
      case "tool" -> new Message("user", "<tool_response>" + text(content) + "</tool_response>");
      case "assistant" -> new Message("assistant", assistantText(message));
      default ->
          throw message.get("role").refuse("must be system, developer, user, assistant or tool");
    };
  }

  private static String assistantText(Fields message) {
    StringJoiner lines = new StringJoiner("\n");
    String content = message.get("content").isAbsent() ? "" : text(message.get("content"));
    if (!content.isEmpty()) {
      lines.add(content);
    }
    Fields calls = message.get("tool_calls");
    for (int i = 0; i < calls.length(ITEMS_MAX); i++) {
      Fields function = calls.get(i).get("function");
      lines.add(new ToolCall(function.get("name").text(), function.get("arguments").text()).text());
    }
    return lines.toString();
  }

  private static String text(Fields content) {
    if (!content.node().isArray()) {
      return content.text();
    }
    StringJoiner parts = new StringJoiner("\n");
    for (int i = 0; i < content.length(ITEMS_MAX); i++) {
      Fields part = content.get(i);
      String type = part.get("type").text();
      if (!type.equals("text") && !type.equals("refusal")) {
        throw part.get("type").refuse("must be text, because this model reads only text");
      }
      parts.add(part.get(type).text());
    }
    return parts.toString();
  }
}
