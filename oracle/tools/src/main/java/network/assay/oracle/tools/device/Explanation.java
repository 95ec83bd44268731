package network.assay.oracle.tools.device;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.score.Deduction;
import network.assay.contracts.protocol.telemetry.score.DeviceScore;

/** The output of {@code assay device explain}. */
record Explanation(Address device, Address provider, List<Hour> hours) {
  /** A reported hour. It has no score if none of the device's batches counted. */
  record Hour(long hour, long fromS, Bytes32 scoresRoot, Optional<Score> score) {}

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
          "%s, %s, quality %d of 1000, %d batches: %s"
              .formatted(deviceClass, grade, quality, batches, standing()));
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
          .orElse(List.of("No batch of this device counted."))
          .forEach(line -> lines.add("  " + line));
    }
    if (hours.isEmpty()) {
      lines.add("No hour has been reported yet. A report comes a few minutes after its hour ends.");
    }
    return String.join(System.lineSeparator(), lines);
  }
}
