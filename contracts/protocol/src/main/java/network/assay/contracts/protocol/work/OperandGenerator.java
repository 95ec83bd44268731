package network.assay.contracts.protocol.work;

import java.nio.charset.StandardCharsets;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;

/**
 * Generates the operands of matrix jobs and computes single entries of a product. It mirrors {@code
 * contracts/src/libraries/GemmEntry.sol} (docs/PROTOCOL.md, "Matrix work").
 *
 * <p>A packed row holds n operands in [-8, 7] in n/2 bytes: operand k is hex digit k minus 8. The
 * row is {@code SHA-256(key ‖ u32 0) ‖ SHA-256(key ‖ u32 1) ‖ …} with {@code key =
 * SHA-256("assay/gemm/v1" ‖ u8 matrix ‖ seed ‖ u32 row)}. n is a multiple of 64, at most 65,536.
 */
public final class OperandGenerator {
  public static final int SIZE_MIN = 64;
  public static final int SIZE_MAX = 65_536;

  /** The text whose hash is WorkCommit.seed when the consumer supplies the operands. */
  public static final String OPERANDS_GIVEN = "assay/gemm/operands/v1";

  private static final int DIGEST_BYTES = 32;
  private static final int OPERANDS_PER_DIGEST = 64;
  private static final byte[] ROW_TAG = "assay/gemm/v1".getBytes(StandardCharsets.UTF_8);
  private static final byte[] SEED_TAG = "assay/gemm/next/v1".getBytes(StandardCharsets.UTF_8);

  /** The matrix, A or B, of the product C = A·B. B's columns are generated as the rows of Bᵀ. */
  public enum Matrix {
    A(0),
    B_TRANSPOSED(1);

    private final int number;

    Matrix(int number) {
      this.number = number;
    }
  }

  private OperandGenerator() {}

  public static boolean isSize(int n) {
    return n >= SIZE_MIN && n <= SIZE_MAX && n % OPERANDS_PER_DIGEST == 0;
  }

  /**
   * Generates one packed row from the seed.
   *
   * @param row the row's index, an unsigned 32-bit number
   * @return n/2 bytes
   */
  public static byte[] packedRow(Bytes32 seed, Matrix matrix, long row, int n) {
    if (!isSize(n)) {
      throw new ProtocolException("WRONG_SIZE", "a multiple of 64 up to 65,536", n);
    }
    MessageDigest sha256 = sha256();
    byte[] block = new byte[DIGEST_BYTES + 4];
    System.arraycopy(rowKey(sha256, seed, matrix, row), 0, block, 0, DIGEST_BYTES);
    byte[] packed = new byte[n / 2];
    for (int c = 0; c < n / OPERANDS_PER_DIGEST; c++) {
      block[34] = (byte) (c >> 8); // The counter c is below 1,024, so two bytes suffice.
      block[35] = (byte) c;
      sha256.update(block);
      digestInto(sha256, packed, c * DIGEST_BYTES);
    }
    return packed;
  }

  /** Derives the key from which a packed row is generated. */
  public static Bytes32 rowKey(Bytes32 seed, Matrix matrix, long row) {
    return Bytes32.of(rowKey(sha256(), seed, matrix, row));
  }

  private static byte[] rowKey(MessageDigest sha256, Bytes32 seed, Matrix matrix, long row) {
    return sha256.digest(Bytes.start().raw(ROW_TAG).u8(matrix.number).raw(seed).u32(row).toArray());
  }

  /** Returns operand k of a packed row, a number in [-8, 7]. */
  public static int operand(byte[] packed, int k) {
    int both = packed[k >> 1];
    return ((k & 1) == 0 ? both >> 4 & 15 : both & 15) - 8;
  }

  /** Returns the inner product of two packed rows of equal length. */
  public static int entry(byte[] a, byte[] b) {
    if (a.length != b.length) {
      throw new ProtocolException("WRONG_LENGTH", a.length + " bytes", b.length);
    }
    if (a.length > SIZE_MAX / 2) {
      throw new ProtocolException("WRONG_LENGTH", "at most " + SIZE_MAX / 2 + " bytes", a.length);
    }
    int sum = 0;
    for (int k = 0; k < a.length; k++) {
      sum += ((a[k] >> 4 & 15) - 8) * ((b[k] >> 4 & 15) - 8);
      sum += ((a[k] & 15) - 8) * ((b[k] & 15) - 8);
    }
    return sum;
  }

  /** Derives the next round's seed from the root of the current round. */
  public static Bytes32 nextSeed(Bytes32 roundRoot) {
    return Bytes32.of(sha256().digest(Bytes.start().raw(SEED_TAG).raw(roundRoot).toArray()));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  private static void digestInto(MessageDigest sha256, byte[] to, int offset) {
    try {
      sha256.digest(to, offset, DIGEST_BYTES);
    } catch (DigestException e) {
      throw new IllegalStateException("the row has room for its digests", e);
    }
  }
}
