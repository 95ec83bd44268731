package network.assay.contracts.protocol.consensus;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * A batch of an oracle's commitments or observations, which it signs instead of each entry.
 *
 * @param count the number of entries, 1 to {@link #COUNT_MAX}
 * @param root the Merkle root of the entries
 */
public record ObservationList(long epoch, int count, Bytes32 root) implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("ObservationList(uint64 epoch,uint16 count,bytes32 root)");

  /** The most entries in a list, which equals the most verdicts in a report. */
  public static final int COUNT_MAX = PackedVerdict.COUNT_MAX;

  public ObservationList {
    var _ = TYPE.encode(epoch, count, root);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static ObservationList fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new ObservationList((long) v[0], (int) v[1], (Bytes32) v[2]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {epoch, count, root};
  }
}
