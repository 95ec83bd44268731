package network.assay.coordinator.app.offers;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.app.chain.Chain;

/** The checks that an agent's offer must pass before the coordinator accepts it. */
final class OfferRules {
  /** An offer's longest lifetime, which limits how long an outdated price stays valid. */
  private static final long LIFE_MAX_S = 86_400;

  private OfferRules() {}

  static void bound(String what, int got, int max) {
    if (got > max) {
      throw new ProtocolException("TOO_MANY", "at most " + max + " " + what, got);
    }
  }

  /** Checks the signature over the offer's digest {@code hash}, the expiry and the price. */
  static void checkSigned(Chain chain, Offer offer, Signature signature, Bytes32 hash) {
    Optional<Address> signer = Secp256k1.recover(hash, signature);
    if (!signer.equals(Optional.of(offer.device()))) {
      throw new ProtocolException(
          "WRONG_SIGNATURE", "the signature of device " + offer.device(), signer.orElse(null));
    }
    long nowS = chain.nowS();
    if (offer.expiry() < nowS || offer.expiry() > nowS + LIFE_MAX_S) {
      throw new ProtocolException(
          "OFFER_EXPIRY", "from " + nowS + " to " + (nowS + LIFE_MAX_S), offer.expiry());
    }
    if (offer.price().signum() == 0) {
      throw new ProtocolException("OFFER_PRICE", "a price above 0", offer.price());
    }
  }

  /** Checks the device's registration, the offer's nonce and the provider's stake on chain. */
  static void checkOnChain(Chain chain, Offer offer) {
    Chain.Device device = chain.device(offer.device());
    if (!device.active() || !device.deviceClass().equals(offer.deviceClass())) {
      throw new ProtocolException(
          "DEVICE_NOT_ACTIVE",
          "a device registered as active, of class " + offer.deviceClass(),
          device.active() ? "class " + device.deviceClass() : "no active device");
    }
    long floor = chain.market(offer.unit()).nonceFloor(offer.device());
    if (Long.compareUnsigned(offer.nonce(), floor) < 0) {
      throw new ProtocolException(
          "OFFER_WITHDRAWN",
          "a nonce of at least " + Long.toUnsignedString(floor),
          Long.toUnsignedString(offer.nonce()));
    }
    if (offer.unit() == Offer.FIXED) {
      requireStandingBond(chain, offer, device.provider());
    }
  }

  /**
   * Rejects an offer whose price is too high for the provider's stake. The stake must cover the
   * full penalty for fraud, which is more than the market locks for a job.
   */
  private static void requireStandingBond(Chain chain, Offer offer, Address provider) {
    BigInteger priceMax = chain.jobPriceMax(provider).orElse(offer.price());
    if (offer.price().compareTo(priceMax) > 0) {
      throw new ProtocolException(
          "STANDING_BOND_TOO_SMALL",
          "more stake, or a price of at most " + Amounts.dollars(priceMax),
          "a price of " + Amounts.dollars(offer.price()));
    }
  }
}
