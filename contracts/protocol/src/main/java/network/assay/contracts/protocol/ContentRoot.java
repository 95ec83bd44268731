package network.assay.contracts.protocol;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Computes a content root: {@code H(0x02 ‖ u64 length ‖ merkleRoot(16 KiB chunks))}. */
public final class ContentRoot {
  public static final int CHUNK_BYTES = 16 * 1024;

  private ContentRoot() {}

  public static Bytes32 of(byte[] content) {
    List<Bytes32> leaves = new ArrayList<>();
    for (int at = 0; at == 0 || at < content.length; at += CHUNK_BYTES) {
      leaves.add(
          Merkle.leaf(Arrays.copyOfRange(content, at, Math.min(content.length, at + CHUNK_BYTES))));
    }
    return of(content.length, Merkle.root(leaves));
  }

  /** Computes the content root from the content's length and the Merkle root of its chunks. */
  public static Bytes32 of(long length, Bytes32 treeRoot) {
    return Keccak.hash(new byte[] {2}, Bytes.start().u64(length).toArray(), treeRoot.toArray());
  }
}
