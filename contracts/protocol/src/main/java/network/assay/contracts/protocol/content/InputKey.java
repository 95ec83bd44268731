package network.assay.contracts.protocol.content;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * A device's X25519 public key, to which inputs may be encrypted until {@code validUntil} (Unix
 * seconds). The device signs it in the JobMarket's domain. A specification refers to its digest as
 * {@code sealedTo}, and the device's TEE evidence binds the same digest.
 */
public record InputKey(Address device, Bytes32 key, long validUntil) implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("InputKey(address device,bytes32 key,uint40 validUntil)");

  private static final String EVIDENCE_TAG = "assay/attestation/input-key/v1";

  public InputKey {
    var _ = TYPE.encode(device, key, validUntil);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static InputKey fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new InputKey((Address) v[0], (Bytes32) v[1], (long) v[2]);
  }

  /**
   * Returns the first 32 bytes of the TEE report data for an input key. The rest must be zero.
   *
   * @param digest the EIP-712 digest of the InputKey
   */
  public static Bytes32 reportData(Bytes32 digest) {
    return Keccak.hash(Bytes.start().utf8(EVIDENCE_TAG).raw(digest).toArray());
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {device, key, validUntil};
  }
}
