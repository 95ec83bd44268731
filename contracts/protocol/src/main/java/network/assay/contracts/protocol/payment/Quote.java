package network.assay.contracts.protocol.payment;

import java.math.BigInteger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * A coordinator's promise to reserve a device at a price until {@code validUntil} (chain time,
 * seconds), signed with the matcher's key. Its digest identifies the quote when the job is
 * submitted.
 */
public record Quote(
    Bytes32 specHash,
    Bytes32 offerHash,
    Address device,
    int grade,
    BigInteger price,
    long salt,
    long validUntil)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "Quote(bytes32 specHash,bytes32 offerHash,address device,uint8 grade,uint96 price,"
              + "uint64 salt,uint40 validUntil)");

  public Quote {
    var _ = TYPE.encode(specHash, offerHash, device, grade, price, salt, validUntil);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static Quote fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new Quote(
        (Bytes32) v[0],
        (Bytes32) v[1],
        (Address) v[2],
        (int) v[3],
        (BigInteger) v[4],
        (long) v[5],
        (long) v[6]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {specHash, offerHash, device, grade, price, salt, validUntil};
  }
}
