package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import network.assay.coordinator.app.api.model.ExternalFormats;
import network.assay.coordinator.app.pay.PaidRequests;
import network.assay.coordinator.app.problem.ProblemJson;
import network.assay.coordinator.pay.X402;

/** Documents what the routes that are paid with x402 have in common. */
@Retention(RetentionPolicy.RUNTIME)
@Parameter(
    name = "Authorization",
    in = ParameterIn.HEADER,
    description = "Optional. `Bearer 0x…` names the wallet that pays.")
@Parameter(
    name = X402.SIGNATURE,
    in = ParameterIn.HEADER,
    description = "x402 version 2: the payment")
@ApiResponse(
    responseCode = "402",
    description = "The price, in the header PAYMENT-REQUIRED",
    content = @Content(schema = @Schema(implementation = PaidRequests.PaidError.class)))
@ApiResponse(
    responseCode = "502",
    description = "Paid and not served. The message says how the payment is refunded.",
    content = {
      @Content(schema = @Schema(implementation = PaidRequests.PaidError.class)),
      @Content(
          mediaType = "application/problem+json",
          schema = @Schema(implementation = ProblemJson.class))
    })
public @interface PaidRoute {

  /** A paid route that also serves manifest models. */
  @Retention(RetentionPolicy.RUNTIME)
  @PaidRoute
  @Operation(summary = "OpenAI's route, paid with x402; see docs/buy/x402.md")
  @Parameter(
      name = "Assay-Audit",
      in = ParameterIn.HEADER,
      description = "`always` buys an audit; manifest models only")
  @RequestBody(
      content = @Content(schema = @Schema(implementation = ExternalFormats.ManifestRequest.class)))
  @ApiResponse(
      responseCode = "200",
      description = "The response",
      content = @Content(schema = @Schema(implementation = ExternalFormats.ManifestResponse.class)))
  @ApiResponse(
      responseCode = "504",
      description = "Paid, and the result is overdue. Send the same payment again.",
      content = @Content(schema = @Schema(implementation = PaidRequests.PaidError.class)))
  @interface OpenAi {}
}
