package network.assay.agent.app.job;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Offer;

/**
 * The terms of a provider's offer.
 *
 * @param price the price of a job or a second, depending on the unit, in base units
 * @param volumeMax the total price of the jobs that may be matched before the offer is renewed
 * @param regions the offered regions, as a bit set
 * @param grades the offered verification grades, with bit {@code 1 << grade} for each
 * @param ttlS the offer's lifetime in chain seconds; it is renewed halfway
 * @param unit {@link Offer#FIXED} or {@link Offer#RATE}
 * @param pricePerSecond the price of a metered container; empty if none are sold
 * @param pricePerRequest the price of a request in a session; empty if none are sold
 */
public record OfferTerms(
    Bytes32 deviceClass,
    BigInteger price,
    long durationMinS,
    long durationMaxS,
    BigInteger volumeMax,
    int concurrentMax,
    long regions,
    int grades,
    long ttlS,
    int unit,
    Optional<BigInteger> pricePerSecond,
    Optional<BigInteger> pricePerRequest) {

  /** Returns the terms of the per-second offer for containers, or empty if there is none. */
  public Optional<OfferTerms> bySecond() {
    return pricePerSecond.map(each ->
        new OfferTerms(
            deviceClass,
            each,
            durationMinS,
            durationMaxS,
            volumeMax,
            concurrentMax,
            regions,
            Grade.ACCEPTED.bit(),
            ttlS,
            Offer.RATE,
            Optional.empty(),
            Optional.empty()));
  }

  public OfferTerms {
    if (deviceClass.isZero() || price.signum() <= 0 || volumeMax.compareTo(price) < 0) {
      throw new IllegalArgumentException(
          ("An offer needs a device class, a price above 0 and a volume of at least one job,"
                  + " but has %s, %s and %s.")
              .formatted(deviceClass, price, volumeMax));
    }
    if (durationMinS < 1
        || durationMaxS < durationMinS
        || concurrentMax < 1
        || concurrentMax > 64
        || ttlS < 10) {
      throw new IllegalArgumentException(
          ("An offer needs 1 ≤ durationMinS ≤ durationMaxS, 1 ≤ concurrentMax ≤ 64 and ttlS ≥"
                  + " 10, but has %s, %s, %s and %s.")
              .formatted(durationMinS, durationMaxS, concurrentMax, ttlS));
    }
    if (pricePerSecond.isPresent()
        && (pricePerSecond.get().signum() <= 0 || (grades & Grade.ACCEPTED.bit()) == 0)) {
      throw new IllegalArgumentException(
          "'pricePerSecond' is %s. It must be above 0, and 'containers' must be set."
              .formatted(pricePerSecond.get()));
    }
    if (pricePerRequest.filter(each -> each.signum() <= 0).isPresent()) {
      throw new IllegalArgumentException(
          "'pricePerRequest' must be above 0, but is " + pricePerRequest.get() + ".");
    }
    if (regions == 0 || grades == 0 || (grades & 1) != 0) {
      throw new IllegalArgumentException(
          "An offer needs at least one region and grade, but has the bit sets %s and %s."
              .formatted(regions, grades));
    }
  }
}
