package network.assay.contracts.protocol.rewards;

import java.util.HashMap;
import java.util.Map;
import network.assay.contracts.protocol.Address;

/** Sums up the quality of the active device-hours in one week's reports. */
public final class WeekQuality {
  /** The quality of an hour without a deduction. */
  private static final int QUALITY_MAX = 1_000;

  private final int reportedHours;
  private final Map<Address, Long> byDevice = new HashMap<>();
  private final Map<String, Map<Address, Long>> byClassAndProvider = new HashMap<>();

  /**
   * @param reportedHours how many hours of the week have a report; the others count against nobody
   */
  public WeekQuality(int reportedHours) {
    this.reportedHours = reportedHours;
  }

  /** Counts one active hour of a device. */
  public void add(Address device, Address provider, String className, int quality) {
    byDevice.merge(device, (long) quality, Long::sum);
    byClassAndProvider
        .computeIfAbsent(className, _ -> new HashMap<>())
        .merge(provider, (long) quality, Long::sum);
  }

  /** The points of a device that was active and flawless in every reported hour. */
  long pointsMax() {
    return (long) Math.max(1, reportedHours) * QUALITY_MAX;
  }

  long points(Address device) {
    return byDevice.getOrDefault(device, 0L);
  }

  Map<Address, Long> pointsByProvider(String className) {
    return byClassAndProvider.getOrDefault(className, Map.of());
  }
}
