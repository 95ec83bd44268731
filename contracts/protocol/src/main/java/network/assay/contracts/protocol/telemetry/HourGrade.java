package network.assay.contracts.protocol.telemetry;

import java.util.Locale;

/** The evidence behind a device-hour, weakest first. No grade proves that a sensor is truthful. */
public enum HourGrade {
  /** The registered key signed the readings. */
  SIGNED(0),
  /** The device also passed a timed challenge for its GPU class. */
  CONFIRMED(1),
  /** A TEE quote covers the readings. */
  ATTESTED(2);

  private final int code;

  HourGrade(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  public boolean atLeast(HourGrade other) {
    return code >= other.code;
  }

  /** The name in class files and JSON output. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
