package network.assay.oracle.verify.challenge;

import java.util.Arrays;
import java.util.List;
import network.assay.contracts.protocol.ClassProfile;

/**
 * How a GPU's time in a challenge compares with the time expected of its GPU class. The time is the
 * median of at least 2f+1 oracles' measurements, so f faulty oracles cannot move it outside the
 * range of the honest ones.
 */
public enum ClassBounds {
  /** Full speed: at most 1.15 times the class's expected time, plus a network round trip. */
  FULL,
  /** Reduced speed: at most 1.5 times the class's expected time, plus a network round trip. */
  REDUCED,
  TOO_SLOW,
  /** Below 0.8 times the class's expected time, so the GPU is not of the claimed class. */
  TOO_FAST;

  /** Returns the median, using the higher middle value for an even count. */
  public static long median(List<Long> timesMs) {
    if (timesMs.isEmpty()) {
      throw new IllegalArgumentException("expected at least one clock");
    }
    long[] sorted = timesMs.stream().mapToLong(Long::longValue).sorted().toArray();
    return Arrays.stream(sorted).skip(sorted.length / 2).findFirst().orElseThrow();
  }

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
