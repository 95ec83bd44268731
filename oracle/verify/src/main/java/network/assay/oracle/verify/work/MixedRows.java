package network.assay.oracle.verify.work;

import java.nio.charset.StandardCharsets;
import network.assay.contracts.protocol.Keccak;

/**
 * Computes the rows that a provider commits to for a passage of text (docs/PROTOCOL.md, 4). Each
 * row adds or subtracts the model's last hidden state of every token, so any sampled row tests the
 * whole passage.
 *
 * <p>A rounding outlier in one state is averaged out, while a wrong token affects every sum even if
 * it leaves most states of a long passage unchanged (decision 0015).
 *
 * <p>For T tokens with the states x(u), row t is the sum over all u of ±x(u) / (‖x(u)‖·√T), so its
 * norm is about one. The sign is negative if bitCount(t AND u) plus u's sign bit is odd.
 */
public final class MixedRows {

  /** Fixed pseudo-random sign bits. Token u uses bit u mod 256, most significant bit first. */
  private static final byte[] SIGNS =
      Keccak.hash("assay/rows/v1".getBytes(StandardCharsets.UTF_8)).toArray();

  private MixedRows() {}

  /**
   * Computes the mixed rows in double precision, and rounds once. A zero state adds nothing.
   *
   * @param lastHidden the last hidden state of each token; non-empty, rectangular and finite
   * @return the mixed rows, in the same shape
   */
  public static float[][] of(float[][] lastHidden) {
    int tokens = lastHidden.length;
    double[][] sums = new double[Integer.highestOneBit(2 * tokens - 1)][lastHidden[0].length];
    for (int u = 0; u < tokens; u++) {
      scale(lastHidden[u], Math.sqrt(tokens), isMinus(u), sums[u]);
    }
    for (int bit = 1; bit < sums.length; bit <<= 1) {
      for (int t = 0; t < sums.length; t++) {
        if ((t & bit) == 0) {
          sumAndDifference(sums[t], sums[t | bit]);
        }
      }
    }
    float[][] mixed = new float[tokens][lastHidden[0].length];
    for (int t = 0; t < tokens; t++) {
      for (int d = 0; d < mixed[t].length; d++) {
        mixed[t][d] = (float) sums[t][d];
      }
    }
    return mixed;
  }

  private static boolean isMinus(int u) {
    return (SIGNS[u / 8 % SIGNS.length] >> (7 - u % 8) & 1) == 1;
  }

  private static void scale(float[] row, double by, boolean minus, double[] to) {
    double squares = 0;
    for (float value : row) {
      squares += (double) value * value;
    }
    double length = squares == 0 ? 1 : Math.sqrt(squares) * by;
    for (int d = 0; d < to.length; d++) {
      to[d] = (minus ? -row[d] : row[d]) / length;
    }
  }

  private static void sumAndDifference(double[] a, double[] b) {
    for (int d = 0; d < a.length; d++) {
      double first = a[d];
      a[d] = first + b[d];
      b[d] = first - b[d];
    }
  }
}
