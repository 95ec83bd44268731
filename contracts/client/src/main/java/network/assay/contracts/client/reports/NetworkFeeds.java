package network.assay.contracts.client.reports;

import java.util.List;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Feed;

/** The names and decimals of the feeds. */
public final class NetworkFeeds {
  public static final String GPU_HOURS_SOLD = "gpu-hours-sold";
  public static final String ACTIVE_DEVICE_HOURS = "active-device-hours";
  public static final String UTILISATION = "utilisation";
  public static final String MEDIAN_PRICE = "median-price";

  private NetworkFeeds() {}

  /** The name of a class's feed, such as {@code weather/temperature}. */
  public static String name(DeviceClass deviceClass, Feed feed) {
    return deviceClass.name() + "/" + feed.name();
  }

  /** The feeds that every network has. */
  public static List<Structs.NetworkReportsFeedSpec> network() {
    return List.of(
        new Structs.NetworkReportsFeedSpec(GPU_HOURS_SOLD, 6),
        new Structs.NetworkReportsFeedSpec(ACTIVE_DEVICE_HOURS, 0),
        new Structs.NetworkReportsFeedSpec(UTILISATION, 6),
        new Structs.NetworkReportsFeedSpec(MEDIAN_PRICE, 6));
  }

  /** A class with its feeds, as the contract takes it. A feed has the decimals of its field. */
  public static Structs.NetworkReportsClassSpec spec(DeviceClass deviceClass) {
    List<Structs.NetworkReportsFeedSpec> feeds =
        deviceClass.feeds().stream()
            .map(feed ->
                new Structs.NetworkReportsFeedSpec(
                    name(deviceClass, feed), deviceClass.fieldOf(feed).decimals()))
            .toList();
    return new Structs.NetworkReportsClassSpec(deviceClass.name(), deviceClass.file(), feeds);
  }
}
