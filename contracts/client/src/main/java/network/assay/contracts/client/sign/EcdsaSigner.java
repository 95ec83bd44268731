package network.assay.contracts.client.sign;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;

/** Signs 32-byte digests, such as EIP-712 hashes, with one local or remote secp256k1 key. */
public interface EcdsaSigner {
  Address address();

  /** Returns a recoverable low-s signature. The digest is not prefixed or hashed again. */
  Signature sign(Bytes32 digest);
}
