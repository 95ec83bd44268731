package network.assay.contracts.protocol.work;

import java.nio.ByteBuffer;
import java.util.Arrays;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.work.OperandGenerator.Matrix;

/**
 * Generates the packed rows of {@link OperandGenerator} by computing many SHA-256 digests at once.
 * Each SHA-256 step (FIPS 180-4, 6.2.2) is a loop over the digests that the JIT compiler
 * vectorises. These digests, n²/64 per round, dominate a verifier's running time.
 *
 * <p>Not thread-safe.
 */
public final class RowExpander {
  /**
   * The number of digests computed together, across several rows if needed. Shorter loops end
   * before they reach the unrolled vector code, and longer ones overflow the L1 cache.
   */
  private static final int DIGESTS_AT_ONCE = 256;

  private static final int OPERANDS_PER_DIGEST = 64;

  private static final int[] INITIAL = {
    0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19
  };

  private static final int[] K = {
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2
  };

  /** The number of digests in one row. */
  private final int digests;

  private final int rowsAtOnce;

  /** The SHA-256 message blocks, indexed by word (0 to 15) and then by digest. */
  private final int[][] words;

  /** The SHA-256 working variables, indexed by variable (0 to 7) and then by digest. */
  private final int[][] state;

  /**
   * Creates an expander for rows of {@code n} operands.
   *
   * @throws ProtocolException if n is not a valid matrix size
   */
  public RowExpander(int n) {
    if (!OperandGenerator.isSize(n)) {
      throw new ProtocolException("WRONG_SIZE", "a multiple of 64 up to 65,536", n);
    }
    this.digests = n / OPERANDS_PER_DIGEST;
    this.rowsAtOnce = Math.max(1, DIGESTS_AT_ONCE / digests);
    this.words = new int[16][rowsAtOnce * digests];
    this.state = new int[8][rowsAtOnce * digests];
  }

  /**
   * Generates consecutive packed rows.
   *
   * @param first the index of the first row
   * @param to the output, with n/2 bytes for each row
   */
  public void expand(Bytes32 seed, Matrix matrix, long first, byte[][] to) {
    for (int from = 0; from < to.length; from += rowsAtOnce) {
      int rows = Math.min(rowsAtOnce, to.length - from);
      for (int row = 0; row < rows; row++) {
        Bytes32 key = OperandGenerator.rowKey(seed, matrix, first + from + row);
        message(row * digests, ByteBuffer.wrap(key.toArray()));
      }
      digest();
      for (int row = 0; row < rows; row++) {
        write(row * digests, ByteBuffer.wrap(to[from + row]));
      }
    }
  }

  /** Prepares the padded message block {@code key ‖ u32 c} for each digest c of a row. */
  private void message(int at, ByteBuffer key) {
    int end = at + digests;
    for (int i = 0; i < 8; i++) {
      Arrays.fill(words[i], at, end, key.getInt());
    }
    for (int c = 0; c < digests; c++) {
      words[8][at + c] = c;
    }
    Arrays.fill(words[9], at, end, 0x80000000);
    for (int i = 10; i < 15; i++) {
      Arrays.fill(words[i], at, end, 0);
    }
    Arrays.fill(words[15], at, end, 36 * Byte.SIZE);
  }

  private void digest() {
    for (int i = 0; i < state.length; i++) {
      Arrays.fill(state[i], INITIAL[i]);
    }
    for (int i = 0; i < K.length; i++) {
      if (i >= 16) {
        schedule(words[i & 15], words[(i + 1) & 15], words[(i + 9) & 15], words[(i + 14) & 15]);
      }
      round(i, words[i & 15]);
    }
  }

  private static void schedule(int[] w, int[] w1, int[] w9, int[] w14) {
    for (int c = 0; c < w.length; c++) {
      int x = w1[c];
      int y = w14[c];
      w[c] +=
          w9[c]
              + (Integer.rotateRight(x, 7) ^ Integer.rotateRight(x, 18) ^ (x >>> 3))
              + (Integer.rotateRight(y, 17) ^ Integer.rotateRight(y, 19) ^ (y >>> 10));
    }
  }

  /** Runs SHA-256 round i, rotating the indices of the working variables instead of copying. */
  private void round(int i, int[] w) {
    int at = 64 - i;
    step(
        state[at & 7],
        state[(at + 1) & 7],
        state[(at + 2) & 7],
        state[(at + 3) & 7],
        state[(at + 4) & 7],
        state[(at + 5) & 7],
        state[(at + 6) & 7],
        state[(at + 7) & 7],
        w,
        K[i]);
  }

  /**
   * Applies one round to all digests. All reads precede the writes because the compiler cannot rule
   * out aliasing between the arrays. A read after a write prevents vectorisation, which makes the
   * loop four times slower.
   */
  private static void step(
      int[] a, int[] b, int[] c, int[] d, int[] e, int[] f, int[] g, int[] h, int[] w, int k) {
    for (int l = 0; l < a.length; l++) {
      int x = e[l];
      int y = a[l];
      int second = b[l];
      int third = c[l];
      int fourth = d[l];
      int sum =
          h[l]
              + (Integer.rotateRight(x, 6)
                  ^ Integer.rotateRight(x, 11)
                  ^ Integer.rotateRight(x, 25))
              + (g[l] ^ (x & (f[l] ^ g[l])))
              + k
              + w[l];
      int first =
          sum
              + (Integer.rotateRight(y, 2)
                  ^ Integer.rotateRight(y, 13)
                  ^ Integer.rotateRight(y, 22))
              + ((y & second) | (third & (y | second)));
      d[l] = fourth + sum;
      h[l] = first;
    }
  }

  private void write(int at, ByteBuffer to) {
    for (int c = at; c < at + digests; c++) {
      for (int i = 0; i < state.length; i++) {
        to.putInt(state[i][c] + INITIAL[i]);
      }
    }
  }
}
