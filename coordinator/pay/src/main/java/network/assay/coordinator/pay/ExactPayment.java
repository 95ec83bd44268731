package network.assay.coordinator.pay;

import java.math.BigInteger;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.payment.AccountSignature;
import tools.jackson.databind.JsonNode;

/** A payment in x402's {@code exact} scheme: a signed EIP-3009 transfer of exactly the price. */
public record ExactPayment(TransferAuthorization authorization, AccountSignature signature)
    implements WalletPayment {
  public static final String SCHEME = "exact";

  public static ExactPayment of(PaymentPayload payment) {
    return of(payment.payload());
  }

  static ExactPayment of(JsonNode payload) {
    JsonNode in = payload.path("authorization");
    return new ExactPayment(
        new TransferAuthorization(
            Members.address(in, "from"),
            Members.address(in, "to"),
            Members.number(in, "value", 256),
            Members.number(in, "validAfter", 256),
            Members.number(in, "validBefore", 256),
            Members.word(in, "nonce")),
        Members.accountSignature(payload, "signature"));
  }

  @Override
  public Address payer() {
    return authorization.from();
  }

  @Override
  public Bytes32 digest(Eip712Domain token) {
    return authorization.digest(token);
  }

  @Override
  public Optional<Fault> fault(
      Requirements want, long nowS, BlockPace pace, Supplier<Optional<String>> signatureCheck) {
    TransferAuthorization a = authorization;
    BigInteger now = BigInteger.valueOf(nowS);
    if (!a.to().equals(want.payTo())) {
      return fault("invalid_exact_evm_payload_recipient_mismatch", want.payTo(), a.to());
    }
    if (!a.value().equals(want.amount())) {
      return fault(
          "invalid_exact_evm_payload_authorization_value_mismatch", want.amount(), a.value());
    }
    if (a.validAfter().compareTo(now) >= 0) {
      return fault(
          "invalid_exact_evm_payload_authorization_valid_after", "before " + now, a.validAfter());
    }
    BigInteger least = now.add(BigInteger.valueOf(WalletPayment.marginS(pace)));
    if (a.validBefore().compareTo(least) <= 0) {
      return fault(
          "invalid_exact_evm_payload_authorization_valid_before",
          "after " + least,
          a.validBefore());
    }
    return signatureCheck.get().map(why -> new Fault("invalid_exact_evm_payload_signature", why));
  }

  private static Optional<Fault> fault(String reason, Object want, Object got) {
    return Optional.of(new Fault(reason, "expected " + want + ", got " + got));
  }
}
