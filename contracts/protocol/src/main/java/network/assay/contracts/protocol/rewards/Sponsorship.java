package network.assay.contracts.protocol.rewards;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.protocol.Address;

/**
 * A budget for a class of devices.
 *
 * @param budget token base units, after the fee
 * @param providers who may earn from it; empty for every provider
 */
public record Sponsorship(
    long id,
    Address sponsor,
    String className,
    BigInteger budget,
    long firstWeek,
    int weeks,
    List<Address> providers) {
  public Sponsorship {
    providers = List.copyOf(providers);
  }

  boolean admits(Address provider) {
    return providers.isEmpty() || providers.contains(provider);
  }

  /** An equal part of the rest for each remaining week, and all of the rest after the last. */
  BigInteger allowance(long week, BigInteger spent) {
    long weeksLeft = Math.max(1, firstWeek + weeks - week);
    return week < firstWeek
        ? BigInteger.ZERO
        : budget.subtract(spent).divide(BigInteger.valueOf(weeksLeft));
  }
}
