package network.assay.contracts.protocol.content;

import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.PersonalMessage;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;

/**
 * A coordinator's statement that it deleted an Order's input and results, signed with the key of
 * the Order's matcher (EIP-191, {@code personal_sign}). It makes the coordinator accountable for
 * the claim, but does not prove that no copy exists.
 *
 * @param deletedAtS chain time, Unix seconds
 */
public record Deletion(Bytes32 orderHash, long deletedAtS) {
  public String text() {
    return "Assay: input and results of order %s were deleted at %d"
        .formatted(orderHash, deletedAtS);
  }

  public Optional<Address> signer(Signature signature) {
    return Secp256k1.recover(digest(), signature);
  }

  public Bytes32 digest() {
    return PersonalMessage.digest(text());
  }
}
