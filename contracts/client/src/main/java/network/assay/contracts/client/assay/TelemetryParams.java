package network.assay.contracts.client.assay;

import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.DeviceClasses;

/**
 * The schedule of device telemetry, and the classes that a deployment starts with.
 *
 * @param slotS seconds that one batch of readings covers
 * @param hourS seconds that one report covers; a multiple of {@code slotS}
 */
public record TelemetryParams(long slotS, long hourS, List<DeviceClass> classes) {
  private static final long DAY_S = 86_400;
  private static final List<DeviceClass> SHIPPED =
      Stream.of("gpu", "weather", "solar", "vehicle", "measured-bandwidth", "measured-storage")
          .map(DeviceClasses::firstVersion)
          .toList();

  public TelemetryParams {
    classes = List.copyOf(classes);
    if (slotS < 1 || hourS < 1 || hourS > DAY_S || hourS % slotS != 0) {
      throw new IllegalArgumentException(
          "telemetry.hourS must be a multiple of telemetry.slotS, from 1 to %d s, but they are %d and %d."
              .formatted(DAY_S, hourS, slotS));
    }
  }

  /** With the shipped classes that are not self-reported. */
  public TelemetryParams(long slotS, long hourS) {
    this(slotS, hourS, SHIPPED);
  }

  public static TelemetryParams defaults() {
    return new TelemetryParams(300, 3_600);
  }

  public TelemetryParams withClasses(List<DeviceClass> others) {
    return new TelemetryParams(slotS, hourS, others);
  }

  /** Each class as its name and the hash of its file. */
  public List<String> classIds() {
    return classes.stream().map(each -> each.name() + " " + each.fileHash()).toList();
  }

  /** A plan's text determines its addresses, so it covers the class files. */
  @Override
  public String toString() {
    return "TelemetryParams[slotS=%s, hourS=%s, classes=%s]".formatted(slotS, hourS, classIds());
  }
}
