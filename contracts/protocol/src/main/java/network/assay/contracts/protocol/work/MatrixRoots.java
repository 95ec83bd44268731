package network.assay.contracts.protocol.work;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Merkle;

/**
 * Builds the Merkle trees that commit to a matrix job's work (docs/PROTOCOL.md, "Matrix work"). A
 * row's tree covers its chunks of 64 entries (int32, big-endian), and a round's tree covers its row
 * roots. The work tree has one leaf per round, whose data is the round's root.
 */
public final class MatrixRoots {
  /** The number of matrix entries in one leaf. */
  public static final int CHUNK_ENTRIES = 64;

  /** The value of WorkCommit.seed when the consumer supplies the operands. */
  public static final Bytes32 OPERANDS_GIVEN = Keccak.hashUtf8(OperandGenerator.OPERANDS_GIVEN);

  private MatrixRoots() {}

  /**
   * Builds the tree over one row's chunks.
   *
   * @param entries the row, whose length must be a multiple of 64
   */
  public static Merkle.Tree row(int[] entries) {
    List<Bytes32> leaves = new ArrayList<>(entries.length / CHUNK_ENTRIES);
    byte[] chunk = new byte[CHUNK_ENTRIES * Integer.BYTES];
    for (int from = 0; from < entries.length; from += CHUNK_ENTRIES) {
      ByteBuffer.wrap(chunk).asIntBuffer().put(entries, from, CHUNK_ENTRIES);
      leaves.add(Merkle.leaf(chunk));
    }
    return Merkle.tree(leaves);
  }

  public static Merkle.Tree round(List<Bytes32> rowRoots) {
    return Merkle.tree(rowRoots);
  }

  /** Builds the tree whose root is the WorkCommit's workRoot. */
  public static Merkle.Tree work(List<Bytes32> roundRoots) {
    return Merkle.tree(roundRoots.stream().map(MatrixRoots::roundLeaf).toList());
  }

  public static Bytes32 roundLeaf(Bytes32 roundRoot) {
    return Merkle.leaf(roundRoot.toArray());
  }
}
