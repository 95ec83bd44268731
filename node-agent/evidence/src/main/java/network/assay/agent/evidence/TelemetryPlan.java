package network.assay.agent.evidence;

import network.assay.contracts.protocol.EvidenceBundle;

/**
 * The intervals for sampling and signing telemetry. A long job is sampled less often, so that its
 * telemetry fits in the bundle with the largest input and result.
 */
public record TelemetryPlan(long sampleMs, long batchMs) {
  /** The space for samples in a 4 MiB bundle that also holds a 3 MiB result and a 256 KiB input. */
  static final long SAMPLE_BYTES_MAX = 384L * 1024;

  /** The most batches to plan for: half of the bundle's limit, because restarts add batches. */
  static final int BATCHES_MAX = EvidenceBundle.BATCHES_MAX / 2;

  private static final int HOST_BYTES = 37;
  private static final int CARD_BYTES = 60;

  public TelemetryPlan {
    if (sampleMs < 1 || batchMs < sampleMs) {
      throw new IllegalArgumentException(
          "expected 1 ≤ sampleMs ≤ batchMs, got " + sampleMs + " and " + batchMs);
    }
  }

  /** Lengthens the intervals as needed for this run window and number of GPUs. */
  public TelemetryPlan fitted(long runWindowS, int cards) {
    long windowMs = Math.multiplyExact(runWindowS, 1000L);
    long samplesMax = SAMPLE_BYTES_MAX / (HOST_BYTES + (long) CARD_BYTES * cards);
    long sample = Math.max(sampleMs, Math.ceilDiv(windowMs, samplesMax));
    long batch = Math.max(Math.max(batchMs, sample), Math.ceilDiv(windowMs, BATCHES_MAX));
    return new TelemetryPlan(sample, batch);
  }
}
