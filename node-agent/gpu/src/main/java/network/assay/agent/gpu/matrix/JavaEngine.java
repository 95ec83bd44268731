package network.assay.agent.gpu.matrix;

import java.util.List;
import network.assay.contracts.protocol.matrix.Operands;
import network.assay.contracts.protocol.work.OperandGenerator;
import network.assay.contracts.protocol.work.OperandGenerator.Matrix;

/**
 * The reference engine and the last fallback: plain Java on one thread.
 *
 * <p>Sums are floats, so that the JIT compiler can use vector instructions. Every sum is an integer
 * below 2^24, so none is rounded. Matrix B is unpacked in panels of 512 columns.
 */
public final class JavaEngine extends CpuEngine {
  private static final int PANEL = 512;
  private static final int ROWS = 32;
  private static final int DEPTH = 64;
  private static final int AT_ONCE = 8;

  @Override
  public String describe() {
    return "plain Java on " + System.getProperty("os.arch");
  }

  @Override
  public boolean isTuned() {
    return false;
  }

  @Override
  void product(Operands operands, List<Integer> rows, Pieces pieces) {
    int n = operands.n();
    for (int column = 0; column < n; column += PANEL) {
      float[][] b = panel(operands, column);
      for (int from = 0; from < rows.size(); from += ROWS) {
        List<Integer> some = rows.subList(from, Math.min(from + ROWS, rows.size()));
        float[][] a = new float[some.size()][n];
        for (int i = 0; i < a.length; i++) {
          expand(operands.row(Matrix.A, some.get(i)), a[i]);
        }
        int[][] entries = multiply(a, b);
        for (int i = 0; i < a.length; i++) {
          pieces.take(from + i, column, entries[i]);
        }
      }
    }
  }

  /** Unpacks up to 512 columns of B from {@code column} on, indexed as [row][column]. */
  private static float[][] panel(Operands operands, int column) {
    int n = operands.n();
    int width = Math.min(PANEL, n - column);
    float[][] b = new float[n][width];
    float[] expanded = new float[n];
    for (int j = 0; j < width; j++) {
      expand(operands.row(Matrix.B_TRANSPOSED, column + j), expanded);
      for (int k = 0; k < n; k++) {
        b[k][j] = expanded[k];
      }
    }
    return b;
  }

  private static void expand(byte[] packed, float[] to) {
    for (int k = 0; k < to.length; k++) {
      to[k] = OperandGenerator.operand(packed, k);
    }
  }

  /** Computes a·b in blocks of B's rows, so that each block stays in the CPU cache. */
  private static int[][] multiply(float[][] a, float[][] b) {
    float[][] sums = new float[a.length][b[0].length];
    for (int from = 0; from < b.length; from += DEPTH) {
      for (int row = 0; row < a.length; row++) {
        for (int k = from; k < from + DEPTH; k += AT_ONCE) {
          addEight(sums[row], a[row], b, k);
        }
      }
    }
    int[][] entries = new int[a.length][b[0].length];
    for (int row = 0; row < a.length; row++) {
      for (int j = 0; j < entries[row].length; j++) {
        entries[row][j] = (int) sums[row][j];
      }
    }
    return entries;
  }

  /** Processes eight rows of B at once, with one load and store of each sum. */
  private static void addEight(float[] sums, float[] a, float[][] b, int k) {
    float a0 = a[k];
    float a1 = a[k + 1];
    float a2 = a[k + 2];
    float a3 = a[k + 3];
    float a4 = a[k + 4];
    float a5 = a[k + 5];
    float a6 = a[k + 6];
    float a7 = a[k + 7];
    float[] b0 = b[k];
    float[] b1 = b[k + 1];
    float[] b2 = b[k + 2];
    float[] b3 = b[k + 3];
    float[] b4 = b[k + 4];
    float[] b5 = b[k + 5];
    float[] b6 = b[k + 6];
    float[] b7 = b[k + 7];
    for (int j = 0; j < sums.length; j++) {
      sums[j] +=
          a0 * b0[j]
              + a1 * b1[j]
              + a2 * b2[j]
              + a3 * b3[j]
              + a4 * b4[j]
              + a5 * b5[j]
              + a6 * b6[j]
              + a7 * b7[j];
    }
  }

  @Override
  public void close() {
    // This engine holds no resources.
  }
}
