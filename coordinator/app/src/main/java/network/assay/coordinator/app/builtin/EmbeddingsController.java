package network.assay.coordinator.app.builtin;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Optional;
import network.assay.contracts.protocol.work.Passages;
import network.assay.coordinator.app.api.PaidRoute;
import network.assay.coordinator.app.json.ApiJson;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.json.RequestBodies;
import network.assay.coordinator.app.pay.PaidRequests;
import network.assay.coordinator.app.pay.Work;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.vouchers.PaidSessions;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code POST /v1/embeddings} for built-in models, paid over HTTP 402; see
 * docs/reference/built-in-workloads.md.
 */
@RestController
public class EmbeddingsController {
  /** The input with every character escaped, and room for the other fields. */
  private static final int BODY_BYTES_MAX = 6 * Passages.INPUT_BYTES_MAX + 8 * 1024;

  private final PaidRequests paid;
  private final Optional<PaidSessions> sessions;

  public EmbeddingsController(PaidRequests paid, Optional<PaidSessions> sessions) {
    this.paid = paid;
    this.sessions = sessions;
  }

  private PaidSessions sessions() {
    return sessions.orElseThrow(
        () -> RefusedException.notFound("NO_SESSIONS", "This coordinator does not sell sessions."));
  }

  @Operation(summary = "The state of a session of paid requests")
  @GetMapping("/v1/sessions/{id}")
  PaidSessions.SessionResponse session(@PathVariable("id") String id) {
    return sessions().view(id);
  }

  @Operation(summary = "The transaction with which a consumer ends a session of a built-in model")
  @GetMapping("/v1/sessions/{id}/stop")
  PaidSessions.StopTransaction stopTransaction(@PathVariable("id") String id) {
    return sessions().stopTransaction(id);
  }

  @PaidRoute.OpenAi
  @ApiResponse(
      responseCode = "200",
      content = @Content(schema = @Schema(implementation = EmbeddingsResponse.class)))
  @PostMapping("/v1/embeddings")
  ResponseEntity<?> embeddings(
      @JsonBody(bytesMax = BODY_BYTES_MAX) @Schema(implementation = EmbeddingsRequest.class)
          ObjectNode json,
      HttpServletRequest request) {
    EmbeddingsRequest body =
        RequestBodies.bind(RequestBodies.removeEmpty(json), EmbeddingsRequest.class);
    Work work = body.toWork();
    PaidRequests.Answer writer = EmbeddingsResponse.writer(work.model(), body.wantsBase64());
    ResponseEntity<?> response = paid.serveOpenAi(PaidRequests.Asked.of(request, work), writer);
    // A body of known length takes one socket write, and a chunked one takes two.
    return response.getBody() instanceof EmbeddingsResponse result
        ? ResponseEntity.ok()
            .headers(response.getHeaders())
            .contentType(MediaType.APPLICATION_JSON)
            .body(ApiJson.MAPPER.writeValueAsBytes(result))
        : response;
  }
}
