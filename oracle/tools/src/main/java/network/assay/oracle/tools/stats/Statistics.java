package network.assay.oracle.tools.stats;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.stats.TelemetryTotals;
import network.assay.contracts.service.stats.WorkCounts;
import org.jspecify.annotations.Nullable;

/**
 * What both commands print.
 *
 * @param recomputed null for plain {@code stats}
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record Statistics(
    @JsonUnwrapped Period period,
    @JsonUnwrapped JobFigures jobs,
    TelemetryFigures telemetry,
    @Nullable Recomputed recomputed,
    List<Finding> findings) {
  private static final int UNCHECKED = 1;
  private static final int DIFFERENT = 4;

  /** How many of the published reports and reward roots were rebuilt with the same result. */
  record Recomputed(long reports, long reportsEqual, long rewardRoots, long rewardRootsEqual) {}

  Statistics with(List<Finding> more) {
    List<Finding> all = Stream.concat(findings.stream(), more.stream()).toList();
    return new Statistics(period, jobs, telemetry, recomputed, all);
  }

  int exitCode() {
    if (has(Finding.Kind.DIFFERENT)) {
      return DIFFERENT;
    }
    return has(Finding.Kind.UNAVAILABLE) ? UNCHECKED : 0;
  }

  private boolean has(Finding.Kind kind) {
    return findings.stream().anyMatch(finding -> finding.kind() == kind);
  }

  String text() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s to %s, through block %d"
            .formatted(
                Instant.ofEpochSecond(period.fromS()),
                Instant.ofEpochSecond(period.toS()),
                period.throughBlock()));
    lines.addAll(jobLines());
    lines.addAll(telemetryLines());
    if (recomputed != null) {
      lines.add(
          line(
              "Equal when recomputed",
              "%d of %d reports, %d of %d reward roots"
                  .formatted(
                      recomputed.reportsEqual(),
                      recomputed.reports(),
                      recomputed.rewardRootsEqual(),
                      recomputed.rewardRoots())));
    }
    findings.forEach(f -> lines.add("%s %s: %s".formatted(f.kind(), f.subject(), f.detail())));
    return String.join(System.lineSeparator(), lines);
  }

  private List<String> jobLines() {
    WorkCounts work = jobs.work();
    return List.of(
        line("Settled jobs", jobs.jobs()),
        line(
            "Paid jobs",
            "%d attested, %d re-run, %d accepted only, %d unknown"
                .formatted(work.attested(), work.rerun(), work.accepted(), work.unknown())),
        line("Job time sold", jobs.soldS() + " s"),
        line("Devices with a paid job", jobs.nodes().size()),
        line("Paid for jobs", Amounts.dollars(jobs.paid())),
        line("Refunded for jobs", Amounts.dollars(jobs.refunded())),
        line("Slashed for jobs", Amounts.dollars(jobs.slashed())),
        line(
            "Tokens sold",
            "%d input, %d output"
                .formatted(jobs.inference().inputTokens(), jobs.inference().outputTokens())),
        line("Paid for inference", Amounts.dollars(jobs.inference().paid())),
        line("Refunded for inference", Amounts.dollars(jobs.inferenceRefunded())),
        line("Inference time sold", jobs.inference().busyS() + " s"));
  }

  private List<String> telemetryLines() {
    TelemetryTotals sum = telemetry.totals();
    List<String> lines = new ArrayList<>();
    lines.add(
        line("Hourly reports", sum.reports() + ", " + telemetry.unscored() + " without scores"));
    if (sum.reports() == 0) {
      return lines;
    }
    lines.add(
        line(
            "Active device-hours",
            "%d attested, %d confirmed, %d signed, of %d scored"
                .formatted(
                    sum.attestedHours(),
                    sum.confirmedHours(),
                    sum.signedHours(),
                    sum.deviceHours())));
    BigDecimal sold = BigDecimal.valueOf(sum.gpuHoursSoldMicros(), 6);
    lines.add(
        line("GPU-hours sold", sold.setScale(2, RoundingMode.DOWN) + " of " + sum.gpuHours()));
    sum.utilisationPpm()
        .ifPresent(
            ppm -> lines.add(line("GPU utilisation", BigDecimal.valueOf(ppm / 1_000, 1) + " %")));
    sum.whPerGpuHour().ifPresent(wh -> lines.add(line("Energy per GPU-hour", wh + " Wh")));
    telemetry.feeds().forEach((name, value) -> lines.add(line("Last " + name, value)));
    return lines;
  }

  private static String line(String label, Object value) {
    return "%-32s %s".formatted(label, value);
  }
}
