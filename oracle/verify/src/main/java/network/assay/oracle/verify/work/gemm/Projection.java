package network.assay.oracle.verify.work.gemm;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.work.OperandGenerator.Matrix;
import network.assay.contracts.protocol.work.RowExpander;

/**
 * The vector v = B·r, where r is the oracle's secret vector. Row i of a claimed product C = A·B is
 * checked as C_i·r = A_i·v.
 *
 * <p>B is generated once as a stream (n²/64 digests) and is not stored. Rows of Bᵀ are processed
 * eight at a time. The 4-bit digits of two rows index a table of 256 precomputed sums, so one
 * lookup replaces two multiplications.
 */
final class Projection {
  private static final int ROWS_AT_ONCE = 8;

  /** Operands are stored as 4-bit digits with this bias: digit = operand + OFFSET. */
  private static final int OFFSET = 8;

  private final long[] v;
  private final long sum;

  private Projection(long[] v) {
    this.v = v;
    long total = 0;
    for (long element : v) {
      total = Mersenne61.add(total, element);
    }
    this.sum = total;
  }

  /** Computes B·r, where the matrix B is generated from the seed. */
  static Projection of(Bytes32 seed, PrivateVector r) {
    int n = r.size();
    long[] digits = new long[n];
    long offset = 0;
    RowExpander expander = new RowExpander(n);
    byte[][] rows = new byte[ROWS_AT_ONCE][n / 2];
    long[][] tables = new long[ROWS_AT_ONCE / 2][256];
    for (int j = 0; j < n; j += ROWS_AT_ONCE) {
      expander.expand(seed, Matrix.B_TRANSPOSED, j, rows);
      for (int row = 0; row < ROWS_AT_ONCE; row++) {
        offset = Mersenne61.add(offset, Mersenne61.times(OFFSET, r.at(j + row)));
      }
      for (int pair = 0; pair < tables.length; pair++) {
        fill(tables[pair], r.at(j + 2 * pair), r.at(j + 2 * pair + 1));
      }
      addRows(digits, rows, tables);
    }
    for (int k = 0; k < n; k++) {
      digits[k] = Mersenne61.subtract(Mersenne61.reduce(digits[k]), offset);
    }
    return new Projection(digits);
  }

  /** Fills the table so that table[16·a + b] = a·first + b·second, for all 4-bit a and b. */
  private static void fill(long[] table, long first, long second) {
    long high = 0;
    for (int a = 0; a < 16; a++) {
      long value = high;
      for (int b = 0; b < 16; b++) {
        table[16 * a + b] = value;
        value = Mersenne61.add(value, second);
      }
      high = Mersenne61.add(high, first);
    }
  }

  /**
   * Multiplies eight rows of Bᵀ by their elements of r, by table lookup, and adds the products to
   * {@code digits}. {@code fold} keeps each sum near 2^61, so no addition overflows 64 bits.
   */
  private static void addRows(long[] digits, byte[][] rows, long[][] tables) {
    byte[] p0 = rows[0];
    byte[] p1 = rows[1];
    byte[] p2 = rows[2];
    byte[] p3 = rows[3];
    byte[] p4 = rows[4];
    byte[] p5 = rows[5];
    byte[] p6 = rows[6];
    byte[] p7 = rows[7];
    long[] t0 = tables[0];
    long[] t1 = tables[1];
    long[] t2 = tables[2];
    long[] t3 = tables[3];
    for (int k = 0; k < p0.length; k++) {
      long even =
          digits[2 * k]
              + t0[high(p0[k], p1[k])]
              + t1[high(p2[k], p3[k])]
              + t2[high(p4[k], p5[k])]
              + t3[high(p6[k], p7[k])];
      long odd =
          digits[2 * k + 1]
              + t0[low(p0[k], p1[k])]
              + t1[low(p2[k], p3[k])]
              + t2[low(p4[k], p5[k])]
              + t3[low(p6[k], p7[k])];
      digits[2 * k] = Mersenne61.fold(even);
      digits[2 * k + 1] = Mersenne61.fold(odd);
    }
  }

  private static int high(byte first, byte second) {
    return (first & 0xf0) | ((second >> 4) & 15);
  }

  private static int low(byte first, byte second) {
    return ((first & 15) << 4) | (second & 15);
  }

  /** Returns the dot product of v and a row of A, given as two 4-bit entries per byte. */
  long times(byte[] packedRow) {
    long digits = 0;
    for (int k = 0; k < packedRow.length; k++) {
      digits = Mersenne61.add(digits, Mersenne61.times((packedRow[k] >> 4) & 15, v[2 * k]));
      digits = Mersenne61.add(digits, Mersenne61.times(packedRow[k] & 15, v[2 * k + 1]));
    }
    return Mersenne61.subtract(digits, Mersenne61.times(OFFSET, sum));
  }
}
