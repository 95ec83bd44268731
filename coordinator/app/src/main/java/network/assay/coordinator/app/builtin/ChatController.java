package network.assay.coordinator.app.builtin;

import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.work.Conversation;
import network.assay.coordinator.app.api.PaidRoute;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.pay.PaidRequests;
import network.assay.coordinator.app.pay.Work;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.node.ObjectNode;

/** {@code POST /v1/chat/completions} for built-in models, paid over HTTP 402. */
@RestController
public class ChatController {
  /** The text with every character escaped, and room for the other fields. */
  private static final int BODY_BYTES_MAX = 6 * Conversation.TEXT_BYTES_MAX + 8 * 1024;

  private final PaidRequests paid;
  private final LongSupplier clockMs;

  public ChatController(PaidRequests paid, LongSupplier clockMs) {
    this.paid = paid;
    this.clockMs = clockMs;
  }

  @PaidRoute.OpenAi
  @ApiResponse(
      responseCode = "200",
      content = {
        @Content(schema = @Schema(implementation = ChatCompletion.class)),
        @Content(mediaType = "text/event-stream")
      })
  @PostMapping("/v1/chat/completions")
  ResponseEntity<?> complete(
      @JsonBody(bytesMax = BODY_BYTES_MAX) @Schema(implementation = BuiltInChatRequest.class)
          ObjectNode json,
      HttpServletRequest request) {
    BuiltInChatRequest body = BuiltInChatRequest.of(json);
    Work work = Work.chat(body.model(), body.conversation());
    List<String> stops = body.stops();
    long nowS = clockMs.getAsLong() / 1_000;
    ResponseEntity<?> response =
        paid.serveOpenAi(
            PaidRequests.Asked.of(request, work),
            (plaintext, _, proof) ->
                ChatCompletion.of(body.model(), nowS, plaintext, proof).endedAt(stops));
    return Boolean.TRUE.equals(body.stream()) && response.getBody() instanceof ChatCompletion whole
        ? ResponseEntity.ok()
            .headers(response.getHeaders())
            .contentType(new MediaType(MediaType.TEXT_EVENT_STREAM, StandardCharsets.UTF_8))
            .body(whole.events(body.wantsUsage()))
        : response;
  }
}
