package network.assay.contracts.protocol.inference;

import java.math.BigInteger;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/** A device's promise that it will charge a session at most {@code total} in all. */
public record SessionFinal(Bytes32 session, BigInteger total) implements TypedStruct {
  public static final StructType TYPE = StructType.of("SessionFinal(bytes32 session,uint96 total)");

  public SessionFinal {
    var _ = TYPE.encode(session, total);
  }

  /** Parses the canonical encoding. Rejects a wrong length and values out of range. */
  public static SessionFinal fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new SessionFinal((Bytes32) v[0], (BigInteger) v[1]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {session, total};
  }
}
