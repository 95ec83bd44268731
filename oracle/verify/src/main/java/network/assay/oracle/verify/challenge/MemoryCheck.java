package network.assay.oracle.verify.challenge;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.Arrays;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.challenge.MemoryFill;
import network.assay.contracts.protocol.challenge.MemoryOpening;
import network.assay.oracle.verify.Finding;

/**
 * Checks a sample of the values (labels) with which a device filled its GPU memory. Each label must
 * be the hash of certain earlier labels, its parents, and must match the committed root.
 *
 * <p>If a fraction f of the labels is wrong, the check passes with probability (1−f)^64, or 3.8 %
 * at f = 5 %. A device without the memory must recompute labels, which takes measurable time.
 */
public final class MemoryCheck {
  private MemoryCheck() {}

  /**
   * Checks the sampled labels, and leaves the stream positioned after the last one.
   *
   * @param width the number of labels in each layer of the memory fill; must be a valid width
   */
  public static Finding check(
      Bytes32 seed, long width, Bytes32 root, long[] drawn, DataInputStream in) throws IOException {
    Bytes32 key = MemoryFill.key(seed);
    try {
      for (long index : drawn) {
        byte[] label = label(index, width, root, in);
        Bytes parents = Bytes.start();
        for (long parent : MemoryFill.parents(key, index, width)) {
          parents.raw(label(parent, width, root, in));
        }
        if (!Arrays.equals(label, MemoryFill.label(key, index, parents.toArray()))) {
          return Finding.rejected(
              "WRONG_LABEL", "label " + index, "the value derived from its parents");
        }
      }
    } catch (ProtocolException refused) {
      return Finding.refused(refused, "the labels that were drawn");
    }
    return Finding.accepted(
        drawn.length
            + " labels of "
            + MemoryFill.bytes(width)
            + " bytes follow from their parents");
  }

  private static byte[] label(long index, long width, Bytes32 root, DataInputStream in)
      throws IOException {
    MemoryOpening.Chunk chunk = MemoryOpening.read(in);
    Bytes32 leaf = Merkle.leaf(chunk.labels());
    long number = index / MemoryFill.CHUNK_LABELS;
    if (!Merkle.verify(leaf, number, MemoryFill.chunks(width), chunk.path(), root)) {
      throw new ProtocolException("WRONG_MEMORY_PATH", root, "another root for label " + index);
    }
    return chunk.label(index);
  }
}
