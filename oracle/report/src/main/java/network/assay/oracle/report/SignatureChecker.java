package network.assay.oracle.report;

import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;

/** Recovers the signer of a digest. Must be a pure function of its arguments. */
@FunctionalInterface
public interface SignatureChecker {
  /** Returns the signing address, or empty if the signature is invalid. */
  Optional<Address> signer(Bytes32 digest, Signature signature);

  /** Returns a checker for the chain's signature scheme: recoverable ECDSA on secp256k1, low s. */
  static SignatureChecker secp256k1() {
    return Secp256k1::recover;
  }
}
