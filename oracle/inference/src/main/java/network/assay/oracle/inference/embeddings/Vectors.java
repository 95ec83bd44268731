package network.assay.oracle.inference.embeddings;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.Locale;

/** The output encoding, which is every vector as little-endian floats, and the audit's metric. */
public final class Vectors {
  /** The smallest divisor of PyTorch's {@code normalize}. */
  public static final double NORM_MIN = 1e-12;

  private Vectors() {}

  public static byte[] encode(float[][] vectors) {
    ByteBuffer bytes = ByteBuffer.allocate(vectors.length * vectors[0].length * Float.BYTES);
    FloatBuffer floats = bytes.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer();
    Arrays.stream(vectors).forEach(floats::put);
    return bytes.array();
  }

  public static float[] decode(byte[] output, int index, int dimensions) {
    float[] vector = new float[dimensions];
    ByteBuffer.wrap(output)
        .order(ByteOrder.LITTLE_ENDIAN)
        .asFloatBuffer()
        .get(index * dimensions, vector);
    return vector;
  }

  public static double norm(float[] vector) {
    double squares = 0;
    for (double value : vector) {
      squares += value * value;
    }
    return Math.sqrt(squares);
  }

  public static boolean isFinite(float[] vector) {
    return Double.isFinite(norm(vector));
  }

  /** The relative L2 distance: the length of the difference over the length of the reference. */
  public static double distance(float[] vector, float[] reference) {
    double squares = 0;
    for (int i = 0; i < reference.length; i++) {
      double difference = (double) vector[i] - reference[i];
      squares += difference * difference;
    }
    return Math.sqrt(squares) / Math.max(norm(reference), NORM_MIN);
  }

  /** A distance for people. */
  public static String format(double distance) {
    return String.format(Locale.ROOT, "%.1e", distance);
  }
}
