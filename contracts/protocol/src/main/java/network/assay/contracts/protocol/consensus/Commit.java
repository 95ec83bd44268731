package network.assay.contracts.protocol.consensus;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * An oracle's vote in the second phase of consensus. 2f+1 matching votes decide the outcome with
 * the sequence number {@code seq}.
 */
public record Commit(long epoch, long seq, long round, Bytes32 outcomeHash) implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("Commit(uint64 epoch,uint64 seq,uint32 round,bytes32 outcomeHash)");

  public Commit {
    var _ = TYPE.encode(epoch, seq, round, outcomeHash);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static Commit fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new Commit((long) v[0], (long) v[1], (long) v[2], (Bytes32) v[3]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {epoch, seq, round, outcomeHash};
  }
}
