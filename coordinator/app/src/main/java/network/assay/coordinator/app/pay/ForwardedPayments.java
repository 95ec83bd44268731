package network.assay.coordinator.app.pay;

import java.math.BigInteger;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.coordinator.app.chain.TokenLedger;
import network.assay.coordinator.app.store.ForwardingClaims;
import network.assay.coordinator.pay.ExactPayment;
import network.assay.coordinator.pay.Fault;
import network.assay.coordinator.pay.ForwardingAddress;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Decides whose payment a forwarding address takes, and whose money leaves it, for jobs and for
 * inference (decision 0060).
 *
 * <p>Only the token's log shows who paid. A balance may be another payer's, a used nonce may have
 * been cancelled or spent elsewhere, and a wallet may be emptied after its simulation.
 */
public final class ForwardedPayments {
  /** The longest time from a quote until its payment is refundable. */
  public static final long REFUNDABLE_S = 240;

  /**
   * How long a client's signature is valid. A transfer can arrive that long after its quote has
   * expired.
   */
  public static final long SIGNATURE_S = 120;

  /** The stored refusal of a purchase whose admission was {@link Admission#TAKEN}. */
  public static final String TAKEN = "price_taken";

  private final TokenLedger token;
  private final ForwardingClaims claims;

  /**
   * One wallet's purchase at a price that any wallet could pay.
   *
   * @param id the digest of its order or session, which names the payer
   */
  public record Purchase(
      Bytes32 id,
      ForwardingAddress forwarding,
      Address payer,
      BigInteger amount,
      long refundableAt) {}

  /** What the caller must do with a correctly signed payment. */
  public enum Admission {
    /** Store the purchase, and send its transfer. */
    SEND,
    /** Store the purchase. The payer's money has arrived, so it must not be refused. */
    ARRIVED,
    /**
     * Send nothing, and throw {@link ForwardedPayments#taken}. Anyone may still submit the
     * transfer, so store the purchase as refused, and refund what has arrived when its signature
     * has expired.
     */
    TAKEN
  }

  public ForwardedPayments(TokenLedger token, JdbcClient jdbc) {
    this.token = token;
    this.claims = new ForwardingClaims(jdbc);
  }

  /**
   * Sends only one payer's transfer to an address. An onward transfer stays valid after a
   * reorganisation has undone the payment behind it, and would then move a second payer's money.
   *
   * @param needsDeployment whether the simulation first deploys the payer's wallet. The coordinator
   *     pays for that, so such a payer reserves the address until the simulation has ended
   * @param simulation why the token would refuse the transfer
   * @throws Unpaid if the payer has not paid and cannot pay
   */
  public Admission admit(
      Purchase purchase,
      boolean needsDeployment,
      Supplier<Optional<Fault>> simulation,
      LongSupplier clockS) {
    if (!needsDeployment) {
      return decide(purchase, simulation.get(), clockS.getAsLong());
    }
    requireUnexpired(purchase, clockS.getAsLong());
    Address address = purchase.forwarding().address();
    if (!claims.reserve(address, purchase.payer())) {
      return Admission.TAKEN;
    }
    try {
      return decide(purchase, simulation.get(), clockS.getAsLong());
    } finally {
      claims.release(address, purchase.payer());
    }
  }

  private Admission decide(Purchase purchase, Optional<Fault> revert, long nowS) {
    Address address = purchase.forwarding().address();
    // The time limit also bounds the logs that a request can make the coordinator read.
    if (nowS <= purchase.refundableAt() + SIGNATURE_S && isWaiting(purchase)) {
      // Another wallet's claim must not lock money that is there already.
      var _ = claims.claim(address, purchase.payer());
      return Admission.ARRIVED;
    }
    requireUnexpired(purchase, nowS);
    if (revert.isPresent()) {
      throw new Unpaid(purchase.payer(), revert.get());
    }
    return claims.claim(address, purchase.payer()) ? Admission.SEND : Admission.TAKEN;
  }

  private static void requireUnexpired(Purchase purchase, long nowS) {
    if (nowS > purchase.refundableAt()) {
      throw new Unpaid(
          purchase.payer(), new Fault("invalid_payment_requirements", "The quote has expired."));
    }
  }

  /** Its 402 has a new price for this payer alone. */
  public static Unpaid taken(Address payer) {
    return new Unpaid(
        payer,
        new Fault(
            TAKEN,
            "Another wallet is paying this price, so this payment was not sent. Pay the new price."));
  }

  /** The transfer to the purchase's deposit address, while its payer's own money waits for it. */
  public Optional<ExactPayment> onward(Purchase purchase, Eip712Domain domain, Address deposit) {
    return isWaiting(purchase)
        ? Optional.of(
            purchase.forwarding().onward(domain, deposit, purchase.amount(), purchase.id()))
        : Optional.empty();
  }

  /**
   * The onward transfer's nonce is reliable, because only the coordinator has that address's key.
   */
  private boolean isWaiting(Purchase purchase) {
    Address address = purchase.forwarding().address();
    return token.tokenBalance(address).compareTo(purchase.amount()) >= 0
        && !token.authorizationUsed(address, purchase.id())
        && token.transferred(
            purchase.payer(), address, purchase.amount(), purchase.refundableAt() - REFUNDABLE_S);
  }
}
