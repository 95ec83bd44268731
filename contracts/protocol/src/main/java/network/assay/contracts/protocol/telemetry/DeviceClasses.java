package network.assay.contracts.protocol.telemetry;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The class files that ship with Assay. A network uses those that its governance published. */
public final class DeviceClasses {
  public static final List<String> NAMES =
      List.of(
          "gpu",
          "weather",
          "solar",
          "vehicle",
          "hotspot",
          "bandwidth",
          "storage",
          "dashcam",
          "labelling",
          "measured-bandwidth",
          "measured-storage");

  private DeviceClasses() {}

  public static Optional<DeviceClass> builtIn(String name) {
    if (!NAMES.contains(name)) {
      return Optional.empty();
    }
    return Optional.of(read(name));
  }

  /**
   * Returns the version of a shipped class with which a network is deployed. It never changes,
   * because the contracts' addresses depend on it.
   */
  public static DeviceClass firstVersion(String name) {
    return read(name.equals("solar") ? "solar-1" : name);
  }

  private static DeviceClass read(String file) {
    try (InputStream in = DeviceClasses.class.getResourceAsStream(file + ".json")) {
      return DeviceClass.parse(Objects.requireNonNull(in, file).readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
