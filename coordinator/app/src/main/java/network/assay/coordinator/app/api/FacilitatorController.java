package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.util.Optional;
import network.assay.coordinator.app.api.model.ExternalFormats;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.pay.Facilitator;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.pay.PaymentPayload;
import network.assay.coordinator.pay.Requirements;
import network.assay.coordinator.pay.X402;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.JsonNode;

/** x402's facilitator interface; see {@link Facilitator}. */
@RestController
public class FacilitatorController {
  private static final int BODY_BYTES_MAX = 2 * X402.HEADER_CHARS_MAX;

  private final Facilitator facilitator;

  public FacilitatorController(Facilitator facilitator) {
    this.facilitator = facilitator;
  }

  @Schema(description = "As in x402 version 2")
  public record X402Payment(
      @Nullable Object x402Version,
      JsonNode paymentPayload,
      @Nullable JsonNode paymentRequirements) {
    PaymentPayload payment() {
      return PaymentPayload.read(object(paymentPayload, "paymentPayload"));
    }

    Optional<Requirements> wanted() {
      return Optional.ofNullable(paymentRequirements)
          .map(tree -> Requirements.read(object(tree, "paymentRequirements")));
    }

    private static JsonNode object(JsonNode tree, String name) {
      if (!tree.isObject()) {
        throw RefusedException.malformed("MISSING_FIELD", "The object " + name + " is required.");
      }
      return tree;
    }
  }

  @Operation(summary = "x402's facilitator interface, for prices that this coordinator named")
  @GetMapping("/x402/supported")
  Facilitator.Supported supported() {
    return facilitator.supported();
  }

  @Operation(summary = "Whether a payment would be accepted now")
  @PostMapping("/x402/verify")
  Facilitator.Verification verify(@JsonBody(bytesMax = BODY_BYTES_MAX) X402Payment body) {
    return facilitator.verify(body.payment(), body.wanted());
  }

  @Operation(summary = "Makes a payment, once")
  @ApiResponse(
      responseCode = "200",
      description = "Mined or failed",
      content = @Content(schema = @Schema(implementation = ExternalFormats.Settlement.class)))
  @ApiResponse(
      responseCode = "202",
      description = "Sent, and not mined yet: repeat the request",
      content = @Content(schema = @Schema(implementation = ExternalFormats.Settlement.class)))
  @PostMapping("/x402/settle")
  ResponseEntity<?> settle(@JsonBody(bytesMax = BODY_BYTES_MAX) X402Payment body) {
    Facilitator.Settled settled = facilitator.settle(body.payment(), body.wanted());
    return ResponseEntity.status(settled.known() ? 200 : 202).body(settled.response());
  }
}
