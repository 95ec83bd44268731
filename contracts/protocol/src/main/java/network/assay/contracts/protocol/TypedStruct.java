package network.assay.contracts.protocol;

import java.util.Map;

/**
 * A message that is signed as EIP-712 typed data. Implementations are records whose constructors
 * reject out-of-range values.
 */
public interface TypedStruct {
  StructType type();

  /** Returns the field values in the order in which the type declares them. */
  Object[] values();

  /** Returns EIP-712's {@code encodeData}, 32 bytes per field, which is the canonical encoding. */
  default byte[] words() {
    return type().encode(values());
  }

  default Bytes32 structHash() {
    return Keccak.hash(type().typeHash().toArray(), words());
  }

  /** Returns the digest to sign: {@code H(0x1901 ‖ domainSeparator ‖ structHash)}. */
  default Bytes32 digest(Eip712Domain domain) {
    return domain.digest(structHash());
  }

  default Map<String, String> toText() {
    return type().toText(values());
  }

  default Signature sign(Eip712Domain domain, Secp256k1.PrivateKey key) {
    return key.sign(digest(domain));
  }
}
