package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.media.Schema.RequiredMode;
import jakarta.servlet.http.HttpServletRequest;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Replicas;
import network.assay.coordinator.app.api.model.HardwareRequest;
import network.assay.coordinator.app.api.model.QuoteRequest;
import network.assay.coordinator.app.api.model.QuoteResponse;
import network.assay.coordinator.app.json.Decimal;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.problem.RefusedException;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** {@code POST /v1/quotes} and {@code POST /v1/replicas}. */
@RestController
public class QuoteController {
  private static final int BODY_BYTES_MAX = 64 * 1024;

  private final QuoteService quotes;

  public QuoteController(QuoteService quotes) {
    this.quotes = quotes;
  }

  @Schema(name = "ReplicasAsk", description = "See QuoteAsk for the common fields")
  public record ReplicasRequest(
      String spec,
      String grade,
      @Nullable Bytes32 deviceClass,
      @Nullable HardwareRequest hardware,
      @Nullable Decimal regions,
      Decimal priceMax,
      @Schema(requiredMode = RequiredMode.REQUIRED) @Nullable Decimal replicas,
      @Nullable Pictures pictures) {
    QuoteService.Ask toAsk() {
      return new QuoteRequest(spec, grade, deviceClass, hardware, regions, priceMax, null, null)
          .toAsk();
    }
  }

  public record Pictures(
      @Schema(requiredMode = RequiredMode.REQUIRED) @Nullable Decimal mean,
      @Schema(requiredMode = RequiredMode.REQUIRED) @Nullable Decimal worst) {
    Replicas.Likeness toLikeness() {
      return new Replicas.Likeness(
          within("mean", mean, 0, 1_000), within("worst", worst, 0, 1_000));
    }
  }

  record ReplicasResponse(
      @Schema(description = "With the signed list of candidates") String spec,
      Order order,
      long chainTimeS) {}

  @Operation(summary = "A price, with capacity reserved for 60 s")
  @PostMapping("/v1/quotes")
  QuoteResponse quote(
      @JsonBody(bytesMax = BODY_BYTES_MAX) QuoteRequest body, HttpServletRequest request) {
    return QuoteResponse.of(
        quotes.quote(
            body.toAsk(),
            Boolean.FALSE.equals(body.reserve())
                ? Optional.empty()
                : Optional.of(request.getRemoteAddr())));
  }

  @Operation(summary = "The owners from whom several are drawn to run a container")
  @PostMapping("/v1/replicas")
  ReplicasResponse list(@JsonBody(bytesMax = BODY_BYTES_MAX) ReplicasRequest body) {
    QuoteService.Listed listed =
        quotes.list(
            body.toAsk(),
            within("replicas", body.replicas(), Replicas.COUNT_MIN, Replicas.COUNT_MAX),
            Optional.ofNullable(body.pictures()).map(Pictures::toLikeness));
    return new ReplicasResponse(
        new String(listed.spec(), StandardCharsets.UTF_8), listed.order(), listed.nowS());
  }

  private static int within(String name, @Nullable Decimal number, int min, int max) {
    long value = Decimal.orElse(number, 16, -1);
    if (value < min || value > max) {
      throw RefusedException.malformed(
          "OUT_OF_RANGE", "%s must be from %d to %d.".formatted(name, min, max));
    }
    return (int) value;
  }
}
