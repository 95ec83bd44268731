package network.assay.contracts.protocol.consensus;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * An oracle's vote in the first phase of consensus. After 2f+1 matching votes, an oracle locks the
 * outcome and carries it into later rounds.
 */
public record Prepare(long epoch, long seq, long round, Bytes32 outcomeHash)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("Prepare(uint64 epoch,uint64 seq,uint32 round,bytes32 outcomeHash)");

  public Prepare {
    var _ = TYPE.encode(epoch, seq, round, outcomeHash);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static Prepare fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new Prepare((long) v[0], (long) v[1], (long) v[2], (Bytes32) v[3]);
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
