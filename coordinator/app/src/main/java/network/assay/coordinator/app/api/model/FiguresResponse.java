package network.assay.coordinator.app.api.model;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.swagger.v3.oas.annotations.media.Schema;
import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.service.stats.InferenceSales;
import network.assay.contracts.service.stats.TelemetryTotals;
import network.assay.contracts.service.stats.WorkCounts;
import network.assay.contracts.service.stats.WorkKind;
import network.assay.coordinator.app.figures.DeviceTotals;
import network.assay.coordinator.app.figures.Figures;
import network.assay.coordinator.app.figures.JobLine;
import network.assay.coordinator.app.figures.NodeLine;
import network.assay.coordinator.app.figures.Sums;
import network.assay.coordinator.app.json.JobId;
import org.jspecify.annotations.Nullable;

/** The network's statistics over a period. A ratio is left out if its denominator is zero. */
public record FiguresResponse(
    long fromS,
    long toS,
    long stepS,
    long throughBlock,
    long throughS,
    @JsonUnwrapped Totals totals,
    Rates rates,
    @JsonUnwrapped Utilisation time,
    @Nullable Long seenSinceS,
    Figures.@Nullable Revenue revenuePerNode,
    List<ClassFigures> classes,
    List<Step> steps,
    @Schema(description = "Paid jobs, by what checked their results") WorkCounts work,
    @Schema(description = "From the oracles' hourly reports") TelemetryFigures telemetry,
    @Schema(description = "Inference windows that were cleared") InferenceSales inference,
    @Schema(description = "Token base units that consumers got back for failed responses")
        BigInteger inferenceRefunded) {

  public static FiguresResponse of(Figures figures) {
    return new FiguresResponse(
        figures.span().fromS(),
        figures.span().toS(),
        figures.span().stepS(),
        figures.through().block(),
        figures.through().atS(),
        Totals.of(figures.sums()),
        Rates.of(figures.sums()),
        Utilisation.of(figures.time()),
        figures.seenSinceS().orElse(null),
        figures.revenue().orElse(null),
        figures.classes().stream().map(ClassFigures::of).toList(),
        figures.steps().stream()
            .map(step -> new Step(step.fromS(), Totals.of(step.sums())))
            .toList(),
        figures.work(),
        TelemetryFigures.of(figures.telemetry().totals(), figures.telemetry().unscored()),
        figures.inference(),
        figures.inferenceRefunded());
  }

  public record TelemetryFigures(
      @JsonUnwrapped TelemetryTotals totals,
      @Schema(description = "Reports of which only the feed values are counted") long unscored,
      @Schema(description = "GPU-hours sold per million GPU-hours") @Nullable Long utilisationPpm,
      @Nullable Long whPerGpuHour) {
    public static TelemetryFigures of(TelemetryTotals totals, long unscored) {
      return new TelemetryFigures(
          totals,
          unscored,
          totals.utilisationPpm().orElse(null),
          totals.whPerGpuHour().orElse(null));
    }
  }

  public record Totals(
      @Schema(description = "Jobs that ended, with any outcome") long jobs,
      @Schema(description = "Device time that was paid for, in seconds") long soldS,
      BigInteger paid,
      BigInteger refunded,
      BigInteger slashed) {
    static Totals of(Sums sums) {
      return new Totals(sums.jobs(), sums.soldS(), sums.paid(), sums.refunded(), sums.slashed());
    }
  }

  public record Rate(long count, long of, @Nullable Long perMille) {
    Rate(long count, long of) {
      this(count, of, ratio(count, of));
    }
  }

  public record Rates(
      Rate success,
      @Schema(description = "Jobs with any quorum verdict. `work` says what was checked.")
          Rate verification,
      Rate slash,
      Rate refund) {
    static Rates of(Sums sums) {
      return new Rates(
          new Rate(sums.paidJobs(), sums.accepted()), new Rate(sums.judged(), sums.accepted()),
          new Rate(sums.slashedJobs(), sums.accepted()),
              new Rate(sums.refundedJobs(), sums.jobs()));
    }
  }

  public record Utilisation(
      @Schema(description = "Device time on offer at this coordinator, in seconds") long activeS,
      @Schema(description = "The part of it under a job, even one that was not paid") long busyS,
      @Schema(description = "busyS per thousand activeS") @Nullable Long utilisationPerMille,
      @Schema(description = "The part of activeS that was paid for") long soldOnOfferS,
      @Schema(description = "soldOnOfferS per thousand activeS") @Nullable Long soldPerMille) {
    static Utilisation of(Figures.Time time) {
      return new Utilisation(
          time.seenS(),
          time.busyS(),
          ratio(time.busyS(), time.seenS()),
          time.soldS(),
          ratio(time.soldS(), time.seenS()));
    }
  }

  public record Step(long fromS, @JsonUnwrapped Totals totals) {}

  public record ClassFigures(
      Bytes32 deviceClass,
      List<String> models,
      long nodes,
      @JsonUnwrapped Totals totals,
      Rates rates,
      @JsonUnwrapped Utilisation time) {
    static ClassFigures of(Figures.OfClass each) {
      return new ClassFigures(
          each.deviceClass(),
          each.models(),
          each.nodes(),
          Totals.of(each.sums()),
          Rates.of(each.sums()),
          Utilisation.of(each.time()));
    }
  }

  public record NodeFigures(
      Address device,
      Address provider,
      Bytes32 deviceClass,
      String model,
      String registeredTx,
      @Nullable Long retiredS,
      @Nullable Long lastSeenS,
      @JsonUnwrapped Totals totals,
      Rates rates,
      @JsonUnwrapped Utilisation time,
      @Schema(description = "Present if it has a scored hour") @Nullable DeviceTotals telemetry,
      InferenceSales inference) {
    public static NodeFigures of(NodeLine node) {
      return new NodeFigures(
          node.device(),
          node.provider(),
          node.deviceClass(),
          node.model(),
          node.registeredTx(),
          node.retiredS(),
          node.seenToS(),
          Totals.of(node.sums()),
          Rates.of(node.sums()),
          Utilisation.of(node.time()),
          node.telemetry().orElse(null),
          node.inference());
    }
  }

  public record SettledJob(
      JobId jobId,
      @Nullable Address device,
      @Nullable Address provider,
      @Nullable Long acceptedS,
      @Nullable String acceptedTx,
      long endedS,
      String endedTx,
      @Schema(description = "NONE if no quorum reported") String verdict,
      long soldS,
      BigInteger paid,
      BigInteger refunded,
      BigInteger slashed,
      @Nullable String slashedTx,
      @Schema(description = "What checked a paid job") @Nullable WorkKind work) {
    public static SettledJob of(JobLine job) {
      return new SettledJob(
          new JobId(job.jobId()),
          job.device(),
          job.provider(),
          job.begunS(),
          job.begunTx(),
          job.endedS(),
          job.endedTx(),
          verdictName(job.verdict()),
          job.soldS(),
          job.paid(),
          job.refunded(),
          job.slashed(),
          job.slashedTx(),
          job.work());
    }
  }

  public static String verdictName(int code) {
    return code == 0 ? "NONE" : VerdictCode.of(code).name();
  }

  private static @Nullable Long ratio(long part, long all) {
    return all > 0 ? part * 1_000 / all : null;
  }
}
