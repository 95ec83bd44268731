package network.assay.contracts.protocol.matrix;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.work.MatrixRoots;
import network.assay.contracts.protocol.work.OperandGenerator;
import network.assay.contracts.protocol.work.OperandGenerator.Matrix;

/**
 * The input of a matrix job (docs/PROTOCOL.md §9). A seeded input is {@code u32 n ‖ u32 rounds ‖
 * seed 32}. An input with the consumer's own operands has one round and n² bytes: the n packed rows
 * of A, then those of Bᵀ.
 */
public final class MatrixInput {
  /** The size of a seeded input. An input with operands has n² bytes, so it never has this size. */
  public static final int SEEDED_BYTES = 40;

  /** The largest matrix size n in a job. Only GPU challenges use larger matrices. */
  public static final int SIZE_MAX = 8_192;

  public static final int ROUNDS_MAX = 1_024;

  private final byte[] content;
  private final int n;
  private final int rounds;

  private MatrixInput(byte[] content, int n, int rounds) {
    this.content = content;
    this.n = n;
    this.rounds = rounds;
    if (!OperandGenerator.isSize(n) || n > SIZE_MAX || rounds < 1 || rounds > ROUNDS_MAX) {
      throw new ProtocolException(
          "WRONG_SIZE",
          "n a multiple of 64 up to " + SIZE_MAX + ", 1 to " + ROUNDS_MAX + " rounds",
          n + ", " + Integer.toUnsignedString(rounds));
    }
  }

  /** Parses and validates untrusted bytes. */
  public static MatrixInput parse(byte[] input) {
    if (input.length == SEEDED_BYTES) {
      ByteReader in = new ByteReader(input);
      return new MatrixInput(input.clone(), (int) in.u32(), (int) in.u32());
    }
    int n = (int) Math.round(Math.sqrt(input.length));
    if (n * n != input.length) {
      throw new ProtocolException(
          "WRONG_LENGTH", SEEDED_BYTES + " bytes, or n² for operands", input.length);
    }
    return new MatrixInput(input.clone(), n, 1);
  }

  /** Creates a GPU benchmark input: chained rounds with operands generated from a seed. */
  public static MatrixInput seeded(int n, int rounds, Bytes32 seed) {
    return parse(Bytes.start().u32(n).u32(rounds).raw(seed).toArray());
  }

  /**
   * Creates an input that multiplies the consumer's own matrices.
   *
   * @param a rows of A, n×n, each operand in [-8, 7]
   * @param b rows of B
   */
  public static MatrixInput given(int[][] a, int[][] b) {
    int n = a.length;
    byte[] packed = new byte[n * n];
    for (int i = 0; i < n; i++) {
      for (int k = 0; k < n; k++) {
        put(packed, i * n + k, a[i][k]);
        put(packed, (n + i) * n + k, b[k][i]);
      }
    }
    return parse(packed);
  }

  private static void put(byte[] packed, int digit, int operand) {
    if (operand < -8 || operand > 7) {
      throw new ProtocolException("OUT_OF_RANGE", "operands from -8 to 7", operand);
    }
    packed[digit / 2] |= (byte) ((operand + 8) << (digit % 2 == 0 ? 4 : 0));
  }

  public byte[] toBytes() {
    return content.clone();
  }

  /** Returns the number of rows and columns of each matrix. */
  public int n() {
    return n;
  }

  public int rounds() {
    return rounds;
  }

  public boolean isGiven() {
    return content.length != SEEDED_BYTES;
  }

  /** Returns the total number of multiplications: n³ per round. */
  public long products() {
    return (long) n * n * n * rounds;
  }

  /**
   * Returns the seed that the WorkCommit must contain. For generated operands it depends on the job
   * id, so that the work of one job cannot be reused for another.
   */
  public Bytes32 seedOf(long jobId) {
    return isGiven()
        ? MatrixRoots.OPERANDS_GIVEN
        : Keccak.hash(
            Bytes.start()
                .utf8("assay/gemm/job/v1")
                .u64(jobId)
                .raw(Arrays.copyOfRange(content, 8, SEEDED_BYTES))
                .toArray());
  }

  /**
   * Returns the WorkCommit's operandRoot. It is the Merkle root of the operand rows if the consumer
   * supplied them, and otherwise the content root of the input.
   */
  public Bytes32 operandRoot() {
    return isGiven() ? operandTree().root() : ContentRoot.of(content);
  }

  /** Builds the Merkle tree over supplied operands: the packed rows of A, then those of Bᵀ. */
  Merkle.Tree operandTree() {
    Operands rows = Operands.given(content, n);
    List<Bytes32> leaves = new ArrayList<>(2 * n);
    for (Matrix matrix : Matrix.values()) {
      for (int row = 0; row < n; row++) {
        leaves.add(Merkle.leaf(rows.row(matrix, row)));
      }
    }
    return Merkle.tree(leaves);
  }

  /**
   * Returns the operands of a round.
   *
   * @param before the previous round's root; ignored in round 0
   */
  public Operands operands(long jobId, int round, Bytes32 before) {
    if (isGiven()) {
      return Operands.given(content, n);
    }
    return Operands.of(round == 0 ? seedOf(jobId) : OperandGenerator.nextSeed(before), n);
  }
}
