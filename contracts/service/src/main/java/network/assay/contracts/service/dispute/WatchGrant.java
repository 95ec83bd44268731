package network.assay.contracts.service.dispute;

import com.google.protobuf.ByteString;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.wire.SignedStruct;

/**
 * A consumer's permission for a watchtower to read the evidence of the consumer's paid jobs, signed
 * in the DisputeCourt's EIP-712 domain. The grant is useless without the watchtower's key, and
 * moves no funds.
 *
 * @param validUntil when the grant expires, in seconds of chain time
 */
public record WatchGrant(Address watcher, long validUntil) implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("WatchGrant(address watcher,uint40 validUntil)");

  private static final int WORDS_BYTES = 64;
  private static final int SIGNATURE_BYTES = 65;

  public static WatchGrant of(SignedStruct signed) {
    Object[] v = TYPE.decode(signed.getWords().toByteArray());
    return new WatchGrant((Address) v[0], (long) v[1]);
  }

  /**
   * Returns the grant's signer, or empty if the grant is for another watchtower, has expired or has
   * no recoverable signer. The caller must check that the signer is the job's consumer.
   */
  public static Optional<Address> consumer(
      SignedStruct signed, Eip712Domain domain, Address watcher, long nowS) {
    WatchGrant grant = of(signed);
    return grant.watcher().equals(watcher) && nowS <= grant.validUntil()
        ? SignedStructs.signer(grant, signed, domain)
        : Optional.empty();
  }

  /**
   * Encodes a grant as text for users to share: its ABI-encoded fields and signature in
   * hexadecimal.
   */
  public static String text(SignedStruct signed) {
    return Hex.encode(signed.getWords().concat(signed.getSignature()).toByteArray());
  }

  public static SignedStruct parse(String text) {
    ByteString bytes = ByteString.copyFrom(Hex.decode(text.strip(), WORDS_BYTES + SIGNATURE_BYTES));
    return SignedStruct.newBuilder()
        .setWords(bytes.substring(0, WORDS_BYTES))
        .setSignature(bytes.substring(WORDS_BYTES))
        .build();
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {watcher, validUntil};
  }
}
