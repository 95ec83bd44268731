package network.assay.oracle.verify.work;

/**
 * Pools a passage's rows into its embedding, with the same bits on every machine.
 *
 * <p>Each dimension is summed in double precision in token order, and divided by the token count.
 * The squares of these means are summed in dimension order. Each mean is then divided by the square
 * root of that sum, and only then rounded to single precision. Java guarantees that these
 * operations are neither fused nor reordered.
 */
public final class Pooling {

  private Pooling() {}

  /**
   * Returns the mean of the tokens' vectors, scaled to an L2 norm of one.
   *
   * @param rows one finite vector per token, all of the same length
   * @throws IllegalArgumentException if there is no row, rows differ in length, or the mean is zero
   *     or not finite
   */
  public static float[] embedding(float[][] rows) {
    if (rows.length == 0 || rows[0].length == 0) {
      throw new IllegalArgumentException(
          "expected at least one row with one dimension to pool, got none");
    }
    double[] mean = mean(rows);
    double squares = 0;
    for (double value : mean) {
      squares += value * value;
    }
    double norm = Math.sqrt(squares);
    if (!(norm > 0) || Double.isInfinite(norm)) {
      throw new IllegalArgumentException(
          "expected a mean with a finite length above zero, got length " + norm);
    }
    float[] embedding = new float[mean.length];
    for (int d = 0; d < mean.length; d++) {
      embedding[d] = (float) (mean[d] / norm);
    }
    return embedding;
  }

  private static double[] mean(float[][] rows) {
    double[] mean = new double[rows[0].length];
    for (float[] row : rows) {
      if (row.length != mean.length) {
        throw new IllegalArgumentException(
            "expected rows of " + mean.length + " dimensions, got one of " + row.length);
      }
      for (int d = 0; d < mean.length; d++) {
        mean[d] += row[d];
      }
    }
    for (int d = 0; d < mean.length; d++) {
      mean[d] /= rows.length;
    }
    return mean;
  }
}
