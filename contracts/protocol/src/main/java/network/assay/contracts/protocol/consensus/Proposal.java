package network.assay.contracts.protocol.consensus;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/** The consensus leader's proposal of an outcome for the sequence number {@code seq}. */
public record Proposal(long epoch, long seq, long round, Bytes32 outcomeHash)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("Proposal(uint64 epoch,uint64 seq,uint32 round,bytes32 outcomeHash)");

  public Proposal {
    var _ = TYPE.encode(epoch, seq, round, outcomeHash);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static Proposal fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new Proposal((long) v[0], (long) v[1], (long) v[2], (Bytes32) v[3]);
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
