package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.nio.charset.StandardCharsets;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.coordinator.app.api.model.OrderRequest;
import network.assay.coordinator.app.api.model.QuoteRequest;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.pay.PaidRequests;
import network.assay.coordinator.app.pay.Work;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** A job that is paid over HTTP 402. */
@RestController
public class PaidJobController {
  private final PaidRequests paid;

  public PaidJobController(PaidRequests paid) {
    this.paid = paid;
  }

  public record PaidJob(
      String spec,
      String inputBase64,
      @Schema(description = "By name or code") String grade,
      @Schema(description = "The key to which the result is sealed") Bytes32 resultKey) {}

  @PaidRoute
  @ApiResponse(
      responseCode = "200",
      description = "Over HTTP 402: done",
      content = @Content(schema = @Schema(implementation = PaidRequests.Proof.class)))
  @ApiResponse(
      responseCode = "202",
      description = "Accepted; over HTTP 402: paid, and not finished yet",
      content = @Content(schema = @Schema(implementation = PaidRequests.PendingResponse.class)))
  @PostMapping(value = "/v1/jobs", headers = "Authorization")
  ResponseEntity<?> submit(
      @JsonBody(bytesMax = JobController.BODY_BYTES_MAX) PaidJob body, HttpServletRequest request) {
    byte[] input = OrderRequest.base64(body.inputBase64(), "inputBase64");
    Grade grade = QuoteRequest.parseGrade(body.grade());
    Work work =
        Work.job(body.spec().getBytes(StandardCharsets.UTF_8), input, grade, body.resultKey());
    return paid.serve(PaidRequests.Asked.of(request, work), (_, _, proof) -> proof);
  }

  /** Without an API key, {@code POST /v1/jobs} takes a signed order. */
  @PaidRoute
  @Operation(
      summary =
          "Any job at a fixed price, paid with x402 and without an API key; see docs/buy/x402.md")
  @ApiResponse(
      responseCode = "200",
      description = "Ordered",
      content = @Content(schema = @Schema(implementation = PaidRequests.Proof.class)))
  @ApiResponse(
      responseCode = "202",
      description = "Paid, and not ordered yet",
      content = @Content(schema = @Schema(implementation = PaidRequests.PendingResponse.class)))
  @PostMapping("/x402/jobs")
  ResponseEntity<?> buyJob(
      @JsonBody(bytesMax = JobController.BODY_BYTES_MAX) PaidJob body, HttpServletRequest request) {
    return submit(body, request);
  }
}
