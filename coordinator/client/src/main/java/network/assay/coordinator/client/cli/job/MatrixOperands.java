package network.assay.coordinator.client.cli.job;

import java.util.Arrays;
import network.assay.contracts.protocol.matrix.MatrixInput;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.numpy.Npy;

/**
 * Two matrices in a job's format: square, and padded with zeros to a multiple of 64 rows.
 *
 * @param rows the number of rows of the unpadded product
 * @param columns the number of columns of the unpadded product
 */
record MatrixOperands(MatrixInput input, int rows, int columns) {
  /** The most rows and columns that fit in a 256 KiB input, at half a byte for each entry. */
  static final int SIZE_MAX = 512;

  private static final int GRAIN = 64;

  /** Pads two matrices, and rejects those that cannot be multiplied or do not fit in a job. */
  static MatrixOperands of(Npy a, Npy b) {
    if (a.columns() != b.rows()) {
      throw new ConsumerException(
          "WRONG_SHAPE",
          "Cannot multiply a %s matrix by a %s matrix. The first needs as many columns as the second has rows."
              .formatted(a.shape(), b.shape()));
    }
    int most = Math.max(a.rows(), Math.max(a.columns(), b.columns()));
    if (most > SIZE_MAX) {
      throw new ConsumerException(
          "TOO_LARGE",
          "A matrix may have at most %d rows and columns. Multiply %s times %s in blocks."
              .formatted(SIZE_MAX, a.shape(), b.shape()));
    }
    int n = Math.ceilDiv(most, GRAIN) * GRAIN;
    return new MatrixOperands(MatrixInput.given(square(a, n), square(b, n)), a.rows(), b.columns());
  }

  private static int[][] square(Npy from, int n) {
    int[][] out = new int[n][n];
    for (int i = 0; i < from.rows(); i++) {
      for (int j = 0; j < from.columns(); j++) {
        long operand = from.integer(i, j);
        if (operand < -8 || operand > 7) {
          throw new ConsumerException(
              "OUT_OF_RANGE",
              "Expected integers from -8 to 7, but got %d in row %d, column %d of a %s matrix."
                  .formatted(operand, i, j, from.shape()));
        }
        out[i][j] = (int) operand;
      }
    }
    return out;
  }

  int[][] cut(int[][] product) {
    return Arrays.stream(product)
        .limit(rows)
        .map(row -> Arrays.copyOf(row, columns))
        .toArray(int[][]::new);
  }
}
