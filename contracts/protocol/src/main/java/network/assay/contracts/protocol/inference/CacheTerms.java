package network.assay.contracts.protocol.inference;

import java.util.Optional;

/**
 * An offer's discount for input that the device has recently served to the same consumer.
 *
 * @param price token base units per million cached input tokens
 * @param lifetimeS how long after a response a request can continue it
 */
public record CacheTerms(long price, int lifetimeS) {
  /** Empty unless the values are those of a discount. An offer without one states zeros. */
  public static Optional<CacheTerms> stated(long price, int lifetimeS, TokenPrices prices) {
    return lifetimeS > 0 && price >= 0 && price <= prices.input()
        ? Optional.of(new CacheTerms(price, lifetimeS))
        : Optional.empty();
  }
}
