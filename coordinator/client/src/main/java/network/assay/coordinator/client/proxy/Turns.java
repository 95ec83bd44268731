package network.assay.coordinator.client.proxy;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.oracle.inference.chat.request.RequestCleaner;
import network.assay.oracle.inference.chat.request.internal.TextFiles;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Builds the messages of a chat request, from the blocks or items of another API. */
public final class Turns {
  private static final String BETWEEN_BLOCKS = "\n\n";
  private static final Fields NO_ID = new Fields(MissingNode.getInstance(), "");

  private final ApiCall call;
  private final ArrayNode messages;

  /** It belongs to the assistant's next text or call. */
  private String reasoning = "";

  private boolean inHistory;

  /** No further text joins the first so many messages. */
  private int closed;

  public Turns(ApiCall call, ObjectNode chat) {
    this.call = call;
    this.messages = chat.putArray("messages");
  }

  /**
   * Starts a message of the request. In an earlier one, a part that no model reads is left out
   * instead of refused.
   */
  public void begin(boolean isLatest) {
    inHistory = !isLatest;
    // An earlier image must not become a part of the latest question.
    if (messages.path(messages.size() - 1).path("content").isArray()) {
      closed = messages.size();
    }
  }

  /** Adds a text to the role's current message, or starts one. */
  public void add(String role, String text) {
    ObjectNode message = current(role);
    JsonNode content = message.path("content");
    if (content instanceof ArrayNode parts) {
      parts.addObject().put("type", "text").put("text", text);
    } else {
      message.put(
          "content", content.isMissingNode() ? text : content.asString() + BETWEEN_BLOCKS + text);
    }
  }

  /** Adds a string, a content part or a list of parts. */
  public void add(String role, Fields content) {
    if (parts(content).stream().noneMatch(Turns::isImage)) {
      add(role, readable(content));
      return;
    }
    for (Fields part : parts(content)) {
      if (isImage(part)) {
        addImage(current(role), part);
      } else {
        add(role, readable(part));
      }
    }
  }

  private String readable(Fields content) {
    return inHistory && content.node().isContainer()
        ? parts(content).stream()
            .map(part -> textOrNote(part, "earlier content"))
            .collect(Collectors.joining("\n"))
        : text(content);
  }

  /** Keeps an earlier reasoning trace for a model whose template shows it. */
  public void addReasoning(String text) {
    reasoning += text;
  }

  /**
   * Adds a call without an id.
   *
   * @deprecated a checkpoint's template may need the id; use {@link #addCall(String, Fields)}
   */
  @Deprecated
  public ObjectNode addCall(String type) {
    return addCall(type, NO_ID);
  }

  /** Adds a call to the assistant's turn, and returns the object for its name and arguments. */
  public ObjectNode addCall(String type, Fields id) {
    if (!lastRole().equals("assistant")) {
      add("assistant", "");
    }
    ObjectNode entry =
        withReasoning((ObjectNode) messages.get(messages.size() - 1))
            .withArrayProperty("tool_calls")
            .addObject();
    return (id.isAbsent() ? entry : entry.put("id", id.text())).put("type", type).putObject(type);
  }

  /**
   * Adds a result without its call's id.
   *
   * @deprecated a checkpoint's template may need the id; use {@link #addResult(Fields, Fields)}
   */
  @Deprecated
  public void addResult(Fields content) {
    addResult(NO_ID, content);
  }

  /**
   * A part that no model reads is left out. A refusal would fail every later turn of the
   * conversation.
   */
  public void addResult(Fields id, Fields content) {
    ObjectNode message = messages.addObject().put("role", "tool");
    if (!id.isAbsent()) {
      message.put("tool_call_id", id.text());
    }
    List<Fields> parts = parts(content);
    message.put(
        "content",
        parts.stream()
            .filter(part -> !isImage(part))
            .map(part -> textOrNote(part, "tool result"))
            .collect(Collectors.joining("\n")));
    parts.stream().filter(Turns::isImage).forEach(part -> addImage(message, part));
  }

  private String textOrNote(Fields part, String place) {
    return textOf(part)
        .orElseGet(() -> {
          call.ignore(place + " of type " + part.get("type").text());
          return RequestCleaner.LEFT_OUT;
        });
  }

  /** The text of a string, a content part or a list of parts. */
  public static String text(Fields content) {
    return (content.node().isContainer() ? parts(content) : List.of(content))
        .stream()
            .map(part ->
                textOf(part)
                    .orElseThrow(() ->
                        part.get("type")
                            .refuse("must be text, or an image for a model that reads images")))
            .collect(Collectors.joining("\n"));
  }

  private static Optional<String> textOf(Fields part) {
    if (part.get("type").is("tool_reference")) {
      return Optional.of("The tool " + part.get("tool_name").text() + " is now available.");
    }
    return part.node().isContainer()
        ? Stream.of("text", "refusal")
            .map(part::get)
            .filter(text -> !text.isAbsent())
            .findFirst()
            .map(Fields::text)
            .or(() -> TextFiles.read(part.node()))
        : Optional.of(part.text());
  }

  private static List<Fields> parts(Fields content) {
    return content.node().isArray() || content.isAbsent()
        ? content.items(ApiCall.ITEMS_MAX)
        : List.of(content);
  }

  private static boolean isImage(Fields part) {
    return imageUrl(part).isPresent();
  }

  /** Responses has a URL. Messages has a URL, or the bytes with their type. */
  private static Optional<String> imageUrl(Fields part) {
    JsonNode source = part.node().path("source");
    if (!part.get("type").is("image")) {
      return part.node()
          .path("image_url")
          .stringValueOpt()
          .filter(_ -> part.get("type").is("input_image"));
    }
    return source
        .path("url")
        .stringValueOpt()
        .or(() ->
            source
                .path("data")
                .stringValueOpt()
                .map(data ->
                    "data:" + source.path("media_type").asString("image/png") + ";base64," + data));
  }

  private static void addImage(ObjectNode message, Fields part) {
    if (!message.path("content").isArray()) {
      String text = message.path("content").asString("");
      ArrayNode parts = message.putArray("content");
      if (!text.isEmpty()) {
        parts.addObject().put("type", "text").put("text", text);
      }
    }
    message
        .withArrayProperty("content")
        .addObject()
        .put("type", "image_url")
        .putObject("image_url")
        .put("url", imageUrl(part).orElseThrow());
  }

  /**
   * Many chat templates allow a system message only at the start, so a later one becomes the
   * user's.
   */
  private ObjectNode current(String given) {
    boolean instructs = given.equals("system") || given.equals("developer");
    String role =
        !instructs ? given : messages.isEmpty() || lastRole().equals("system") ? "system" : "user";
    JsonNode last = messages.path(messages.size() - 1);
    boolean continues =
        lastRole().equals(role)
            && !role.equals("tool")
            && !last.has("tool_calls")
            && messages.size() > closed;
    return withReasoning(continues ? (ObjectNode) last : messages.addObject().put("role", role));
  }

  private ObjectNode withReasoning(ObjectNode message) {
    if (!reasoning.isEmpty() && message.path("role").asString().equals("assistant")) {
      message.put("reasoning_content", message.path("reasoning_content").asString("") + reasoning);
    }
    reasoning = "";
    return message;
  }

  private String lastRole() {
    return messages.path(messages.size() - 1).path("role").asString("");
  }
}
