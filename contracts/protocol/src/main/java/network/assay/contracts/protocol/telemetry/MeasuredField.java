package network.assay.contracts.protocol.telemetry;

import java.util.List;

/** A field of a class that the oracles measure, and that a device cannot report. */
public record MeasuredField(String name, Quantity quantity) {
  /** What oracles can measure. */
  public enum Quantity {
    UPTIME("%", 1),
    LATENCY("ms", 0),
    DOWNLOAD("Mbit/s", 3),
    UPLOAD("Mbit/s", 3),
    FILES("", 0);

    private final String unit;
    private final int decimals;

    Quantity(String unit, int decimals) {
      this.unit = unit;
      this.decimals = decimals;
    }

    public boolean isRate() {
      return this == DOWNLOAD || this == UPLOAD;
    }
  }

  /** The field with its quantity's unit and decimals. */
  public Field field() {
    return new Field(name, quantity.unit, quantity.decimals, false, List.of());
  }
}
