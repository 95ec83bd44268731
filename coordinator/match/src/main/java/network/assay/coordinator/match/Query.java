package network.assay.coordinator.match;

import java.math.BigInteger;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.admission.Resources;

/** A request, with the values that an index search needs computed in advance. */
final class Query {
  final Request request;
  final int bandMax;
  private final BigInteger priceMax;
  private final int level;
  private final boolean excludes;

  /** A cache key: the parts of a request that decide whether a {@link Kind} matches it. */
  record Key(
      int unit,
      Bytes32 deviceClass,
      HardwareAsk hardware,
      Grade grade,
      Bytes32 model,
      Resources needs) {}

  Query(Request request) {
    this.request = request;
    this.priceMax = request.priceMax();
    this.bandMax = PriceBand.of(priceMax);
    this.level = Shape.level(request.reputationMin());
    this.excludes =
        !request.excludedDevices().isEmpty()
            || !request.excludedOperators().isEmpty()
            || !request.owners().equals(OwnerAsk.ANY)
            || !request.hardware().link().equals(LinkQuality.NONE)
            || !request.only().isZero();
  }

  Key key() {
    return new Key(
        request.unit(),
        request.deviceClass(),
        request.hardware().withLink(LinkQuality.NONE),
        request.grade(),
        request.model(),
        request.needs());
  }

  int places(boolean shared) {
    return shared ? 1 : Math.max(1, request.hardware().cards());
  }

  /** Returns a bit set of the {@link Filter#OF_KIND} conditions that the kind's offers fail. */
  int failed(Kind kind) {
    Slot any = kind.any();
    int bits = 0;
    for (Filter filter : Filter.OF_KIND) {
      bits |= filter.admits(any, request, 0) ? 0 : filter.bit();
    }
    return bits;
  }

  /** Checks the REGION and DURATION filters on the group, and returns a bit set of the failures. */
  int failed(Group group) {
    boolean region = request.regions() == 0 || (request.regions() & group.regions) != 0;
    boolean duration =
        group.durationMinS <= request.runWindowS() && request.runWindowS() <= group.durationMaxS;
    return (region ? 0 : Filter.REGION.bit()) | (duration ? 0 : Filter.DURATION.bit());
  }

  boolean suits(Kind kind) {
    return failed(kind) == 0;
  }

  /** Returns whether the group may contain a match, assuming that its kind matches. */
  boolean suits(Group group) {
    return group.reputationLevel >= level && failed(group) == 0;
  }

  /**
   * Checks the offer's exact price, its reputation and the request's device and provider
   * conditions. The caller must already have checked the group, capacity and price band.
   */
  boolean admits(Slot slot) {
    if (slot.band == bandMax && slot.view.offer().price().compareTo(priceMax) > 0) {
      return false;
    }
    if (slot.reputation < request.reputationMin()) {
      return false;
    }
    return !excludes
        || (!request.excludedDevices().contains(slot.view.offer().device())
            && Filter.LINK.admits(slot, request, 0)
            && Filter.OPERATOR.admits(slot, request, 0)
            && Filter.INPUT_KEY.admits(slot, request, 0));
  }

  /** Returns true if all the group's offers in this price band surely pass {@link #admits}. */
  boolean admitsAll(Group group, int band) {
    return !excludes
        && band < bandMax
        && (request.reputationMin() == 0 || group.reputationLevel > level);
  }

  /**
   * Returns a bit set of the filters that the offer fails, assuming that its {@link Shape} matches.
   * For speed, it reads the slot's cached fields where possible instead of calling the filters.
   */
  int failed(Slot slot, long nowS) {
    int bits = slot.expired ? Filter.EXPIRY.bit() : 0;
    bits |= slot.reputation >= request.reputationMin() ? 0 : Filter.REPUTATION.bit();
    boolean near = slot.band == bandMax || slot.band == 0;
    if (near ? !Filter.PRICE.admits(slot, request, nowS) : slot.band > bandMax) {
      bits |= Filter.PRICE.bit();
    }
    if (excludes) {
      bits |= Filter.LINK.admits(slot, request, nowS) ? 0 : Filter.LINK.bit();
      bits |= Filter.EXCLUDED.admits(slot, request, nowS) ? 0 : Filter.EXCLUDED.bit();
      bits |= Filter.OPERATOR.admits(slot, request, nowS) ? 0 : Filter.OPERATOR.bit();
      bits |= Filter.INPUT_KEY.admits(slot, request, nowS) ? 0 : Filter.INPUT_KEY.bit();
    }
    if (slot.setAside || slot.unheldPlaces < places(slot.shared)) {
      bits |= Filter.CAPACITY.admits(slot, request, nowS) ? 0 : Filter.CAPACITY.bit();
    }
    return bits;
  }
}
