package network.assay.oracle.verify.receipt;

import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.content.Deletion;

/**
 * Checks the coordinator's signed statement in a receipt that it deleted the input and results. The
 * signature identifies who made the statement. It cannot prove that no copy remains.
 */
final class DeletionClaim {
  static final String CHECK = "deletion";

  private DeletionClaim() {}

  /**
   * Checks the deletion statement of a receipt that has passed all other checks.
   *
   * @return empty if the receipt has no deletion statement
   */
  static Optional<ReceiptVerdict.Check> check(Receipt receipt) {
    Map<String, String> hints = receipt.unauthenticated();
    String deletedAt = hints.get(Receipt.DELETED_AT);
    String signatureHex = hints.get(Receipt.DELETION_SIGNATURE);
    if (deletedAt == null && signatureHex == null) {
      return Optional.empty();
    }
    if (deletedAt == null || signatureHex == null) {
      return Optional.of(failed("expected a time and a signature, got one of them"));
    }
    try {
      long deletedAtS = Long.parseLong(deletedAt);
      return Optional.of(
          Long.toString(deletedAtS).equals(deletedAt)
              ? check(receipt, deletedAtS, Signature.fromHex(signatureHex))
              : failed("expected a time in plain digits, got " + deletedAt));
    } catch (ProtocolException | NumberFormatException e) {
      return Optional.of(failed(String.valueOf(e.getMessage())));
    }
  }

  private static ReceiptVerdict.Check check(Receipt receipt, long deletedAtS, Signature signature) {
    Receipt.Authenticated part = receipt.authenticated();
    Bytes32 order =
        EvidenceLeaf.parse(Hex.decode(part.leaf().data(), EvidenceLeaf.SIZE)).orderHash();
    Address matcher = Address.fromHex(part.order().getOrDefault("matcher", ""));
    Optional<Address> signer = new Deletion(order, deletedAtS).signer(signature);
    if (!signer.equals(Optional.of(matcher))) {
      return failed(
          "expected the signature of the order's matcher %s, got one of %s"
              .formatted(matcher, signer.map(Address::hex).orElse("nobody")));
    }
    long reportedAtS = Long.parseLong(part.report().message().getOrDefault("observedAt", "0"));
    if (deletedAtS < reportedAtS) {
      return failed("deleted at " + deletedAtS + ", before the report of " + reportedAtS);
    }
    return new ReceiptVerdict.Check(
        CHECK,
        true,
        "%s signed that input and results were deleted at %d; nothing shows that no copy is left"
            .formatted(matcher, deletedAtS));
  }

  private static ReceiptVerdict.Check failed(String why) {
    return new ReceiptVerdict.Check(CHECK, false, why);
  }
}
