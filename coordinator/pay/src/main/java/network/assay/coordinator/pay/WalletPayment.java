package network.assay.coordinator.pay;

import java.util.Optional;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.payment.AccountSignature;

/** A wallet's signed authorization to transfer funds to one Order's deposit address. */
public sealed interface WalletPayment permits ExactPayment, UptoPayment {
  Address payer();

  AccountSignature signature();

  Bytes32 digest(Eip712Domain token);

  /**
   * Validates the payment, and returns its first x402 error, or empty if it is valid.
   *
   * @param nowS the chain time, in seconds
   * @param pace the chain's block time, which sets how long the signature must remain valid
   * @param signatureCheck returns why the signature is invalid; called only if the terms are right
   */
  Optional<Fault> fault(
      Requirements want, long nowS, BlockPace pace, Supplier<Optional<String>> signatureCheck);

  /**
   * Validates a payment signed by an ordinary private key. Contract wallets are not supported,
   * because checking their signatures needs a chain request.
   *
   * @param token the asset's EIP-712 domain
   */
  default Optional<Fault> fault(Requirements want, Eip712Domain token, long nowS, BlockPace pace) {
    Supplier<Optional<String>> byKey =
        () ->
            Optional.of(signature().signer(digest(token)).map(Address::hex).orElse("nobody"))
                .filter(signer -> !signer.equals(payer().hex()))
                .map(signer -> "expected " + payer() + ", got " + signer);
    return fault(want, nowS, pace, byKey);
  }

  /** The time that a transfer needs to be mined: three blocks, and at least x402's 6 s. */
  static long marginS(BlockPace pace) {
    return pace.marginS(3, 6);
  }

  /** Parses an "exact" or "upto" payload. The caller must have rejected other schemes. */
  static WalletPayment of(PaymentPayload payment) {
    return payment.accepted().scheme().equals(UptoPayment.SCHEME)
        ? UptoPayment.of(payment)
        : ExactPayment.of(payment);
  }
}
