package network.assay.coordinator.app.api.model;

import io.swagger.v3.oas.annotations.media.Schema;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.coordinator.app.json.Decimal;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.problem.RefusedException;
import org.jspecify.annotations.Nullable;

/** A job's requirements and its price limit. */
@Schema(name = "QuoteAsk")
public record QuoteRequest(
    @Schema(description = "The specification's exact text") String spec,
    @Schema(description = "By name or code") String grade,
    @Nullable Bytes32 deviceClass,
    @Nullable HardwareRequest hardware,
    @Nullable Decimal regions,
    Decimal priceMax,
    @Nullable Decimal budget,
    @Schema(description = "False asks for the price without reserving a device")
        @Nullable Boolean reserve) {

  public QuoteService.Ask toAsk() {
    return new QuoteService.Ask(
        spec.getBytes(StandardCharsets.UTF_8),
        parseGrade(grade),
        deviceClass == null ? Bytes32.ZERO : deviceClass,
        HardwareRequest.toAsk(hardware),
        Decimal.orElse(regions, 32, 0),
        priceMax.toBigInteger(96),
        Optional.ofNullable(budget).map(amount -> amount.toBigInteger(96)));
  }

  public static Grade parseGrade(String text) {
    try {
      return text.chars().allMatch(Character::isDigit)
          ? Grade.of(Integer.parseInt(text))
          : Grade.valueOf(text.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw RefusedException.malformed(
          "UNKNOWN_GRADE", "The grade must be one of " + List.of(Grade.values()) + ".");
    }
  }
}
