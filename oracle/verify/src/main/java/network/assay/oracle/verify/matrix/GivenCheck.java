package network.assay.oracle.verify.matrix;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.SortedSet;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.matrix.MatrixInput;
import network.assay.contracts.protocol.matrix.Operands;
import network.assay.contracts.protocol.work.MatrixDraw;
import network.assay.contracts.protocol.work.MatrixOpening;
import network.assay.contracts.protocol.work.MatrixRoots;
import network.assay.contracts.protocol.work.OperandGenerator.Matrix;
import network.assay.oracle.verify.Finding;

/**
 * Checks that the opened rows were committed and belong to the product of the consumer's own
 * matrices. Each row is recomputed with n² multiplications, so that a rejection names the wrong
 * entry.
 */
final class GivenCheck {
  private final WorkCommit commit;
  private final Operands operands;
  private final int n;

  private GivenCheck(WorkCommit commit, MatrixInput input) {
    this.commit = commit;
    this.operands = input.operands(commit.jobId(), 0, Bytes32.ZERO);
    this.n = input.n();
  }

  /**
   * Checks an opening.
   *
   * @param opening an encoded {@link MatrixOpening}; the caller must verify the device's signature
   */
  static Finding check(WorkCommit commit, MatrixInput input, MatrixDraw draw, byte[] opening) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(opening))) {
      return new GivenCheck(commit, input).checkRound(draw.rows().values().iterator().next(), in);
    } catch (ProtocolException refused) {
      return Finding.refused(refused, "the rows that were drawn");
    } catch (IOException e) {
      throw new UncheckedIOException("an array cannot fail", e);
    }
  }

  private Finding checkRound(SortedSet<Integer> drawn, DataInputStream in) throws IOException {
    MatrixOpening.Proved round = MatrixOpening.readRound(in, 0).root();
    Bytes32 leaf = MatrixRoots.roundLeaf(round.root());
    if (!Merkle.verify(leaf, 0, 1, round.path(), commit.workRoot())) {
      return Finding.rejected("WRONG_ROUND_PATH", "another root", commit.workRoot());
    }
    int[][] b = new int[n][];
    for (int j = 0; j < n; j++) {
      b[j] = Operands.unpacked(operands.row(Matrix.B_TRANSPOSED, j));
    }
    for (int number : drawn) {
      Finding finding = checkRow(MatrixOpening.readRow(in, number, n), round.root(), b);
      if (!finding.holds()) {
        return finding;
      }
    }
    MatrixOpening.readEnd(in);
    return Finding.accepted(drawn.size() + " rows are rows of the product, n = " + n);
  }

  private Finding checkRow(MatrixOpening.Row row, Bytes32 root, int[][] b) {
    Bytes32 rowRoot = MatrixRoots.row(row.entries()).root();
    if (!Merkle.verify(rowRoot, row.row(), n, row.path(), root)) {
      return Finding.rejected("WRONG_ROW_PATH", "another root for row " + row.row(), root);
    }
    int[] a = Operands.unpacked(operands.row(Matrix.A, row.row()));
    for (int j = 0; j < n; j++) {
      int want = 0;
      for (int k = 0; k < n; k++) {
        want += a[k] * b[j][k];
      }
      if (row.entries()[j] != want) {
        return Finding.rejected(
            "WRONG_PRODUCT", "C[" + row.row() + "," + j + "] = " + row.entries()[j], want);
      }
    }
    return Finding.accepted("the row is right");
  }
}
