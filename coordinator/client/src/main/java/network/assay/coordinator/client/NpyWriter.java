package network.assay.coordinator.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.stream.Collectors;

/** Writes arrays in version 1.0 of NumPy's file format. */
public final class NpyWriter {
  private static final byte[] MAGIC = {(byte) 0x93, 'N', 'U', 'M', 'P', 'Y'};

  private NpyWriter() {}

  /** Encodes a matrix of 32-bit integers as a file. */
  public static byte[] of(int[][] rows) {
    int columns = rows[0].length;
    byte[] header = header("<i4", rows.length, columns);
    ByteBuffer out =
        ByteBuffer.allocate(header.length + Integer.BYTES * rows.length * columns)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put(header);
    for (int[] row : rows) {
      for (int entry : row) {
        out.putInt(entry);
      }
    }
    return out.array();
  }

  /**
   * Encodes an array of doubles as a file.
   *
   * @param numbers the elements in row-major order
   */
  public static byte[] of(double[] numbers, int... shape) {
    byte[] header = header("<f8", shape);
    ByteBuffer out =
        ByteBuffer.allocate(header.length + Double.BYTES * numbers.length)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put(header);
    for (double number : numbers) {
      out.putDouble(number);
    }
    return out.array();
  }

  /** Returns the file header for a float32 matrix. The caller appends the little-endian rows. */
  public static byte[] floatHeader(int rows, int columns) {
    return header("<f4", rows, columns);
  }

  private static byte[] header(String type, int... shape) {
    String sizes = Arrays.stream(shape).mapToObj(String::valueOf).collect(Collectors.joining(", "));
    String text =
        "{'descr': '%s', 'fortran_order': False, 'shape': (%s%s), }"
            .formatted(type, sizes, shape.length == 1 ? "," : "");
    int length = Math.ceilDiv(10 + text.length() + 1, 64) * 64; // .npy aligns data to 64 bytes
    return ByteBuffer.allocate(length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(MAGIC)
        .put((byte) 1)
        .put((byte) 0)
        .putShort((short) (length - 10))
        .put(text.getBytes(ISO_8859_1))
        .put(" ".repeat(length - 10 - text.length() - 1).getBytes(ISO_8859_1))
        .put((byte) '\n')
        .array();
  }
}
