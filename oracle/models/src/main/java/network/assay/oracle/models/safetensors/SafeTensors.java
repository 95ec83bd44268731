package network.assay.oracle.models.safetensors;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import network.assay.oracle.inference.manifest.ModelException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Memory-mapped safetensors files. Headers are untrusted and are checked on opening. */
public final class SafeTensors implements AutoCloseable {
  private static final int HEADER_BYTES_MAX = 32 << 20;
  private static final int DIMENSIONS_MAX = 8;
  private static final Map<String, Integer> FLOAT_BYTES = Map.of("F32", 4, "F16", 2, "BF16", 2);
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  private record Tensor(String dtype, long[] shape, long elements, MemorySegment data) {}

  private final Arena arena = Arena.ofShared();
  private final Map<String, Tensor> tensors = new TreeMap<>();

  private SafeTensors() {}

  /** Opens one file, or all shards of a model. */
  public static SafeTensors open(List<Path> files) {
    return open(files, FileChannel.MapMode.READ_ONLY, Set.of(StandardOpenOption.READ));
  }

  /** Opens a file whose {@link #raw} tensors can be changed in place. */
  public static SafeTensors openForWriting(Path file) {
    return open(
        List.of(file),
        FileChannel.MapMode.READ_WRITE,
        Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
  }

  private static SafeTensors open(
      List<Path> files, FileChannel.MapMode mode, Set<StandardOpenOption> options) {
    SafeTensors opened = new SafeTensors();
    for (Path file : files) {
      try (FileChannel channel = FileChannel.open(file, options)) {
        opened.index(channel.map(mode, 0, channel.size(), opened.arena));
      } catch (IOException | JacksonException | ArithmeticException | IndexOutOfBoundsException e) {
        opened.close();
        String cause = e instanceof IOException ? e.getMessage() : "it is truncated or damaged";
        throw new ModelException(
            "Cannot read the safetensors file " + file + ": " + cause + ".", e);
      }
    }
    return opened;
  }

  private void index(MemorySegment file) throws IOException {
    long headerBytes =
        file.get(ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN), 0);
    if (headerBytes < 2 || headerBytes > HEADER_BYTES_MAX) {
      throw new IOException("it has no safetensors header");
    }
    JsonNode header = JSON.readTree(file.asSlice(8, headerBytes).toArray(ValueLayout.JAVA_BYTE));
    MemorySegment data = file.asSlice(8 + headerBytes);
    long unclaimedBytes = data.byteSize();
    for (Map.Entry<String, JsonNode> field : header.properties()) {
      if (!field.getKey().equals("__metadata__")) {
        Tensor tensor = parse(field.getValue(), data);
        unclaimedBytes -= tensor.data().byteSize();
        // Overlapping tensors would let a small file convert into a huge one.
        if (unclaimedBytes < 0 || tensors.put(field.getKey(), tensor) != null) {
          throw new IOException("the tensor " + field.getKey() + " overlaps or repeats another");
        }
      }
    }
  }

  private static Tensor parse(JsonNode entry, MemorySegment data) throws IOException {
    String dtype = entry.path("dtype").stringValue("");
    long[] shape = entry.path("shape").valueStream().mapToLong(JsonNode::longValue).toArray();
    long elements = Arrays.stream(shape).reduce(1, Math::multiplyExact);
    long start = entry.path("data_offsets").path(0).longValue();
    long bytes = Math.subtractExact(entry.path("data_offsets").path(1).longValue(), start);
    Integer width = FLOAT_BYTES.get(dtype);
    if (shape.length > DIMENSIONS_MAX
        || Arrays.stream(shape).anyMatch(size -> size < 0)
        || (width != null && Math.multiplyExact(elements, (long) width) != bytes)) {
      throw new IOException("a tensor's shape does not match its size");
    }
    return new Tensor(dtype, shape, elements, data.asSlice(start, bytes));
  }

  /** The names of all tensors, sorted. */
  public Set<String> names() {
    return Collections.unmodifiableSet(tensors.keySet());
  }

  /** The dimensions, outermost first. */
  public long[] shape(String name) {
    return tensor(name).shape().clone();
  }

  /** The element type as the file names it, such as {@code BF16}. */
  public String dtype(String name) {
    return tensor(name).dtype();
  }

  /** The tensor's little-endian bytes, valid until {@link #close}. */
  public MemorySegment raw(String name) {
    return tensor(name).data();
  }

  /** A whole F32, F16 or BF16 tensor. */
  public float[] floats(String name) {
    long elements = tensor(name).elements();
    if (elements > Integer.MAX_VALUE / 4) {
      throw new ModelException("The tensor " + name + " is too large to load at once.");
    }
    return floats(name, 0, (int) elements);
  }

  /** A range of the elements of an F32, F16 or BF16 tensor. */
  public float[] floats(String name, long first, int count) {
    Tensor tensor = tensor(name);
    Integer width = FLOAT_BYTES.get(tensor.dtype());
    if (width == null) {
      throw new ModelException(
          "The tensor %s has type %s, but only F32, F16 and BF16 are supported."
              .formatted(name, tensor.dtype()));
    }
    MemorySegment range = tensor.data().asSlice(first * width, (long) count * width);
    if (width == Float.BYTES) {
      return range.toArray(ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN));
    }
    short[] halves =
        range.toArray(ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN));
    boolean bfloat = tensor.dtype().equals("BF16");
    float[] values = new float[count];
    for (int i = 0; i < count; i++) {
      values[i] = bfloat ? Float.intBitsToFloat(halves[i] << 16) : Float.float16ToFloat(halves[i]);
    }
    return values;
  }

  private Tensor tensor(String name) {
    Tensor tensor = tensors.get(name);
    if (tensor == null) {
      throw new ModelException("The model's weights have no tensor " + name + ".");
    }
    return tensor;
  }

  @Override
  public void close() {
    arena.close();
  }
}
