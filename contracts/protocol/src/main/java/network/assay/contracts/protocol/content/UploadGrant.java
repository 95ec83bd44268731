package network.assay.contracts.protocol.content;

import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.PersonalMessage;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.StoredFile;

/**
 * A consumer's permission for a coordinator to store an upload against the consumer's quota. It is
 * signed as a line of text (EIP-191, {@code personal_sign}) and moves no funds.
 *
 * @param coordinator the matcher address of the only coordinator that may use the grant
 * @param root content root of the upload
 * @param bytes the size of the upload
 * @param validUntilS Unix seconds
 */
public record UploadGrant(Address coordinator, Bytes32 root, long bytes, long validUntilS) {
  public UploadGrant {
    if (bytes < 1 || bytes > StoredFile.BYTES_MAX || validUntilS < 0) {
      throw new ProtocolException(
          "OUT_OF_RANGE", "1 to " + StoredFile.BYTES_MAX + " bytes and a time", bytes);
    }
  }

  public String text() {
    return "Assay: coordinator %s may keep %d bytes with content root %s for me; sent until %d"
        .formatted(coordinator, bytes, root, validUntilS);
  }

  public Optional<Address> signer(Signature signature) {
    return Secp256k1.recover(digest(), signature);
  }

  public Bytes32 digest() {
    return PersonalMessage.digest(text());
  }
}
