package network.assay.contracts.protocol.telemetry.internal;

import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.telemetry.Measurement;

/** The most that one oracle asks of one device. Both sides enforce it. */
public final class TrafficLimits {
  public static final int ECHOES_AN_HOUR = 60;
  public static final int ECHOES_A_DAY = 24 * ECHOES_AN_HOUR;
  public static final int TRANSFERS_A_DAY = 10;

  /** In each direction. */
  public static final long TRANSFER_MS = 3_000;

  private TrafficLimits() {}

  /** The chunks that the highest measurable rate carries in this time. */
  public static long transferChunks(long durationMs) {
    return Math.ceilDiv(
        Measurement.RATE_MAX_KBIT * durationMs, (long) Byte.SIZE * ContentRoot.CHUNK_BYTES);
  }

  /** The chunks of a file that its sponsor may fetch from one holder in a day. */
  public static long fetchedChunks(long chunksOfFile) {
    return Math.max(1_024, 2 * chunksOfFile);
  }
}
