package network.assay.coordinator.app.orders;

import static network.assay.coordinator.app.problem.RefusedException.conflict;
import static network.assay.coordinator.app.problem.RefusedException.malformed;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.protocol.payment.Permit;
import network.assay.coordinator.app.chain.Chain;

/** Validates an order's payment according to its method ("lane"); see docs/PROTOCOL.md §11. */
final class PaymentRules {
  private PaymentRules() {}

  /**
   * Checks the parts of the payment that need no access to the chain.
   *
   * @param nowS chain time
   */
  static void check(Order order, Bytes32 orderHash, Payment payment, long nowS, long marginS) {
    if (payment.permit().isPresent() != (order.lane() == PaymentMethods.EIP2612)) {
      throw malformed(
          "PERMIT_TERMS",
          "payment.permit is required in lane 3 (EIP2612) and not allowed in others. The lane is "
              + order.lane()
              + ".");
    }
    if (order.lane() == PaymentMethods.DEPOSIT) {
      deposit(order, payment);
      return;
    }
    if (order.lane() == PaymentMethods.PRIOR_BALANCE) {
      signed(order, orderHash, payment, "the Order " + orderHash);
      return;
    }
    times(payment, nowS, marginS);
    if (order.lane() == PaymentMethods.EIP2612) {
      signed(order, orderHash, payment, "the Order " + orderHash);
    }
  }

  /** Checks on chain that the token would still accept the payment's signature. */
  static void checkUnspent(Order order, Bytes32 orderHash, Payment payment, Chain chain) {
    if (order.lane() == PaymentMethods.EIP3009
        && chain.authorizationUsed(order.consumer(), orderHash)) {
      throw conflict("NONCE_USED", "The payment's nonce " + orderHash + " is used or cancelled.");
    }
    if (order.lane() == PaymentMethods.EIP3009) {
      authorised(order, orderHash, payment, chain);
    }
    if (order.lane() == PaymentMethods.EIP2612) {
      permitted(order, payment, chain);
    }
  }

  /**
   * Checks a deposit's terms. It must not be refundable before the order's deadline, or the payer
   * could withdraw it before the job opens.
   */
  private static void deposit(Order order, Payment payment) {
    if (payment.validAfter() != 0
        || payment.validBefore() < order.orderDeadline()
        || !payment.signed().equals(AccountSignature.NONE)) {
      throw malformed(
          "DEPOSIT_TERMS",
          "A deposit requires validAfter 0, validBefore (refundableAt) of at least %s and no signature. The times given are %s and %s."
              .formatted(order.orderDeadline(), payment.validAfter(), payment.validBefore()));
    }
  }

  private static void times(Payment payment, long nowS, long marginS) {
    if (payment.validAfter() >= nowS) {
      throw conflict(
          "PAYMENT_NOT_YET_VALID",
          "The payment is valid only after %s, but chain time is %s."
              .formatted(payment.validAfter(), nowS));
    }
    if (payment.validBefore() <= nowS + marginS) {
      throw conflict(
          "PAYMENT_EXPIRED",
          "The payment is valid only before %s, but chain time is %s."
              .formatted(payment.validBefore(), nowS));
    }
  }

  private static void authorised(Order order, Bytes32 orderHash, Payment payment, Chain chain) {
    Deployment at = chain.deployment();
    PaymentAuthorization authorization =
        PaymentAuthorization.forOrder(
            order,
            orderHash,
            at.vault(),
            BigInteger.valueOf(payment.validAfter()),
            BigInteger.valueOf(payment.validBefore()));
    String what =
        "ReceiveWithAuthorization(to %s, value %s, nonce %s) of token %s on chain %d"
            .formatted(at.vault(), order.amount(), orderHash, at.token(), at.chainId());
    Optional<String> fault =
        chain.signatures().paymentFault(authorization, at.tokenDomain(), payment.signed());
    if (fault.isPresent()) {
      throw malformed("WRONG_PAYMENT_SIGNATURE", fault.get() + " It must be over " + what + ".");
    }
    chain.signatures().requireCanAccept(order, payment.signed());
  }

  /** Requires an ECDSA signature by the consumer, which a contract wallet cannot provide. */
  private static void signed(Order order, Bytes32 digest, Payment payment, String what) {
    Optional<Address> signer = Secp256k1.recover(digest, Signature.of(payment.signed().toArray()));
    if (!signer.equals(Optional.of(order.consumer()))) {
      throw malformed(
          "WRONG_PAYMENT_SIGNATURE",
          "Expected the signature of %s over %s, but the signer is %s."
              .formatted(order.consumer(), what, signer.map(Address::hex).orElse("nobody")));
    }
  }

  /** Requires a valid EIP-2612 permit, or enough token allowance if the permit was already used. */
  private static void permitted(Order order, Payment payment, Chain chain) {
    Deployment at = chain.deployment();
    Optional<BigInteger> nonce = chain.permitNonce(order.consumer());
    Optional<Address> signer =
        nonce
            .map(next -> Permit.forOrder(order, at.vault(), next, payment.validBefore()))
            .flatMap(permit ->
                Secp256k1.recover(permit.digest(at.tokenDomain()), payment.permit().orElseThrow()));
    if (signer.equals(Optional.of(order.consumer()))
        || chain.vaultAllowance(order.consumer()).compareTo(order.amount()) >= 0) {
      return;
    }
    throw conflict(
        "WRONG_PERMIT",
        nonce.isEmpty()
            ? "The token %s does not accept a permit from %s. Pay in another lane."
                .formatted(at.token(), order.consumer())
            : "Expected the signature of %s over Permit(spender %s, value %s, nonce %s, deadline %d) of token %s. Sign it again."
                .formatted(
                    order.consumer(),
                    at.vault(),
                    order.amount(),
                    nonce.get(),
                    payment.validBefore(),
                    at.token()));
  }
}
