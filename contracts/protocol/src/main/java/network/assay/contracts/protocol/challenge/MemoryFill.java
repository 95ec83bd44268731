package network.assay.contracts.protocol.challenge;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;

/**
 * Defines the data with which a GPU fills its memory to prove its size (docs/PROTOCOL.md §17).
 *
 * <p>The fill is 1,024 consecutive layers of {@code width} 32-byte labels, so label i is in layer i
 * / width. {@code label = SHA-256(key ‖ u64 i ‖ its parents)}, {@code key =
 * SHA-256("assay/memory/v1" ‖ seed)}. Layer 0 has no parents. Every other label has eight parents
 * in earlier layers, both near and far. A device that stores only some labels must therefore
 * recompute much of the fill to produce a missing one.
 */
public final class MemoryFill {
  public static final int LAYERS = 1_024;
  public static final int PARENTS = 8;
  public static final int LABEL_BYTES = 32;

  /** The number of labels in one leaf of the memory's Merkle tree. */
  public static final int CHUNK_LABELS = 64;

  public static final int CHUNK_BYTES = CHUNK_LABELS * LABEL_BYTES;

  /** The minimum number of labels in a layer. Every width is a multiple of this number. */
  public static final long WIDTH_MIN = CHUNK_LABELS;

  public static final long WIDTH_MAX = 1L << 28;

  private static final byte[] TAG = "assay/memory/v1".getBytes(StandardCharsets.UTF_8);
  private static final long GOLDEN = 0x9e3779b97f4a7c15L;

  private MemoryFill() {}

  /** Returns the largest width whose fill fits in the given bytes, or 0 if none fits. */
  public static long widthIn(long bytes) {
    long width = bytes / LABEL_BYTES / LAYERS / CHUNK_LABELS * CHUNK_LABELS;
    return Math.clamp(width, 0, WIDTH_MAX);
  }

  public static long bytes(long width) {
    requireWidth(width);
    return width * LAYERS * LABEL_BYTES;
  }

  /** Returns the number of leaves in the Merkle tree of a fill with this width. */
  public static long chunks(long width) {
    return bytes(width) / CHUNK_BYTES;
  }

  /** Derives the key from the seed. Every label is a hash of data that begins with this key. */
  public static Bytes32 key(Bytes32 seed) {
    return Bytes32.of(sha256(Bytes.start().raw(TAG).raw(seed).toArray()));
  }

  /**
   * Returns the indices of a label's parents, in the order in which they are hashed.
   *
   * @return eight indices, or none for layer 0
   */
  public static long[] parents(Bytes32 key, long index, long width) {
    requireWidth(width);
    if (index < 0 || index >= width * LAYERS) {
      throw new ProtocolException("OUT_OF_RANGE", "a label below " + width * LAYERS, index);
    }
    int layer = (int) (index / width);
    long[] parents = new long[layer == 0 ? 0 : PARENTS];
    long salt = ByteBuffer.wrap(key.toArray()).getLong();
    int scales = Integer.SIZE - Integer.numberOfLeadingZeros(layer);
    for (int p = 0; p < parents.length; p++) {
      long x = mixed(salt + (index * PARENTS + p + 1) * GOLDEN);
      int scale = 1 << ((int) (x & 255) % scales);
      int back = 1 + (scale - 1 + ((int) (x >>> 8) & (scale - 1))) % layer;
      parents[p] = (layer - back) * width + (x >>> 32) % width;
    }
    return parents;
  }

  /** SplitMix64's finaliser (S. Vigna): every bit of the result depends on every bit of x. */
  private static long mixed(long x) {
    long first = (x ^ (x >>> 30)) * 0xbf58476d1ce4e5b9L;
    long second = (first ^ (first >>> 27)) * 0x94d049bb133111ebL;
    return second ^ (second >>> 31);
  }

  /**
   * Computes the label at an index.
   *
   * @param parents the parents' labels concatenated: 256 bytes, or none in layer 0
   * @return 32 bytes
   */
  public static byte[] label(Bytes32 key, long index, byte[] parents) {
    return sha256(Bytes.start().raw(key).u64(index).raw(parents).toArray());
  }

  private static byte[] sha256(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  private static void requireWidth(long width) {
    if (width < WIDTH_MIN || width > WIDTH_MAX || width % CHUNK_LABELS != 0) {
      throw new ProtocolException("WRONG_SIZE", "a multiple of 64 up to 2^28 columns", width);
    }
  }
}
