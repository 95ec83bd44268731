package network.assay.oracle.tools.device;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.telemetry.score.Deduction;
import network.assay.contracts.protocol.telemetry.score.DeviceScore;
import network.assay.contracts.protocol.telemetry.score.MeasuredScore;

/**
 * The output of {@code assay device explain}.
 *
 * @param measuredByOracles whether its class sends no batches, but answers the oracles' tests
 * @param advice what to do if no oracle reached it in the newest hour that is shown
 */
record Explanation(
    Address device,
    Address provider,
    List<Hour> hours,
    boolean measuredByOracles,
    Optional<String> advice) {
  /** A reported hour. It has no score if none of the device's batches counted. */
  record Hour(
      long hour,
      long fromS,
      Bytes32 scoresRoot,
      Optional<Score> score,
      Optional<Measured> measured) {
    boolean wasReached() {
      return measured.filter(each -> each.uptimePercent().signum() > 0).isPresent();
    }
  }

  /** What the oracles measured. A rate of 0 was not tested yet, or was refused. */
  record Measured(
      BigDecimal uptimePercent,
      int latencyMs,
      BigDecimal downloadMbit,
      BigDecimal uploadMbit,
      List<Long> files,
      long rewardWeight,
      boolean subnetDisputed) {
    static Measured of(MeasuredScore score) {
      Measurement median = score.median();
      return new Measured(
          BigDecimal.valueOf(median.uptime(), 1),
          median.latencyMs(),
          BigDecimal.valueOf(median.downloadKbit(), 3),
          BigDecimal.valueOf(median.uploadKbit(), 3),
          median.files(),
          score.weight(),
          median.subnet() == 0 && !score.className().isEmpty());
    }

    String line() {
      StringBuilder line =
          new StringBuilder(
              "measured   uptime %s %%, latency %d ms".formatted(uptimePercent, latencyMs));
      if (downloadMbit.signum() > 0 || uploadMbit.signum() > 0) {
        line.append(
            ", download %s Mbit/s, upload %s Mbit/s"
                .formatted(
                    downloadMbit.setScale(1, RoundingMode.DOWN),
                    uploadMbit.setScale(1, RoundingMode.DOWN)));
      }
      if (!files.isEmpty()) {
        line.append(", passed files ").append(files);
      }
      return subnetDisputed
          ? line + ". No reward, because the oracles saw it in different subnets."
          : line.toString();
    }
  }

  /** A device's score. {@code anomaly} is in median absolute deviations from its peers. */
  record Score(
      String deviceClass,
      String grade,
      int quality,
      boolean active,
      boolean eligible,
      int batches,
      Optional<BigDecimal> anomaly,
      boolean anomalous,
      Map<String, BigDecimal> values,
      List<Deduction> deductions,
      List<Deduction> warnings) {
    static Score of(DeviceScore score) {
      return new Score(
          score.className(),
          score.grade().name().toLowerCase(Locale.ROOT),
          score.quality(),
          score.active(),
          score.eligible(),
          score.batches(),
          Optional.of(score.anomalyMilli())
              .filter(milli -> milli != DeviceScore.NO_PEERS)
              .map(milli -> BigDecimal.valueOf(milli, 3)),
          score.anomalous(),
          score.values(),
          score.deductions(),
          score.warnings());
    }

    List<String> lines() {
      List<String> lines = new ArrayList<>();
      lines.add(
          "%s, %s, quality %d of 1000%s: %s"
              .formatted(
                  deviceClass,
                  grade,
                  quality,
                  batches == 0 ? "" : ", " + batches + " batches",
                  standing()));
      deductions.forEach(deduction -> lines.add("deduction  " + deduction.describe()));
      if (deductions.size() == DeviceScore.DEDUCTIONS_MAX) {
        lines.add("A report keeps only the first " + deductions.size() + " deductions.");
      }
      warnings.forEach(warning -> lines.add("warning    " + warning.describe()));
      if (anomalous) {
        lines.add(
            "warning    %s deviations from comparable devices. This costs nothing."
                .formatted(anomaly.orElseThrow()));
      }
      return lines;
    }

    private String standing() {
      if (!active) {
        return "not active, which needs a quality of " + DeviceScore.ACTIVE_FROM;
      }
      return eligible ? "active" : "active, but below the grade that its class requires";
    }
  }

  String text() {
    List<String> lines = new ArrayList<>(List.of("device    " + device, "provider  " + provider));
    for (Hour hour : hours) {
      lines.add("%nHour %d, from %s".formatted(hour.hour(), Instant.ofEpochSecond(hour.fromS())));
      hour.score()
          .map(Score::lines)
          .orElse(
              List.of(measuredByOracles ? withoutScore(hour) : "No batch of this device counted."))
          .forEach(line -> lines.add("  " + line));
      hour.measured().ifPresent(measured -> lines.add("  " + measured.line()));
    }
    if (hours.isEmpty()) {
      lines.add("No hour has been reported yet. A report comes a few minutes after its hour ends.");
    }
    advice.ifPresent(text -> lines.add(System.lineSeparator() + text));
    return String.join(System.lineSeparator(), lines);
  }

  private static String withoutScore(Hour hour) {
    return hour.wasReached()
        ? "The oracles reached this device, but it has no score. Check its stake."
        : "No oracle could reach this device, or too few for a result.";
  }
}
