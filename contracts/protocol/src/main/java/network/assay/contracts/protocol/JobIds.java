package network.assay.contracts.protocol;

import java.math.BigInteger;

/**
 * Derives job ids, which are known before the transaction is sent. The low 63 bits are those of
 * {@code H(orderHash ‖ uint256(attempt))}. The top bit identifies the market: 0 for fixed-price
 * jobs, 1 for metered jobs.
 */
public final class JobIds {
  private JobIds() {}

  /** Returns the id of a fixed-price job. Attempts are counted from 1. */
  public static long of(Bytes32 orderHash, int attempt) {
    return low(orderHash, attempt) & Long.MAX_VALUE;
  }

  /** Returns the id of a metered job, as an unsigned 64-bit number. */
  public static long metered(Bytes32 orderHash, int attempt) {
    return low(orderHash, attempt) | Long.MIN_VALUE;
  }

  /** Returns the id of a fixed-price or metered job, depending on the offer's pricing unit. */
  public static long of(int unit, Bytes32 orderHash, int attempt) {
    return unit == Offer.FIXED ? of(orderHash, attempt) : metered(orderHash, attempt);
  }

  public static boolean isMetered(long jobId) {
    return jobId < 0;
  }

  /** Returns the job's pricing unit: {@link Offer#FIXED} or {@link Offer#RATE}. */
  public static int unitOf(long jobId) {
    return isMetered(jobId) ? Offer.RATE : Offer.FIXED;
  }

  private static long low(Bytes32 orderHash, int attempt) {
    if (attempt < 1 || attempt > 255) {
      throw new ProtocolException("OUT_OF_RANGE", "an attempt from 1 to 255", attempt);
    }
    byte[] words = Bytes.start().raw(orderHash).u256(BigInteger.valueOf(attempt)).toArray();
    return Keccak.hash(words).toUnsigned().longValue();
  }

  public static String text(long jobId) {
    return Long.toUnsignedString(jobId);
  }
}
