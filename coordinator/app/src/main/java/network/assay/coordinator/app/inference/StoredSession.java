package network.assay.coordinator.app.inference;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.coordinator.pay.ExactPayment;

/**
 * A session as the database has it.
 *
 * @param refusal why the chain refused to open it; empty in every other state
 * @param epoch zero until the session is open
 * @param purchase present if one x402 payment funds the session
 * @param spareOf present if the spare of that session funds this one
 */
public record StoredSession(
    Bytes32 id,
    InferenceSession terms,
    MarketCalls.Payment payment,
    State state,
    String refusal,
    long epoch,
    long endsAt,
    Optional<Signature> closeSignature,
    Optional<Purchase> purchase,
    Optional<Bytes32> spareOf) {

  /** An ending session serves no request and waits for its refund. */
  public enum State {
    OPENING,
    OPEN,
    ENDING,
    CLOSED,
    REFUSED
  }

  /**
   * An x402 payment into the session's deposit address.
   *
   * @param hash of the payment header
   * @param identifier the client's own name for the payment
   * @param transaction the transfer's hash; empty until this coordinator has seen it mined
   */
  public record Purchase(
      Bytes32 hash, Optional<String> identifier, ExactPayment transfer, String transaction) {}

  static StoredSession opening(
      Bytes32 id,
      InferenceSession terms,
      MarketCalls.Payment payment,
      Optional<Purchase> purchase) {
    return new StoredSession(
        id,
        terms,
        payment,
        State.OPENING,
        "",
        0,
        terms.expiry(),
        Optional.empty(),
        purchase,
        Optional.empty());
  }

  /** The same session, stored only for its refund. The payer can use its identifier again. */
  StoredSession refused(String why) {
    return new StoredSession(
        id,
        terms,
        payment,
        State.REFUSED,
        why,
        epoch,
        endsAt,
        closeSignature,
        purchase.map(paid -> new Purchase(paid.hash(), Optional.empty(), paid.transfer(), "")),
        spareOf);
  }

  /** The session that this one's spare will open. */
  StoredSession standby(Bytes32 nextId, InferenceSession next, Signature signature) {
    return new StoredSession(
        nextId,
        next,
        new MarketCalls.Payment(0, 0, signature),
        State.OPENING,
        "",
        0,
        next.expiry(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(id));
  }

  /** The wallet behind the session's requests, until its budget has been refunded. */
  public Optional<Address> payer() {
    return Optional.of(terms.consumer())
        .filter(_ -> state != State.CLOSED && state != State.REFUSED);
  }

  /** What an x402 client paid beyond the budget, for a second device. */
  public BigInteger spare() {
    return purchase
        .map(paid -> paid.transfer().authorization().value().subtract(terms.budget()))
        .orElse(BigInteger.ZERO);
  }
}
