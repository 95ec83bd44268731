package network.assay.oracle.models.gguf;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import network.assay.oracle.inference.manifest.ModelException;

/** The key-value pairs at the start of a GGUF file, in order. */
public final class GgufMetadata {
  static final int MAGIC = 0x46554747;
  static final int VERSION = 3;

  private static final int UINT32 = 4;
  private static final int INT32 = 5;
  private static final int FLOAT32 = 6;
  private static final int BOOL = 7;
  private static final int STRING = 8;
  private static final int ARRAY = 9;

  /** The size of a value by type; 0 for strings and arrays. */
  private static final int[] WIDTHS = {1, 1, 2, 2, 4, 4, 4, 1, 0, 0, 8, 8, 8};

  private static final int BYTES_MAX = 128 << 20;
  private static final int KEYS_MAX = 4096;

  /** Each value as the file encodes it: its type, then its content. */
  private final Map<String, byte[]> values = new LinkedHashMap<>();

  /** Reads the metadata of an untrusted file. */
  public static GgufMetadata read(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file);
        Arena arena = Arena.ofConfined()) {
      long bytes = Math.min(channel.size(), BYTES_MAX);
      return read(
          channel
              .map(FileChannel.MapMode.READ_ONLY, 0, bytes, arena)
              .asByteBuffer()
              .order(ByteOrder.LITTLE_ENDIAN));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new ModelException(
          file.getFileName() + " is not a GGUF file of version 2 or 3, or it is damaged.", e);
    }
  }

  private static GgufMetadata read(ByteBuffer in) {
    require(in.getInt() == MAGIC && Set.of(2, VERSION).contains(in.getInt()));
    long tensors = in.getLong();
    int keys = length(in);
    require(keys <= KEYS_MAX);
    GgufMetadata metadata = new GgufMetadata();
    for (int i = 0; i < keys; i++) {
      String key = string(in);
      int start = in.position();
      int type = in.getInt();
      if (type == ARRAY) {
        skip(in, in.getInt(), length(in));
      } else {
        skip(in, type, 1);
      }
      byte[] value = new byte[in.position() - start];
      in.get(start, value);
      require(metadata.values.put(key, value) == null);
    }
    // The first part of a split file may hold only the metadata.
    require(tensors > 0 || metadata.values.containsKey("split.count"));
    return metadata;
  }

  private static void skip(ByteBuffer in, int type, int count) {
    require(type >= 0 && type < WIDTHS.length && type != ARRAY);
    for (int i = 0; i < count; i++) {
      int bytes = type == STRING ? length(in) : WIDTHS[type];
      in.position(in.position() + bytes);
    }
  }

  private static int length(ByteBuffer in) {
    long length = in.getLong();
    require(length >= 0 && length <= in.remaining());
    return (int) length;
  }

  private static String string(ByteBuffer in) {
    byte[] text = new byte[length(in)];
    in.get(text);
    return new String(text, StandardCharsets.UTF_8);
  }

  private static void require(boolean valid) {
    if (!valid) {
      throw new IllegalArgumentException("Malformed GGUF metadata.");
    }
  }

  public Optional<String> string(String key) {
    return content(key, STRING).map(GgufMetadata::string);
  }

  public Optional<Integer> integer(String key) {
    return content(key, UINT32).or(() -> content(key, INT32)).map(ByteBuffer::getInt);
  }

  public Optional<List<String>> strings(String key) {
    return array(key, STRING, GgufMetadata::string);
  }

  public Optional<List<Integer>> integers(String key) {
    return array(key, INT32, ByteBuffer::getInt);
  }

  private <T> Optional<List<T>> array(String key, int type, Function<ByteBuffer, T> item) {
    return content(key, ARRAY)
        .filter(array -> array.getInt() == type)
        .map(array -> IntStream.range(0, length(array)).mapToObj(_ -> item.apply(array)).toList());
  }

  Optional<Integer> arrayLength(String key) {
    return content(key, ARRAY).map(array -> (int) array.getLong(2 * Integer.BYTES));
  }

  private Optional<ByteBuffer> content(String key, int type) {
    return Optional.ofNullable(values.get(key))
        .map(value -> ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN))
        .filter(value -> value.getInt() == type);
  }

  GgufMetadata putString(String key, String value) {
    return put(key, new GgufEncoder().int32(STRING).string(value));
  }

  GgufMetadata putInteger(String key, int value) {
    return put(key, new GgufEncoder().int32(UINT32).int32(value));
  }

  GgufMetadata putFloat(String key, double value) {
    return put(key, new GgufEncoder().int32(FLOAT32).int32(Float.floatToIntBits((float) value)));
  }

  GgufMetadata putBoolean(String key, boolean value) {
    return put(key, new GgufEncoder().int32(BOOL).raw(new byte[] {(byte) (value ? 1 : 0)}));
  }

  GgufMetadata putStrings(String key, List<String> strings) {
    GgufEncoder out = new GgufEncoder().int32(ARRAY).int32(STRING).int64(strings.size());
    strings.forEach(out::string);
    return put(key, out);
  }

  GgufMetadata putIntegers(String key, int[] integers) {
    GgufEncoder out = new GgufEncoder().int32(ARRAY).int32(INT32).int64(integers.length);
    Arrays.stream(integers).forEach(out::int32);
    return put(key, out);
  }

  private GgufMetadata put(String key, GgufEncoder value) {
    values.put(key, value.toArray());
    return this;
  }

  /** Copies the pairs whose keys start with the prefix. */
  GgufMetadata putAll(GgufMetadata other, String prefix) {
    other.values.forEach((key, value) -> {
      if (key.startsWith(prefix)) {
        values.put(key, value);
      }
    });
    return this;
  }

  /** Appends the number of pairs and the pairs. */
  void encode(GgufEncoder out) {
    out.int64(values.size());
    values.forEach((key, value) -> out.string(key).raw(value));
  }
}
