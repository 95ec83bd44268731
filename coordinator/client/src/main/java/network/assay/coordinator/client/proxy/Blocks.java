package network.assay.coordinator.client.proxy;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads a chat completion as a sequence of blocks, which is how the Responses and Messages APIs
 * present an answer.
 */
public final class Blocks {
  /** What a block holds. */
  public enum Kind {
    REASONING,
    TEXT,
    FUNCTION,
    CUSTOM
  }

  /** A part of the answer, with its text or arguments so far. Only calls have an id and a name. */
  public record Block(int index, Kind kind, String id, String name, StringBuilder content) {}

  /** Receives the blocks in order. */
  public interface Writer {
    /** Called before {@link #start}. The model may be a fallback of the requested one. */
    default void answeredBy(String model, String provider) {}

    /** Called before any block, with the request id in hexadecimal digits. */
    void start(String id);

    void open(Block block);

    void append(Block block, String text);

    void close(Block block, boolean complete);
  }

  private final Writer writer;
  private final List<Block> blocks = new ArrayList<>();
  private boolean started;

  private Blocks(Writer writer) {
    this.writer = writer;
  }

  /** Buys a completion, writes its blocks, and returns it. */
  public static ObjectNode buy(ApiCall call, ObjectNode chat, Writer writer) {
    Blocks reader = new Blocks(writer);
    ObjectNode completion = call.chat(chat, chunk -> reader.read(chunk, "/choices/0/delta"));
    if (!reader.started) {
      reader.read(completion, "/choices/0/message");
    }
    if (reader.blocks.isEmpty()) {
      reader.open(Kind.TEXT, "", "");
    }
    writer.close(reader.blocks.getLast(), !isCutOff(completion));
    return completion;
  }

  public static boolean isCutOff(JsonNode completion) {
    return completion.at("/choices/0/finish_reason").asString("").equals("length");
  }

  private void read(JsonNode envelope, String pointer) {
    if (!started) {
      started = true;
      writer.answeredBy(
          envelope.path("model").asString(""), envelope.path("provider").asString(""));
      writer.start(envelope.path("id").asString().replaceFirst("^chatcmpl-(0x)?", ""));
    }
    JsonNode message = envelope.at(pointer);
    append(Kind.REASONING, message.path("reasoning_content"));
    append(Kind.TEXT, message.path("content"));
    for (JsonNode call : message.path("tool_calls")) {
      Kind kind = call.has("custom") ? Kind.CUSTOM : Kind.FUNCTION;
      if (call.has("id")) {
        open(kind, call.path("id").asString(), call.findPath("name").asString());
      }
      append(kind, call.at(kind == Kind.CUSTOM ? "/custom/input" : "/function/arguments"));
    }
  }

  private void append(Kind kind, JsonNode value) {
    String text = value.isString() ? value.asString() : "";
    if (text.isEmpty()) {
      return;
    }
    if (blocks.isEmpty() || blocks.getLast().kind != kind) {
      open(kind, "", "");
    }
    blocks.getLast().content.append(text);
    writer.append(blocks.getLast(), text);
  }

  private void open(Kind kind, String id, String name) {
    if (!blocks.isEmpty()) {
      writer.close(blocks.getLast(), true);
    }
    blocks.add(new Block(blocks.size(), kind, id, name, new StringBuilder()));
    writer.open(blocks.getLast());
  }
}
