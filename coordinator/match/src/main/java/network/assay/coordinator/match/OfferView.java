package network.assay.coordinator.match;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Offer;

/**
 * A node's current offer and its remaining capacity.
 *
 * @param offerHash the offer's EIP-712 digest
 * @param offer the offer as the device signed it
 * @param operator the provider that owns the node, or the device itself if that is unknown
 * @param models the hashes of the models that the node reports as ready
 * @param reputation 0 to 1,000
 * @param volumeLeft the total price of further jobs that the offer allows, in token base units
 * @param concurrentLeft the number of further jobs that the node can run at once
 * @param cardsLeft the number of free GPUs; meaningless if the GPUs are shared
 * @param link the connection quality that the oracles measured
 */
public record OfferView(
    Bytes32 offerHash,
    Offer offer,
    Address operator,
    Set<Bytes32> models,
    Hardware hardware,
    int reputation,
    BigInteger volumeLeft,
    int concurrentLeft,
    int cardsLeft,
    LinkQuality link) {
  public static final int REPUTATION_MAX = 1_000;

  /** Orders by price, then by hash, so that all replicas list offers in the same order. */
  public static final Comparator<OfferView> CHEAPEST_FIRST =
      Comparator.comparing((OfferView view) -> view.offer().price())
          .thenComparing(OfferView::offerHash);

  public OfferView {
    models = Set.copyOf(models);
    if (volumeLeft.signum() < 0 || concurrentLeft < 0 || cardsLeft < 0) {
      throw new IllegalArgumentException(
          "expected no negative remainder in an offer, got volume %s, jobs %d and GPUs %d"
              .formatted(volumeLeft, concurrentLeft, cardsLeft));
    }
    if (reputation < 0 || reputation > REPUTATION_MAX || cardsLeft > hardware.cards()) {
      throw new IllegalArgumentException(
          "expected a reputation up to %d and at most %d GPUs left, got %d and %d"
              .formatted(REPUTATION_MAX, hardware.cards(), reputation, cardsLeft));
    }
  }

  /** Creates the view for a device whose connection the oracles have not measured. */
  public OfferView(
      Bytes32 offerHash,
      Offer offer,
      Address operator,
      Set<Bytes32> models,
      Hardware hardware,
      int reputation,
      BigInteger volumeLeft,
      int concurrentLeft,
      int cardsLeft) {
    this(
        offerHash,
        offer,
        operator,
        models,
        hardware,
        reputation,
        volumeLeft,
        concurrentLeft,
        cardsLeft,
        LinkQuality.NONE);
  }

  public OfferView withRoom(BigInteger volume, int concurrent, int cards) {
    return new OfferView(
        offerHash, offer, operator, models, hardware, reputation, volume, concurrent, cards, link);
  }

  /** Returns the capacity that the job needs: 1 on a node with shared GPUs, else its GPU count. */
  int places(Request request) {
    return hardware.shared() ? 1 : Math.max(1, request.hardware().cards());
  }

  /**
   * Returns the free GPUs (or job slots, if GPUs are shared) minus those reserved for quotes.
   * Returns 0 if the offer allows no further job.
   */
  int room(int heldJobs, int heldPlaces) {
    BigInteger price = offer.price();
    if (concurrentLeft <= heldJobs
        || price.signum() <= 0
        || volumeLeft.compareTo(heldJobs == 0 ? price : times(price, heldJobs + 1L)) < 0) {
      return 0;
    }
    return hardware.shared() ? concurrentLeft - heldJobs : Math.max(0, cardsLeft - heldPlaces);
  }

  /** Returns whether the node has room for a job, but the offer's limit on sales forbids one. */
  boolean soldOut() {
    return concurrentLeft > 0 && volumeLeft.compareTo(offer.price()) < 0;
  }

  private static BigInteger times(BigInteger price, long jobs) {
    return price.multiply(BigInteger.valueOf(jobs));
  }
}
