package network.assay.contracts.protocol.consensus;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * An oracle's request to move to another consensus round, with the outcome that it has locked.
 * {@code preparedRound} and {@code preparedHash} are zero if it has locked none.
 */
public record RoundChange(
    long epoch, long seq, long round, long preparedRound, Bytes32 preparedHash)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "RoundChange(uint64 epoch,uint64 seq,uint32 round,uint32 preparedRound,"
              + "bytes32 preparedHash)");

  public RoundChange {
    var _ = TYPE.encode(epoch, seq, round, preparedRound, preparedHash);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static RoundChange fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new RoundChange((long) v[0], (long) v[1], (long) v[2], (long) v[3], (Bytes32) v[4]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {epoch, seq, round, preparedRound, preparedHash};
  }
}
