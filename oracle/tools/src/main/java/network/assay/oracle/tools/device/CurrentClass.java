package network.assay.oracle.tools.device;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.telemetry.DeviceClass;

/** Follows a class that governance may replace. The saved file stands in for a silent chain. */
final class CurrentClass implements LongFunction<DeviceClass> {
  /** Networks with short hours ask less often. */
  private static final long CHECK_MIN_S = 60;

  private final DeviceFolder folder;
  private final DeviceFolder.Settings settings;
  private final Consumer<String> warnings;
  private DeviceClass current;
  private long nextCheckHour;

  CurrentClass(DeviceFolder folder, Consumer<String> warnings) throws IOException {
    this.folder = folder;
    this.settings = folder.settings();
    this.warnings = warnings;
    this.current = folder.deviceClass();
  }

  @Override
  public DeviceClass apply(long hour) {
    if (hour >= nextCheckHour) {
      nextCheckHour = hour + Math.ceilDiv(CHECK_MIN_S, settings.hourS());
      try {
        update(hour);
      } catch (RpcException | IOException e) {
        warnings.accept("Cannot check for a new class file: " + e.getMessage());
      }
    }
    return current;
  }

  private void update(long hour) throws IOException {
    Deployment at = settings.network().deployment();
    try (RpcEndpoints rpc = settings.openRpc()) {
      for (DeviceClass published :
          DeviceFolder.reports(new AssayContracts(rpc, at)).classes(hour)) {
        if (published.name().equals(current.name()) && !published.equals(current)) {
          current = published;
          folder.save(published);
        }
      }
    }
  }
}
