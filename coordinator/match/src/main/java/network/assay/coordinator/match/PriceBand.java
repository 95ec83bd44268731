package network.assay.coordinator.match;

import java.math.BigInteger;

/**
 * Groups similar prices into bands. Prices in one band count as equal when a node is chosen, so
 * that the node whose free capacity fits the job best can win.
 *
 * <p>Below 32, each price is its own band. Above that, a band's width is at most 1/16 of its lowest
 * price, so a consumer pays less than 1/16 above the cheapest match. The consumer's price limit
 * always applies.
 */
final class PriceBand {
  private static final int BITS = 5;
  private static final int STEPS = 1 << (BITS - 1);

  private PriceBand() {}

  /** Returns the number of the price's band. Bands of higher prices have higher numbers. */
  static int of(BigInteger price) {
    int exponent = Math.max(0, price.bitLength() - BITS);
    return exponent * STEPS + price.shiftRight(exponent).intValueExact();
  }
}
