package network.assay.contracts.protocol.matrix;

import java.nio.ByteBuffer;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.work.MatrixRoots;
import network.assay.contracts.protocol.work.OperandGenerator.Matrix;

/**
 * One entry of a committed matrix product, with its Merkle proofs up to the WorkCommit. It mirrors
 * {@code EntryOpening} in {@code contracts/src/interfaces/IDisputeCourt.sol}.
 *
 * @param previous the previous round, whose root gives this round's seed; zero in round 0
 * @param chunk the chunk of 64 int32 entries that contains the entry
 * @param a row i of A; empty if the operands are generated from a seed
 * @param b row j of Bᵀ; empty if the operands are generated from a seed
 */
public record EntryOpening(
    Node previous, Node round, Node row, byte[] chunk, List<Bytes32> chunkPath, Rows a, Rows b) {

  /** A subtree's root and its Merkle proof in the tree above it. */
  public record Node(Bytes32 root, List<Bytes32> path) {
    private static final Node NOBODY = new Node(Bytes32.ZERO, List.of());

    public Node {
      path = List.copyOf(path);
    }
  }

  /** A packed row of operands and its Merkle proof against operandRoot. */
  @SuppressWarnings("ArrayRecordComponent") // The array field is safe: equals is never called.
  public record Rows(byte[] packed, List<Bytes32> path) {
    private static final Rows GENERATED = new Rows(new byte[0], List.of());

    public Rows {
      path = List.copyOf(path);
    }
  }

  public EntryOpening {
    chunkPath = List.copyOf(chunkPath);
  }

  /**
   * Builds the proof for entry (i, j) of a round.
   *
   * @param roots the roots of all rounds
   * @param rowRoots the tree over this round's row roots
   * @param entries the committed entries of row i
   */
  public static EntryOpening of(
      MatrixInput input,
      List<Bytes32> roots,
      int round,
      Merkle.Tree rowRoots,
      int i,
      int j,
      int[] entries) {
    Merkle.Tree work = MatrixRoots.work(roots);
    Merkle.Tree row = MatrixRoots.row(entries);
    int chunk = j / MatrixRoots.CHUNK_ENTRIES;
    byte[] bytes = new byte[MatrixRoots.CHUNK_ENTRIES * Integer.BYTES];
    ByteBuffer.wrap(bytes)
        .asIntBuffer()
        .put(entries, chunk * MatrixRoots.CHUNK_ENTRIES, MatrixRoots.CHUNK_ENTRIES);
    return new EntryOpening(
        round == 0 ? Node.NOBODY : new Node(roots.get(round - 1), work.path(round - 1)),
        new Node(roots.get(round), work.path(round)),
        new Node(row.root(), rowRoots.path(i)),
        bytes,
        row.path(chunk),
        rows(input, Matrix.A, i),
        rows(input, Matrix.B_TRANSPOSED, j));
  }

  private static Rows rows(MatrixInput input, Matrix matrix, int row) {
    if (!input.isGiven()) {
      return Rows.GENERATED;
    }
    int leaf = matrix == Matrix.A ? row : input.n() + row;
    return new Rows(
        input.operands(0, 0, Bytes32.ZERO).row(matrix, row), input.operandTree().path(leaf));
  }
}
