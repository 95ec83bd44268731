package network.assay.contracts.client.send;

import java.math.BigInteger;
import java.util.Optional;

/**
 * The EIP-1559 fees of one attempt, in wei per gas. A replacement raises both by at least 12.5 %,
 * which every client accepts (geth, Erigon and Nethermind require 10 %; Besu has no minimum).
 */
public record Fees(BigInteger priority, BigInteger max) {
  private static final BigInteger SEVEN = BigInteger.valueOf(7);

  public Fees {
    if (priority.signum() < 0 || priority.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "expected 0 ≤ priority ≤ max, got " + priority + " and " + max);
    }
  }

  /**
   * Returns the first attempt's fees. The maximum is twice the base fee (enough for six full
   * blocks) plus the priority fee, capped at {@code maxCap}.
   */
  public static Fees first(BigInteger baseFee, BigInteger priority, BigInteger maxCap) {
    BigInteger max = baseFee.shiftLeft(1).add(priority).min(maxCap);
    return new Fees(priority.min(max), max);
  }

  /** Returns a replacement's fees, or empty if the cap does not allow the required increase. */
  public Optional<Fees> bumped(BigInteger baseFee, BigInteger maxCap) {
    return bumped(baseFee, BigInteger.ZERO, maxCap);
  }

  Optional<Fees> bumped(BigInteger baseFee, BigInteger priorityMin, BigInteger maxCap) {
    BigInteger priorityNext = raised(priority).max(priorityMin);
    BigInteger maxNext = raised(max).max(baseFee.shiftLeft(1).add(priorityNext)).min(maxCap);
    if (maxNext.compareTo(raised(max)) < 0 || maxNext.compareTo(priorityNext) < 0) {
      return Optional.empty();
    }
    return Optional.of(new Fees(priorityNext, maxNext));
  }

  private static BigInteger raised(BigInteger fee) {
    return fee.add(fee.add(SEVEN).shiftRight(3).max(BigInteger.ONE));
  }
}
