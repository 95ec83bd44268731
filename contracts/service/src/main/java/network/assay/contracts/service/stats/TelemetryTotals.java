package network.assay.contracts.service.stats;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.reports.NetworkFeeds;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.HourGrade;
import network.assay.contracts.protocol.telemetry.score.DeviceScore;
import network.assay.contracts.protocol.telemetry.score.HourScores;

/**
 * Sums over hourly reports. An hour is one report's length, and a GPU-hour is an active hour of a
 * GPU device at grade confirmed or attested.
 *
 * @param gpuHoursSoldMicros the sold part of {@code gpuHours}, in millionths of an hour
 * @param deviceHours every scored hour of any class, active or not
 * @param signedHours the active hours at grade signed; the next two likewise
 * @param gpuEnergyJ the energy of those GPU-hours whose scores are known
 * @param gpuEnergyS the length of those GPU-hours
 */
public record TelemetryTotals(
    long reports,
    long gpuHours,
    long gpuHoursSoldMicros,
    long deviceHours,
    long signedHours,
    long confirmedHours,
    long attestedHours,
    long gpuEnergyJ,
    long gpuEnergyS) {
  public static final TelemetryTotals NONE = new TelemetryTotals(0, 0, 0, 0, 0, 0, 0, 0, 0);

  /** The figures that a report has on chain. */
  public static TelemetryTotals ofFeeds(Map<String, Long> feeds) {
    long hours = feeds.getOrDefault(NetworkFeeds.ACTIVE_DEVICE_HOURS, 0L);
    long sold = feeds.getOrDefault(NetworkFeeds.GPU_HOURS_SOLD, 0L);
    return new TelemetryTotals(1, hours, sold, 0, 0, 0, 0, 0, 0);
  }

  /** The figures that only a report's scores have. */
  public static TelemetryTotals ofScores(HourScores scores, ReportCalls reports) {
    List<DeviceClass> classes = reports.classes(scores.hour());
    long hourS = reports.schedule().hourS();
    TelemetryTotals sum = NONE;
    for (DeviceScore score : scores.devices()) {
      boolean gpuHour = GpuFeeds.counts(score, classes);
      sum =
          sum.plus(
              new TelemetryTotals(
                  0,
                  0,
                  0,
                  1,
                  activeAt(score, HourGrade.SIGNED),
                  activeAt(score, HourGrade.CONFIRMED),
                  activeAt(score, HourGrade.ATTESTED),
                  gpuHour ? score.energyJ() : 0,
                  gpuHour ? hourS : 0));
    }
    return sum;
  }

  private static int activeAt(DeviceScore score, HourGrade grade) {
    return score.active() && score.grade() == grade ? 1 : 0;
  }

  public TelemetryTotals plus(TelemetryTotals other) {
    return new TelemetryTotals(
        reports + other.reports,
        gpuHours + other.gpuHours,
        gpuHoursSoldMicros + other.gpuHoursSoldMicros,
        deviceHours + other.deviceHours,
        signedHours + other.signedHours,
        confirmedHours + other.confirmedHours,
        attestedHours + other.attestedHours,
        gpuEnergyJ + other.gpuEnergyJ,
        gpuEnergyS + other.gpuEnergyS);
  }

  public long activeHours() {
    return signedHours + confirmedHours + attestedHours;
  }

  /** GPU-hours sold per million GPU-hours; empty without any. */
  public Optional<Long> utilisationPpm() {
    return gpuHours == 0 ? Optional.empty() : Optional.of(gpuHoursSoldMicros / gpuHours);
  }

  /** Watt-hours per 3,600 seconds of GPU time, which is the mean power in watts. */
  public Optional<Long> whPerGpuHour() {
    return gpuEnergyS == 0 ? Optional.empty() : Optional.of(gpuEnergyJ / gpuEnergyS);
  }
}
