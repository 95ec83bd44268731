package network.assay.coordinator.match;

import java.math.BigInteger;

/**
 * Groups prices that count as equal when a node is chosen. Below 32, each price is its own band.
 * Above that, a band's width is at most 1/16 of its lowest price. Better packing therefore costs a
 * consumer less than 1/16 above the cheapest match, and never exceeds its price limit.
 */
final class PriceBand {
  private static final int BITS = 5;
  private static final int STEPS = 1 << (BITS - 1);

  private PriceBand() {}

  /** The band's number, which grows with the price. */
  static int of(BigInteger price) {
    int exponent = Math.max(0, price.bitLength() - BITS);
    return exponent * STEPS + price.shiftRight(exponent).intValueExact();
  }
}
