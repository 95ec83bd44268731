package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.InferenceSession;

/** A session with its key, which exists only in memory. {@link Budget} guards the mutable state. */
final class PaidSession {

  /** Five minutes, at the client's usual pace. */
  private static final int CHARGE_PAUSE_ROUNDS_MAX = 150;

  final ModelOffer offer;
  final InferenceSession terms;
  final Bytes32 id;
  final Secp256k1.PrivateKey key;

  /** No request starts later. */
  final Instant usableUntil;

  /** From then on, a request also opens the next session. */
  final Instant renewAt;

  /** Completes when the session is open on chain, or with the reason why it is not. */
  final CompletableFuture<Void> opened = new CompletableFuture<>();

  final AtomicBoolean openingStarted = new AtomicBoolean();

  /** The cost of its responses, and the maximum of each request whose cost is not known yet. */
  BigInteger used = BigInteger.ZERO;

  /** The maxima of requests that were refused. Only the chain proves that they cost nothing. */
  BigInteger refused = BigInteger.ZERO;

  /** The part of {@link #used} whose cost is not known yet. */
  BigInteger reserved = BigInteger.ZERO;

  /** The most that the chain still lets it be charged. The device's signed total lowers it. */
  BigInteger chargeMax;

  int running;
  Instant lastUsed;
  boolean retired;
  private int roundsRetired;
  private int nextChargeRound;

  PaidSession(
      ModelOffer offer, InferenceSession terms, Bytes32 id, Secp256k1.PrivateKey key, Instant now) {

    this.offer = offer;
    this.terms = terms;
    this.id = id;
    this.key = key;
    this.chargeMax = terms.budget();
    this.lastUsed = now;
    this.usableUntil = now.plusSeconds((terms.expiry() - offer.terms().timeS()) * 9 / 10);
    this.renewAt =
        usableUntil.minusSeconds(Math.min(300, (terms.expiry() - offer.terms().timeS()) / 10));
  }

  /**
   * Counts one round of a retired session's wait, and says whether to read the chain in it. Its
   * settlement comes within seconds, but its last charge can take an hour, so the pauses grow.
   */
  boolean isChargeDue() {
    if (++roundsRetired < nextChargeRound) {
      return false;
    }
    nextChargeRound = roundsRetired + Math.min(CHARGE_PAUSE_ROUNDS_MAX, 1 + roundsRetired / 2);
    return true;
  }

  boolean isOpen() {
    return opened.isDone() && !opened.isCompletedExceptionally();
  }

  BigInteger room() {
    return terms.budget().subtract(used);
  }

  /** The most that the session can ever be charged. */
  BigInteger liability() {
    return retired ? used.add(refused).min(chargeMax) : terms.budget();
  }
}
