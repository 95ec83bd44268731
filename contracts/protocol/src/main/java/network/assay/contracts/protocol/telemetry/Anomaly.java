package network.assay.contracts.protocol.telemetry;

import java.util.List;

/**
 * How a class compares a device with its peers.
 *
 * @param floor the least median absolute deviation, so that close peers do not inflate the score
 * @param bands peers lie in the same or an adjacent band of each of these fields
 */
public record Anomaly(int field, long floor, List<Band> bands) {
  public Anomaly {
    bands = List.copyOf(bands);
  }

  /** Divides a field's hourly median into bands of equal width. */
  public record Band(int field, long width) {}
}
