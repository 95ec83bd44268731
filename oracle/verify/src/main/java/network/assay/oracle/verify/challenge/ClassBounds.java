package network.assay.oracle.verify.challenge;

import java.util.Arrays;
import java.util.List;
import network.assay.contracts.protocol.ClassProfile;

/**
 * What a challenge's time says of a card. The median of 2f+1 oracles' clocks lies between two
 * honest ones, whatever f of them say.
 */
public enum ClassBounds {
  /** At most 1.15 times the class's median and a round trip. */
  FULL,
  /** At most 1.5 times: the class at a reduced rate. */
  REDUCED,
  /** Slower than the class. */
  TOO_SLOW,
  /** Below 0.8 times the median: another card than it says. */
  TOO_FAST;

  /** The median; of an even number the higher one of the two. */
  public static long median(List<Long> timesMs) {
    if (timesMs.isEmpty()) {
      throw new IllegalArgumentException("expected at least one clock");
    }
    long[] sorted = timesMs.stream().mapToLong(Long::longValue).sorted().toArray();
    return Arrays.stream(sorted).skip(sorted.length / 2).findFirst().orElseThrow();
  }

  /** What this time, the median of the oracles' clocks, says. */
  public static ClassBounds of(ClassProfile profile, long medianMs) {
    long hundredfold = medianMs * 100;
    long trip = profile.roundTripMs() * 100;
    if (hundredfold < profile.workMs() * 80) {
      return TOO_FAST;
    }
    if (hundredfold <= profile.workMs() * 115 + trip) {
      return FULL;
    }
    return hundredfold <= profile.workMs() * 150 + trip ? REDUCED : TOO_SLOW;
  }
}
