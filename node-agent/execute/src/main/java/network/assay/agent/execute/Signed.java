package network.assay.agent.execute;

import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;

/** A message with a signature that has not necessarily been verified. */
public record Signed<T extends TypedStruct>(T message, Signature signature) {

  /** Recovers the signer under this domain, or returns empty if the signature is malformed. */
  public Optional<Address> signer(Eip712Domain domain) {
    return Secp256k1.recover(message.digest(domain), signature);
  }

  public boolean signedBy(Address key, Eip712Domain domain) {
    return signer(domain).filter(key::equals).isPresent();
  }
}
