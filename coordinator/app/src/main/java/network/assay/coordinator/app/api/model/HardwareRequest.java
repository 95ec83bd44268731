package network.assay.coordinator.app.api.model;

import io.swagger.v3.oas.annotations.media.ArraySchema;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.coordinator.app.json.Decimal;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.match.Hardware;
import network.assay.coordinator.match.HardwareAsk;
import network.assay.coordinator.match.LinkQuality;
import network.assay.coordinator.match.OfferView;
import network.assay.coordinator.match.OwnerAsk;
import network.assay.coordinator.match.Tee;
import org.jspecify.annotations.Nullable;

/** What a job requires of its node. */
@Schema(name = "HardwareAsk")
public record HardwareRequest(
    @ArraySchema(maxItems = 16) @Nullable List<String> gpuModels,
    @Nullable Decimal cards,
    @Nullable Decimal vramMin,
    @Nullable Decimal vramMax,
    @Nullable String computeCapabilityMin,
    @Schema(allowableValues = {"none", "cpu", "cpu-and-gpu"}) @Nullable String tee,
    @Nullable Decimal reputationMin,
    @Nullable Boolean confirmed,
    @ArraySchema(maxItems = 16) @Nullable List<Address> avoid,
    @Nullable Address owner,
    @ArraySchema(maxItems = OwnerAsk.NOT_MAX) @Nullable List<Address> notOwners,
    @Schema(description = "Per thousand, as the oracles measured it over 24 hours")
        @Nullable Decimal uptimeMin,
    @Nullable Decimal downloadMinKbit,
    @Nullable Decimal uploadMinKbit) {
  private static final Pattern CAPABILITY = Pattern.compile("([0-9]{1,2})\\.([0-9])");

  static HardwareAsk toAsk(@Nullable HardwareRequest request) {
    return request == null ? HardwareAsk.ANY : request.toAsk();
  }

  private HardwareAsk toAsk() {
    Set<String> models =
        set(gpuModels).stream().map(Hardware::family).collect(Collectors.toUnmodifiableSet());
    long gpus = Decimal.orElse(cards, 8, 0);
    long min = Decimal.orElse(vramMin, 50, 0);
    long max = Decimal.orElse(vramMax, 50, Long.MAX_VALUE);
    long reputation = Decimal.orElse(reputationMin, 16, 0);
    if (reputation > OfferView.REPUTATION_MAX) {
      throw invalid("hardware.reputationMin must be at most " + OfferView.REPUTATION_MAX + ".");
    }
    if (gpus > Hardware.CARDS_MAX || min > max || models.contains("")) {
      throw invalid(
          "Specify known gpuModels, at most %d GPUs, and a vramMin no greater than vramMax."
              .formatted(Hardware.CARDS_MAX));
    }
    return new HardwareAsk(
        models,
        (int) gpus,
        min,
        max,
        capability(),
        teeLevel(),
        (int) reputation,
        Boolean.TRUE.equals(confirmed),
        set(avoid),
        new OwnerAsk(owner == null ? Address.ZERO : owner, set(notOwners)),
        link());
  }

  private LinkQuality link() {
    var least =
        new LinkQuality(
            (int) Decimal.orElse(uptimeMin, 16, 0),
            Decimal.orElse(downloadMinKbit, 32, 0),
            Decimal.orElse(uploadMinKbit, 32, 0));
    if (least.uptime() > Measurement.UPTIME_MAX
        || Math.max(least.downloadKbit(), least.uploadKbit()) > Measurement.RATE_MAX_KBIT) {
      throw invalid(
          "hardware.uptimeMin must be at most %d, and a rate at most %d kbit/s."
              .formatted(Measurement.UPTIME_MAX, Measurement.RATE_MAX_KBIT));
    }
    return least;
  }

  private static <T> Set<T> set(@Nullable List<T> list) {
    return list == null ? Set.of() : Set.copyOf(list);
  }

  private int capability() {
    Matcher parts = CAPABILITY.matcher(computeCapabilityMin == null ? "0.0" : computeCapabilityMin);
    if (!parts.matches()) {
      throw invalid("hardware.computeCapabilityMin must be a version such as \"8.9\".");
    }
    return Integer.parseInt(parts.group(1)) * 10 + Integer.parseInt(parts.group(2));
  }

  private Tee teeLevel() {
    return switch (tee == null ? "none" : tee) {
      case "none" -> Tee.NONE;
      case "cpu" -> Tee.CPU;
      case "cpu-and-gpu" -> Tee.CPU_AND_GPU;
      default -> throw invalid("hardware.tee must be none, cpu or cpu-and-gpu.");
    };
  }

  private static RefusedException invalid(String detail) {
    return RefusedException.malformed("BAD_HARDWARE", detail);
  }
}
