package network.assay.oracle.tools.device.source;

import java.io.IOException;
import java.util.Map;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Series;

/** Readings that may still grow. */
public interface ReadingSource {
  /**
   * The readings so far, by the name of their device or GPU in the input.
   *
   * @throws IllegalArgumentException if the input is not a trace of this class
   */
  Map<String, Series> read(DeviceClass deviceClass) throws IOException, InterruptedException;

  /** Whether to wait for more readings. */
  default boolean isOpen() {
    return false;
  }
}
