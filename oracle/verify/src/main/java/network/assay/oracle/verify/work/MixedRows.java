package network.assay.oracle.verify.work;

import java.nio.charset.StandardCharsets;
import network.assay.contracts.protocol.Keccak;

/**
 * Mixes a passage's last hidden states into the rows that a provider commits to (docs/PROTOCOL.md,
 * 4). Each row is a signed sum of all states, so any sampled row tests the whole passage.
 *
 * <p>A rounding outlier in one state is averaged out, while a wrong token affects every sum even if
 * it leaves most states of a long passage unchanged (decision 0015).
 *
 * <p>Row t of T is the sum over all tokens u of ±x(u) / (‖x(u)‖·√T), so its norm is about one. The
 * sign is negative if the number of set bits in (t AND u), plus token u's sign bit, is odd.
 */
public final class MixedRows {

  /** The tokens' sign bits. Token u uses bit u mod 256, counted from the most significant. */
  private static final byte[] SIGNS =
      Keccak.hash("assay/rows/v1".getBytes(StandardCharsets.UTF_8)).toArray();

  private MixedRows() {}

  /**
   * Mixes the rows in double precision with T·log T row additions, and rounds once at the end.
   *
   * @param lastHidden [tokens][dim], non-empty, rectangular and finite; a zero row adds nothing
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
