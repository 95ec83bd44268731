package network.assay.contracts.protocol.challenge;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;

/**
 * Encodes the memory proof of a GPU challenge. For each sampled label (a 32-byte value in GPU
 * memory), the proof holds the chunk that contains it, then the chunks of the labels from which it
 * is computed. A chunk is {@code 2,048 bytes ‖ u8 count ‖ count hashes}, where the hashes are its
 * Merkle proof, bottom up.
 */
public final class MemoryOpening {
  private static final int PATH_MAX = 40;

  private MemoryOpening() {}

  /**
   * A chunk of memory with its Merkle proof.
   *
   * @param labels 64 concatenated labels
   */
  @SuppressWarnings("ArrayRecordComponent") // The array field is safe: equals is never called.
  public record Chunk(byte[] labels, List<Bytes32> path) {
    public Chunk {
      path = List.copyOf(path);
    }

    /** Returns a label of this chunk, given its index in the whole fill. */
    public byte[] label(long index) {
      int from = (int) (index % MemoryFill.CHUNK_LABELS) * MemoryFill.LABEL_BYTES;
      return Arrays.copyOfRange(labels, from, from + MemoryFill.LABEL_BYTES);
    }
  }

  public static void write(DataOutputStream out, Chunk chunk) throws IOException {
    out.write(chunk.labels());
    out.writeByte(chunk.path().size());
    for (Bytes32 hash : chunk.path()) {
      out.write(hash.toArray());
    }
  }

  /**
   * Reads the next chunk.
   *
   * @throws ProtocolException if the input is truncated or the proof is too long
   */
  public static Chunk read(DataInputStream in) throws IOException {
    try {
      byte[] labels = new byte[MemoryFill.CHUNK_BYTES];
      in.readFully(labels);
      int count = in.readUnsignedByte();
      if (count > PATH_MAX) {
        throw new ProtocolException("TOO_LONG", PATH_MAX + " steps", count);
      }
      List<Bytes32> path = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        byte[] hash = new byte[Bytes32.SIZE];
        in.readFully(hash);
        path.add(Bytes32.of(hash));
      }
      return new Chunk(labels, path);
    } catch (EOFException e) {
      throw new ProtocolException("TRUNCATED", "a chunk of memory", "the end of the opening");
    }
  }
}
