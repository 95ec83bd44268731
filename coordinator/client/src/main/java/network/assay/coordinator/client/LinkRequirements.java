package network.assay.coordinator.client;

import network.assay.contracts.protocol.telemetry.Measurement;
import tools.jackson.databind.node.ObjectNode;

/**
 * The least that the oracles must have measured of a device's connection. Zero accepts anything.
 *
 * @param uptimeMin per thousand, over the last 24 hours
 */
public record LinkRequirements(int uptimeMin, long downloadMinKbit, long uploadMinKbit) {
  public static final LinkRequirements ANY = new LinkRequirements(0, 0, 0);

  public LinkRequirements {
    if (uptimeMin < 0 || uptimeMin > Measurement.UPTIME_MAX) {
      throw new ConsumerException("BAD_HARDWARE", "The uptime must be from 0 to 100 %.");
    }
    if (Math.min(downloadMinKbit, uploadMinKbit) < 0
        || Math.max(downloadMinKbit, uploadMinKbit) > Measurement.RATE_MAX_KBIT) {
      throw new ConsumerException(
          "BAD_HARDWARE", "The oracles measure bandwidth from 0 to 1000 Mbit/s.");
    }
  }

  /** Adds nothing without a condition, because older coordinators do not know these members. */
  void putInto(ObjectNode hardware) {
    if (!equals(ANY)) {
      hardware
          .put("uptimeMin", uptimeMin)
          .put("downloadMinKbit", downloadMinKbit)
          .put("uploadMinKbit", uploadMinKbit);
    }
  }
}
