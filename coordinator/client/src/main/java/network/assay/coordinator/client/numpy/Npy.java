package network.assay.coordinator.client.numpy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.NpyWriter;

/**
 * An array of numbers from a {@code .npy} file, as {@code numpy.save} writes it (NumPy Enhancement
 * Proposal 1; versions 1 to 3 of the format).
 */
public final class Npy {
  /** The file size limit. It fits a job's largest matrix, even with entries saved as int64. */
  private static final long BYTES_MAX = 4L << 20;

  private static final byte[] MAGIC = {(byte) 0x93, 'N', 'U', 'M', 'P', 'Y'};
  private static final Pattern TYPE =
      Pattern.compile("'descr':\\s*'([<>|=])(i1|i2|i4|i8|u1|u2|u4|f4|f8|b1)'");
  private static final Pattern SHAPE = Pattern.compile("'shape':\\s*\\(([0-9, ]*)\\)");
  private static final Pattern BY_COLUMNS = Pattern.compile("'fortran_order':\\s*True");

  private final String name;
  private final String type;
  private final int[] shape;
  private final boolean byColumns;
  private final ByteBuffer data;

  private Npy(String name, String type, int[] shape, boolean byColumns, ByteBuffer data) {
    this.name = name;
    this.type = type;
    this.shape = shape;
    this.byColumns = byColumns;
    this.data = data;
  }

  public static Npy read(Path file) {
    byte[] bytes;
    try {
      long size = Files.size(file);
      if (size > BYTES_MAX) {
        throw new ConsumerException(
            "INPUT_SIZE", "%s has %d bytes, but the limit is %d.".formatted(file, size, BYTES_MAX));
      }
      bytes = Files.readAllBytes(file);
    } catch (IOException e) {
      throw ConsumerException.unreadable(file, e);
    }
    return parse(file.toString(), bytes);
  }

  /** Parses an untrusted file. {@code name} is used only in error messages. */
  static Npy parse(String name, byte[] bytes) {
    boolean known =
        bytes.length >= 12
            && Arrays.equals(Arrays.copyOf(bytes, MAGIC.length), MAGIC)
            && bytes[6] >= 1
            && bytes[6] <= 3;
    if (!known) {
      throw new ConsumerException(
          "NOT_NPY", name + " is not a .npy file. Create one with numpy.save(\"x.npy\", array).");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    int from = bytes[6] == 1 ? 10 : 12;
    long length = bytes[6] == 1 ? in.getShort(8) & 0xffff : in.getInt(8) & 0xffffffffL;
    if (from + length > bytes.length) {
      throw new ConsumerException("NOT_NPY", name + " ends within its header.");
    }
    String header = new String(bytes, from, (int) length, ISO_8859_1);
    Matcher type = TYPE.matcher(header);
    Matcher shape = SHAPE.matcher(header);
    if (!type.find() || !shape.find()) {
      throw new ConsumerException(
          "UNKNOWN_DTYPE",
          "%s must contain integers or floats, not %s.".formatted(name, header.strip()));
    }
    ByteBuffer data =
        in.position(from + (int) length)
            .slice()
            .order(type.group(1).equals(">") ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
    int[] sizes = sizes(name, shape.group(1));
    long want = width(type.group(2));
    for (int size : sizes) {
      want = Math.min(BYTES_MAX + 1, want * size);
    }
    if (want != data.remaining()) {
      throw new ConsumerException(
          "NOT_NPY",
          "%s needs %d bytes of data for its shape, but has %d."
              .formatted(name, want, data.remaining()));
    }
    return new Npy(name, type.group(2), sizes, BY_COLUMNS.matcher(header).find(), data);
  }

  private static int[] sizes(String name, String text) {
    try {
      return Arrays.stream(text.split(",", -1))
          .map(String::strip)
          .filter(part -> !part.isEmpty())
          .mapToInt(Integer::parseInt)
          .toArray();
    } catch (NumberFormatException e) {
      throw new ConsumerException("NOT_NPY", name + " has a shape out of bounds: " + text, e);
    }
  }

  private static int width(String type) {
    return type.charAt(1) - '0';
  }

  public String shape() {
    return Arrays.stream(shape).mapToObj(String::valueOf).collect(Collectors.joining("×"));
  }

  /** Returns the number of rows, and throws if the array is not a matrix. */
  public int rows() {
    return matrix()[0];
  }

  public int columns() {
    return matrix()[1];
  }

  private int[] matrix() {
    if (shape.length != 2 || shape[0] == 0 || shape[1] == 0) {
      throw new ConsumerException(
          "WRONG_SHAPE",
          "%s must be a matrix (rows × columns), but has shape (%s).".formatted(name, shape()));
    }
    return shape;
  }

  /** Returns the elements of a one-dimensional integer array, and throws for any other array. */
  public long[] integers() {
    if (shape.length != 1) {
      throw new ConsumerException(
          "WRONG_SHAPE",
          "%s must be one row of numbers, but has shape (%s).".formatted(name, shape()));
    }
    long[] out = new long[shape[0]];
    for (int i = 0; i < out.length; i++) {
      out[i] = integer(i);
    }
    return out;
  }

  private int place(int row, int column) {
    return byColumns ? column * rows() + row : row * columns() + column;
  }

  /** Returns an entry of an integer matrix, and throws if the matrix holds floats. */
  public long integer(int row, int column) {
    return integer(place(row, column));
  }

  private long integer(int at) {
    return switch (type) {
      case "i1" -> data.get(at);
      case "u1", "b1" -> data.get(at) & 0xff;
      case "i2" -> data.getShort(2 * at);
      case "u2" -> data.getShort(2 * at) & 0xffff;
      case "i4" -> data.getInt(4 * at);
      case "u4" -> data.getInt(4 * at) & 0xffffffffL;
      case "i8" -> data.getLong(8 * at);
      default ->
          throw new ConsumerException(
              "UNKNOWN_DTYPE",
              "%s must contain integers, not %s. Use array.astype(int8).".formatted(name, type));
    };
  }

  public float real(int row, int column) {
    int at = place(row, column);
    return switch (type) {
      case "f4" -> data.getFloat(4 * at);
      case "f8" -> (float) data.getDouble(8 * at);
      default -> integer(at);
    };
  }

  public static byte[] of(int[][] rows) {
    return NpyWriter.of(rows);
  }

  public static byte[] of(double[] numbers, int... shape) {
    return NpyWriter.of(numbers, shape);
  }
}
