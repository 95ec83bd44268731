package network.assay.contracts.protocol.rewards;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.score.DeviceScore;
import network.assay.contracts.protocol.telemetry.score.HourScores;
import network.assay.contracts.protocol.telemetry.score.MeasuredScore;

/** Sums up the quality of the active device-hours in one week's reports. */
public final class WeekQuality {
  /** The quality of an hour without a deduction. */
  private static final int QUALITY_MAX = 1_000;

  private final int reportedHours;
  private final Map<Address, Long> byDevice = new HashMap<>();
  private final Map<String, Map<Address, Long>> byClassAndProvider = new HashMap<>();
  private final Map<Long, Map<Address, Long>> byFileAndProvider = new HashMap<>();

  /**
   * @param reportedHours how many hours of the week have a report; the others count against nobody
   */
  public WeekQuality(int reportedHours) {
    this.reportedHours = reportedHours;
  }

  /** Counts one active hour of a device. */
  public void add(Address device, Address provider, String className, int quality) {
    byDevice.merge(device, (long) quality, Long::sum);
    credit(byClassAndProvider, className, provider, quality);
  }

  /** Counts the eligible devices of one report. */
  public void add(HourScores scores) {
    Map<Address, MeasuredScore> measured = new HashMap<>();
    scores.measured().forEach(score -> measured.put(score.median().device(), score));
    for (DeviceScore score : scores.devices().stream().filter(DeviceScore::eligible).toList()) {
      MeasuredScore weights = measured.get(score.device());
      if (weights != null && weights.className().equals(score.className())) {
        addMeasured(score, weights);
      } else {
        add(score.device(), score.provider(), score.className(), score.quality());
      }
    }
  }

  /** A measured class earns only from sponsors, so it adds nothing to a device's fee rewards. */
  private void addMeasured(DeviceScore score, MeasuredScore weights) {
    credit(
        byClassAndProvider,
        score.className(),
        score.provider(),
        score.quality() * weights.weight());
    List<Long> files = weights.median().files();
    for (int i = 0; i < files.size(); i++) {
      credit(
          byFileAndProvider,
          files.get(i),
          score.provider(),
          score.quality() * weights.fileWeights().get(i));
    }
  }

  private static <K> void credit(
      Map<K, Map<Address, Long>> all, K key, Address provider, long points) {
    all.computeIfAbsent(key, _ -> new HashMap<>()).merge(provider, points, Long::sum);
  }

  /** The points of a device that was active and flawless in every reported hour. */
  long pointsMax() {
    return (long) Math.max(1, reportedHours) * QUALITY_MAX;
  }

  long points(Address device) {
    return byDevice.getOrDefault(device, 0L);
  }

  Map<Address, Long> pointsByProvider(Sponsorship sponsorship) {
    return sponsorship.file().isPresent()
        ? byFileAndProvider.getOrDefault(sponsorship.id(), Map.of())
        : byClassAndProvider.getOrDefault(sponsorship.className(), Map.of());
  }
}
