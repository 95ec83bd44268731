package network.assay.coordinator.pay;

import java.math.BigInteger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * The EIP-3009 transfer authorization that standard x402 clients sign, in the token's EIP-712
 * domain. Anyone may submit it to the token, and its nonce is random.
 *
 * @param value token base units
 * @param validAfter exclusive lower bound, Unix seconds
 * @param validBefore exclusive upper bound, Unix seconds
 */
public record TransferAuthorization(
    Address from,
    Address to,
    BigInteger value,
    BigInteger validAfter,
    BigInteger validBefore,
    Bytes32 nonce)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "TransferWithAuthorization(address from,address to,uint256 value,uint256 validAfter,"
              + "uint256 validBefore,bytes32 nonce)");

  public TransferAuthorization {
    var _ = TYPE.encode(from, to, value, validAfter, validBefore, nonce);
  }

  /** Parses the ABI encoding, which has one 32-byte word for each field. */
  public static TransferAuthorization fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new TransferAuthorization(
        (Address) v[0],
        (Address) v[1],
        (BigInteger) v[2],
        (BigInteger) v[3],
        (BigInteger) v[4],
        (Bytes32) v[5]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {from, to, value, validAfter, validBefore, nonce};
  }
}
