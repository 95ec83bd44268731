package network.assay.coordinator.match;

import java.math.BigInteger;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A node's entry in the offer book: its offer, the capacity that quotes hold on it, and its
 * position in the index. Capacity is counted in places: GPUs, or job slots on a shared GPU.
 *
 * <p>The values that searches read are copied from the view, because in a large book the CPU cache
 * misses from following references take most of a placement's time.
 */
final class Slot {
  /** Orders by price band, fit, price and hash. A total order makes all replicas agree. */
  static final Comparator<Slot> BEST_FIRST =
      Comparator.comparingInt((Slot slot) -> slot.band)
          .thenComparingInt(slot -> slot.fit)
          .thenComparingLong(slot -> slot.price)
          .thenComparing(slot -> slot.view, OfferView.CHEAPEST_FIRST);

  OfferView view;
  Group group;

  /** The index of this slot in its group's list of members. */
  int member;

  int heldJobs;
  int heldPlaces;

  /** Whether the node is reserved for one queued job, which excludes all other jobs. */
  boolean setAside;

  boolean expired;

  int band;

  /** The offer's price, capped at Long.MAX_VALUE. Sorting breaks ties with the uncapped price. */
  long price;

  int cards;
  int reputation;

  /** The packing score from {@link #fit(int)}. Lower is better. */
  int fit;

  /** The number of free GPUs or job slots under which the offer is indexed; 0 if not indexed. */
  int room;

  /** The free GPUs or job slots. {@code unheldPlaces} also subtracts those reserved for quotes. */
  int freePlaces;

  int unheldPlaces;

  /** Whether the node could run another job, but the offer's limit on total sales is reached. */
  boolean sold;

  boolean shared;

  Slot(OfferView view, Group group) {
    this.view = view;
    this.group = group;
    copyOfView();
  }

  /** Replaces the offer and the group. The slot must not be in any index at this time. */
  void update(OfferView fresh, Group of) {
    view = fresh;
    group = of;
    copyOfView();
  }

  private void copyOfView() {
    BigInteger asked = view.offer().price();
    band = PriceBand.of(asked);
    price = asked.bitLength() < Long.SIZE ? asked.longValue() : Long.MAX_VALUE;
    cards = view.hardware().cards();
    reputation = view.reputation();
    shared = view.hardware().shared();
  }

  void measure() {
    freePlaces = view.room(0, 0);
    sold = freePlaces == 0 && view.soldOut();
    unheldPlaces = heldJobs == 0 ? freePlaces : view.room(heldJobs, heldPlaces);
  }

  /** Returns the GPUs or job slots that are free and not reserved for a quote. */
  int free() {
    return expired || setAside ? 0 : unheldPlaces;
  }

  /**
   * Returns the free GPUs or job slots, including those reserved for quotes, which a paid order may
   * take.
   */
  int freeOfHolds() {
    return expired || setAside ? 0 : freePlaces;
  }

  /** Returns the GPUs or job slots available to a client if its own reservations are released. */
  int freeIgnoringOwnHolds(int ownJobs, int ownPlaces) {
    return expired || setAside ? 0 : view.room(heldJobs - ownJobs, heldPlaces - ownPlaces);
  }

  /**
   * Scores a number of free places; lower is better. Jobs on whole GPUs are packed onto the fullest
   * node that fits, which keeps other nodes free for multi-GPU jobs. Jobs on shared GPUs go to the
   * emptiest node, because jobs on one GPU slow each other down.
   */
  int fit(int places) {
    return shared ? -places : places;
  }

  static boolean better(Slot slot, @Nullable Slot than) {
    return than == null || BEST_FIRST.compare(slot, than) < 0;
  }
}
