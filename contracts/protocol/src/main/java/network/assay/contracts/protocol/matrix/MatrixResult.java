package network.assay.contracts.protocol.matrix;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.work.MatrixRoots;
import network.assay.contracts.protocol.work.OperandGenerator;

/**
 * The result of a matrix job. For the consumer's own operands it is the product as int32 entries,
 * row by row. For generated operands it is the roots of the rounds. Both forms determine the
 * WorkCommit's workRoot, which is also its plaintextRoot.
 *
 * @param roots the Merkle root of each round
 * @param product the n rows of the product; empty for generated operands
 */
public record MatrixResult(List<Bytes32> roots, int[][] product) {
  public MatrixResult {
    roots = List.copyOf(roots);
  }

  /** Returns the size of the result in bytes, before encryption. */
  public static long bytes(MatrixInput input) {
    return input.isGiven()
        ? (long) Integer.BYTES * input.n() * input.n()
        : (long) Bytes32.SIZE * input.rounds();
  }

  /**
   * Parses an untrusted result.
   *
   * @param inputBytes the specification's input size, which determines the result's format
   */
  public static MatrixResult parse(byte[] plaintext, int inputBytes) {
    boolean given = inputBytes != MatrixInput.SEEDED_BYTES;
    int n = (int) Math.round(Math.sqrt(inputBytes));
    int unit = given ? Integer.BYTES * n * n : Bytes32.SIZE;
    boolean whole = given ? plaintext.length == unit : plaintext.length % unit == 0;
    if (plaintext.length == 0 || !whole || (given && !OperandGenerator.isSize(n))) {
      throw new ProtocolException(
          "WRONG_LENGTH", (given ? "" : "a multiple of ") + unit + " bytes", plaintext.length);
    }
    ByteBuffer in = ByteBuffer.wrap(plaintext);
    if (given) {
      int[][] product = new int[n][n];
      for (int[] row : product) {
        in.asIntBuffer().get(row);
        in.position(in.position() + Integer.BYTES * n);
      }
      return new MatrixResult(List.of(tree(product).root()), product);
    }
    List<Bytes32> roots = new ArrayList<>();
    while (in.hasRemaining()) {
      byte[] root = new byte[Bytes32.SIZE];
      in.get(root);
      roots.add(Bytes32.of(root));
    }
    return new MatrixResult(roots, new int[0][]);
  }

  /** Builds a round's Merkle tree over the roots of the product's rows. */
  public static Merkle.Tree tree(int[][] product) {
    List<Bytes32> rows = new ArrayList<>(product.length);
    for (int[] row : product) {
      rows.add(MatrixRoots.row(row).root());
    }
    return MatrixRoots.round(rows);
  }

  public Bytes32 workRoot() {
    return MatrixRoots.work(roots).root();
  }

  /** An incorrect entry of the product, with its actual and expected values. */
  public record Wrong(int i, int j, int got, int want) {}

  /** Recomputes the product and returns the first wrong entry, or empty if all are correct. */
  public Optional<Wrong> firstWrong(MatrixInput input) {
    Operands operands = input.operands(0, 0, Bytes32.ZERO);
    for (int i = 0; i < product.length; i++) {
      int[] want = product(operands, i);
      for (int j = 0; j < want.length; j++) {
        if (product[i][j] != want[j]) {
          return Optional.of(new Wrong(i, j, product[i][j], want[j]));
        }
      }
    }
    return Optional.empty();
  }

  private static int[] product(Operands operands, int i) {
    int[] row = new int[operands.n()];
    byte[] a = operands.row(OperandGenerator.Matrix.A, i);
    for (int j = 0; j < row.length; j++) {
      row[j] = OperandGenerator.entry(a, operands.row(OperandGenerator.Matrix.B_TRANSPOSED, j));
    }
    return row;
  }
}
