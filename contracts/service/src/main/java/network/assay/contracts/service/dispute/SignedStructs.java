package network.assay.contracts.service.dispute;

import com.google.protobuf.ByteString;
import java.util.Optional;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.wire.SignedStruct;

/** Signs an EIP-712 struct for transmission, and recovers its signer. */
public final class SignedStructs {
  private SignedStructs() {}

  public static SignedStruct sign(TypedStruct body, Eip712Domain domain, EcdsaSigner key) {
    return SignedStruct.newBuilder()
        .setWords(ByteString.copyFrom(body.words()))
        .setSignature(ByteString.copyFrom(key.sign(body.digest(domain)).toArray()))
        .build();
  }

  /**
   * Recovers the signer's address, or returns empty if recovery fails. Throws {@link
   * ProtocolException} if the signature is malformed.
   */
  public static Optional<Address> signer(
      TypedStruct body, SignedStruct signed, Eip712Domain domain) {
    return Secp256k1.recover(
        body.digest(domain), Signature.of(signed.getSignature().toByteArray()));
  }
}
