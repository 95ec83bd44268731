package network.assay.oracle.models.embeddings.convert;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;

/**
 * Writes an ONNX graph with its tensors in a second file, which avoids protobuf's 2 GB limit. The
 * same calls give the same bytes. Field numbers are those of onnx.proto.
 */
final class OnnxWriter implements AutoCloseable {
  static final String GRAPH_FILE = "model.onnx";
  static final String TENSORS_FILE = "model.onnx_data";
  static final int FLOAT = 1;
  static final int INT64 = 7;

  private static final int IR_VERSION = 9;
  private static final int OPSET = 20;
  private static final int ALIGNMENT_BYTES = 64;

  private final Path folder;
  private final FileChannel tensors;
  private final Message graph = new Message().text(2, "encoder");
  private int names;

  OnnxWriter(Path folder) throws IOException {
    this.folder = folder;
    this.tensors =
        FileChannel.open(
            folder.resolve(TENSORS_FILE), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  }

  /** Declares an input of integers with the shape [batch, tokens]. */
  String input(String name) {
    graph.message(11, valueInfo(name, INT64, "batch", "tokens"));
    return name;
  }

  /** Adds an operator, and returns the name of its result. */
  String op(String type, String... inputs) {
    return op(type, List.of(), inputs);
  }

  String op(String type, List<Message> attributes, String... inputs) {
    return node(type, attributes, List.of(inputs), nextName());
  }

  static Message attribute(String name, long value) {
    return new Message().text(1, name).number(3, value).number(20, 2);
  }

  static Message attribute(String name, String value) {
    return new Message().text(1, name).text(4, value).number(20, 3);
  }

  static Message floatAttribute(String name, float value) {
    return new Message().text(1, name).real(2, value).number(20, 1);
  }

  static Message listAttribute(String name, long... values) {
    return new Message().text(1, name).numbers(8, values).number(20, 7);
  }

  String integer(long value) {
    return initializer(new Message().number(2, INT64).number(7, value));
  }

  String integers(long... values) {
    return initializer(new Message().number(1, values.length).number(2, INT64).numbers(7, values));
  }

  String real(float value) {
    return initializer(new Message().number(2, FLOAT).real(4, value));
  }

  /** Starts a float tensor, whose elements the caller then passes to {@link #append}. */
  String tensor(long... shape) throws IOException {
    long offset = Math.ceilDiv(tensors.position(), ALIGNMENT_BYTES) * ALIGNMENT_BYTES;
    tensors.position(offset);
    long bytes = Arrays.stream(shape).reduce(Float.BYTES, Math::multiplyExact);
    Message tensor = new Message().numbers(1, shape).number(2, FLOAT).number(14, 1);
    tensor.message(13, new Message().text(1, "location").text(2, TENSORS_FILE));
    tensor.message(13, new Message().text(1, "offset").text(2, Long.toString(offset)));
    tensor.message(13, new Message().text(1, "length").text(2, Long.toString(bytes)));
    return initializer(tensor);
  }

  void append(float[] elements) throws IOException {
    ByteBuffer bytes =
        ByteBuffer.allocate(elements.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    bytes.asFloatBuffer().put(elements);
    while (bytes.hasRemaining()) {
      tensors.write(bytes);
    }
  }

  /** Writes the graph, whose one output has the shape [batch, tokens, width]. */
  void finish(String value, String outputName) throws IOException {
    node("Identity", List.of(), List.of(value), outputName);
    graph.message(12, valueInfo(outputName, FLOAT, "batch", "tokens", "width"));
    Message model = new Message().number(1, IR_VERSION).message(7, graph);
    model.message(8, new Message().number(2, OPSET));
    Files.write(folder.resolve(GRAPH_FILE), model.toBytes().toByteArray());
  }

  @Override
  public void close() throws IOException {
    tensors.close();
  }

  private String node(String type, List<Message> attributes, List<String> inputs, String output) {
    Message node = new Message().text(2, output).text(3, type + "_" + output).text(4, type);
    inputs.forEach(input -> node.text(1, input));
    attributes.forEach(attribute -> node.message(5, attribute));
    graph.message(1, node);
    return output;
  }

  private String initializer(Message tensor) {
    String name = nextName();
    graph.message(5, tensor.text(8, name));
    return name;
  }

  private String nextName() {
    return "v" + names++;
  }

  private static Message valueInfo(String name, int type, String... dimensions) {
    Message shape = new Message();
    for (String dimension : dimensions) {
      shape.message(1, new Message().text(2, dimension));
    }
    Message tensorType = new Message().number(1, type).message(2, shape);
    return new Message().text(1, name).message(2, new Message().message(1, tensorType));
  }

  /** A protobuf message without a schema. It is serialised in the order of its field numbers. */
  static final class Message {
    private final UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();

    private Message number(int field, long value) {
      fields.mergeVarintField(field, Math.toIntExact(value));
      return this;
    }

    private Message numbers(int field, long... values) {
      Arrays.stream(values).forEach(value -> number(field, value));
      return this;
    }

    private Message real(int field, float value) {
      fields.mergeField(
          field,
          UnknownFieldSet.Field.newBuilder().addFixed32(Float.floatToIntBits(value)).build());
      return this;
    }

    private Message text(int field, String value) {
      fields.mergeLengthDelimitedField(field, ByteString.copyFromUtf8(value));
      return this;
    }

    private Message message(int field, Message value) {
      fields.mergeLengthDelimitedField(field, value.toBytes());
      return this;
    }

    private ByteString toBytes() {
      return fields.build().toByteString();
    }
  }
}
