package network.assay.contracts.protocol.matrix;

import java.util.Arrays;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.work.OperandGenerator;
import network.assay.contracts.protocol.work.OperandGenerator.Matrix;

/** The operands of one round of C = A·B, by packed rows (see {@link OperandGenerator}). */
public interface Operands {

  int n();

  /**
   * Returns a packed row.
   *
   * @param row the zero-based index of a row of A or Bᵀ
   * @return n/2 bytes
   */
  byte[] row(Matrix matrix, int row);

  /** Returns the seed that generates the operands, or empty if the consumer supplied them. */
  default Optional<Bytes32> seed() {
    return Optional.empty();
  }

  static Operands of(Bytes32 seed, int n) {
    return new Operands() {
      @Override
      public Optional<Bytes32> seed() {
        return Optional.of(seed);
      }

      @Override
      public int n() {
        return n;
      }

      @Override
      public byte[] row(Matrix matrix, int row) {
        return OperandGenerator.packedRow(seed, matrix, row, n);
      }
    };
  }

  /**
   * Returns operands that the consumer supplied.
   *
   * @param packed the n rows of A, then those of Bᵀ
   */
  static Operands given(byte[] packed, int n) {
    return new Operands() {
      @Override
      public int n() {
        return n;
      }

      @Override
      public byte[] row(Matrix matrix, int row) {
        int from = (matrix == Matrix.A ? row : n + row) * (n / 2);
        return Arrays.copyOfRange(packed, from, from + n / 2);
      }
    };
  }

  default int entry(int i, int j) {
    return OperandGenerator.entry(row(Matrix.A, i), row(Matrix.B_TRANSPOSED, j));
  }

  /** Unpacks a row that holds two operands per byte, each in [-8, 7]. */
  static int[] unpacked(byte[] packed) {
    int[] operands = new int[packed.length * 2];
    for (int k = 0; k < packed.length; k++) {
      operands[2 * k] = (packed[k] >> 4 & 15) - 8;
      operands[2 * k + 1] = (packed[k] & 15) - 8;
    }
    return operands;
  }
}
