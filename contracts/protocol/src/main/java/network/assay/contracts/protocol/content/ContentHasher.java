package network.assay.contracts.protocol.content;

import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.Objects;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.ProtocolException;

/**
 * Computes the same root as {@link ContentRoot#of} for a stream that is too large for memory. It
 * keeps at most 64 hashes and one chunk, and its state can be saved and restored.
 */
public final class ContentHasher extends OutputStream {
  private static final int STATE_BYTES_MAX = 8 + 64 * Bytes32.SIZE + ContentRoot.CHUNK_BYTES;

  private final byte[] chunk = new byte[ContentRoot.CHUNK_BYTES];

  /** Roots of complete subtrees, smallest first: one for each set bit of {@code chunks}. */
  private final Deque<Bytes32> subtrees = new ArrayDeque<>();

  private long chunks;
  private int filled;
  private long length;

  /** Restores a hasher from the result of {@link #state}, rejecting malformed bytes. */
  public static ContentHasher resume(byte[] state) {
    if (state.length > STATE_BYTES_MAX) {
      throw new ProtocolException("TOO_LONG", STATE_BYTES_MAX + " bytes", state.length);
    }
    ContentHasher out = new ContentHasher();
    ByteReader in = new ByteReader(state);
    out.length = in.u64();
    out.chunks = out.length / ContentRoot.CHUNK_BYTES;
    out.filled = (int) (out.length % ContentRoot.CHUNK_BYTES);
    for (int i = Long.bitCount(out.chunks); i > 0; i--) {
      out.subtrees.addLast(in.bytes32());
    }
    System.arraycopy(in.raw(out.filled), 0, out.chunk, 0, out.filled);
    in.end();
    return out;
  }

  /** Returns the state as {@code u64 length ‖ subtree roots, smallest first ‖ partial chunk}. */
  public byte[] state() {
    Bytes out = Bytes.start().u64(length);
    subtrees.forEach(out::raw);
    return out.raw(Arrays.copyOf(chunk, filled)).toArray();
  }

  @Override
  public void write(int b) {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int count) {
    Objects.checkFromIndexSize(offset, count, bytes.length);
    int at = offset;
    int left = count;
    while (left > 0) {
      int taken = Math.min(left, chunk.length - filled);
      System.arraycopy(bytes, at, chunk, filled, taken);
      filled += taken;
      at += taken;
      left -= taken;
      if (filled == chunk.length) {
        add(Merkle.leaf(chunk));
        filled = 0;
      }
    }
    length += count;
  }

  /** Adds a leaf and merges subtrees of equal size, like the carries of a binary counter. */
  private void add(Bytes32 leaf) {
    Bytes32 whole = leaf;
    for (long bits = chunks; (bits & 1) == 1; bits >>= 1) {
      whole = Merkle.node(subtrees.removeFirst(), whole);
    }
    subtrees.addFirst(whole);
    chunks++;
  }

  public long length() {
    return length;
  }

  public Bytes32 root() {
    Iterator<Bytes32> rest = subtrees.iterator();
    Bytes32 tree =
        filled > 0 || chunks == 0 ? Merkle.leaf(Arrays.copyOf(chunk, filled)) : rest.next();
    while (rest.hasNext()) {
      tree = Merkle.node(rest.next(), tree);
    }
    return Keccak.hash(new byte[] {2}, Bytes.start().u64(length).toArray(), tree.toArray());
  }
}
