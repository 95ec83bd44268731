package network.assay.coordinator.app.inference.http;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.ArraySchema;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.media.Schema.RequiredMode;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.internal.SessionWake;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.contracts.service.network.SaleStatus;
import network.assay.coordinator.app.api.model.ExternalFormats;
import network.assay.coordinator.app.inference.DemandCounter;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.inference.ModelDirectory;
import network.assay.coordinator.app.inference.Purchases;
import network.assay.coordinator.app.inference.Refusals;
import network.assay.coordinator.app.inference.RequestRelay;
import network.assay.coordinator.app.inference.RequestRelay.Mode;
import network.assay.coordinator.app.inference.StoredSession;
import network.assay.coordinator.app.json.Decimal;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.uploads.Upload;
import network.assay.oracle.inference.workload.RequestRefused;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The routes under {@code /v1/inference}; see docs/reference/inference-api.md. */
@RestController
public class InferenceController {
  private static final int MESSAGE_BYTES_MAX = 8 * 1024;
  private static final int REQUEST_BYTES_MAX =
      RequestRelay.PAYLOAD_BYTES_MAX / 3 * 4 + MESSAGE_BYTES_MAX;

  private final InferenceModule inference;
  private final SessionPayers payers;
  private final OfferLists lists;

  InferenceController(InferenceModule inference, SessionPayers payers) {
    this.inference = inference;
    this.payers = payers;
    this.lists = new OfferLists(inference.offers());
  }

  @Operation(summary = "The inference market's terms and offers")
  @GetMapping("/v1/inference/offers")
  InferenceViews.Market offers(
      @Parameter(description = "A name or id") @RequestParam("model") Optional<String> name,
      @Parameter(description = "reduced also lists the offers of that tier") @RequestParam("tier")
          Optional<String> tier,
      @Parameter(description = "true also lists the offers whose model must wake first")
          @RequestParam("sleeping")
          Optional<String> sleeping,
      @Parameter(description = "true reports that the caller could use no offer of this model")
          @RequestParam("missed")
          Optional<String> missed,
      @Parameter(description = "true also lists the models that are sold only with sealed prompts")
          @RequestParam("sealed")
          Optional<String> sealed,
      @Parameter(description = "5 or more also lists the models with a surcharge")
          @RequestParam("rules")
          Optional<Integer> rules,
      @Parameter(description = "hash leaves out the TEE evidence") @RequestParam("evidence")
          Optional<String> evidence,
      HttpServletRequest request) {
    Optional<Bytes32> model = name.map(this::modelId);
    var query =
        new OfferLists.Query(
            model,
            tier.equals(Optional.of(InferenceTier.REDUCED.label())),
            sleeping.equals(Optional.of("true")),
            sealed.equals(Optional.of("true")),
            Math.clamp(rules.orElse(0), InferenceRules.RATIOS, InferenceRules.NEWEST),
            evidence.equals(Optional.of("hash")));
    return offers(query, missed.equals(Optional.of("true")), request.getRemoteAddr());
  }

  InferenceViews.Market offers(OfferLists.Query query, boolean missed, String caller) {
    long nowS = inference.offers().nowS();
    List<InferenceViews.Offer> offers = lists.of(query, nowS);
    if (query.model().isPresent() && (offers.isEmpty() || missed)) {
      inference.demandCounter().foundNoOffer(query.model().get(), caller);
    }
    return InferenceViews.Market.of(inference.chain().terms(), nowS, offers);
  }

  record Evidence(
      @Schema(description = "In Base64, not checked by the coordinator") String evidence) {}

  @Operation(summary = "The TEE evidence of a current offer, by its evidenceHash")
  @GetMapping("/v1/inference/evidence/{hash}")
  Evidence evidence(@PathVariable("hash") String hash) {
    return inference
        .offers()
        .evidence(Bytes32.fromHex(hash))
        .map(Evidence::new)
        .orElseThrow(() ->
            Refusals.of(
                404, "NOT_FOUND", "No offer has this evidence now. List the offers again."));
  }

  @Operation(
      summary =
          "Which oracles have loaded each model, how far its best offer gets, and which nodes are outdated")
  @GetMapping(SaleStatus.PATH)
  SaleStatus status(
      @Parameter(description = "A name or id") @RequestParam("model") Optional<String> name) {
    return inference.diagnosis().of(name);
  }

  Bytes32 modelId(String nameOrId) {
    return inference
        .models()
        .find(nameOrId)
        .orElseThrow(() ->
            new RequestRefused(
                404,
                "UNKNOWN_MODEL",
                "model",
                "No listed model has this name or id. See GET /v1/models."))
        .id();
  }

  public record OpenSession(
      @Schema(description = "The InferenceSession's words in hex") String session,
      @Schema(requiredMode = RequiredMode.REQUIRED) @Nullable Decimal validAfter,
      @Schema(requiredMode = RequiredMode.REQUIRED) @Nullable Decimal validBefore,
      @Schema(description = "Of the EIP-3009 payment, or in lane 0 of the session")
          AccountSignature signature) {}

  public record CloseSession(@Schema(description = "Of the SessionClose") Signature signature) {}

  public record SignedRequest(
      @Schema(description = "The InferenceRequest's words in hex") String request,
      Signature signature,
      @Schema(description = "Base64 of salt and OpenAI request, encrypted if the request is sealed")
          String payload) {}

  @Operation(summary = "Opens a session and returns once it is on chain; idempotent")
  @PostMapping("/v1/inference/sessions")
  InferenceViews.Session open(@JsonBody(bytesMax = MESSAGE_BYTES_MAX) OpenSession body) {
    var payment =
        MarketCalls.Payment.signedBy(
            time(body.validAfter(), "validAfter"),
            time(body.validBefore(), "validBefore"),
            body.signature());
    InferenceSession terms = InferenceSession.fromWords(words(body.session()));
    return view(inference.sessions().open(terms, payment));
  }

  @Operation(summary = "One session")
  @GetMapping("/v1/inference/sessions/{id}")
  InferenceViews.Session session(@PathVariable("id") String id) {
    return view(inference.sessions().get(Bytes32.fromHex(id)));
  }

  @Operation(summary = "Ends a session. The rest is refunded after noticeS.")
  @PostMapping("/v1/inference/sessions/{id}/close")
  InferenceViews.Session close(
      @PathVariable("id") String id, @JsonBody(bytesMax = MESSAGE_BYTES_MAX) CloseSession body) {
    return view(inference.sessions().end(Bytes32.fromHex(id), body.signature()));
  }

  public record WakeSession(
      @Schema(description = "Unix time in seconds") long issuedAt,
      @Schema(description = "Of the SessionWake, by the session's signer") Signature signature) {}

  @Operation(summary = "Wakes the session's sleeping model, and does not wait for it")
  @PostMapping("/v1/inference/sessions/{id}/wake")
  InferenceViews.Session wake(
      @PathVariable("id") String id, @JsonBody(bytesMax = MESSAGE_BYTES_MAX) WakeSession body) {
    var wake = new SessionWake(Bytes32.fromHex(id), body.issuedAt());
    return view(inference.sessions().wake(new SignedMessage<>(wake, body.signature())));
  }

  @Operation(summary = "Sends a signed request")
  @ApiResponse(
      responseCode = "200",
      description = "Any number of `delta` events, then one `result` or one `error` event",
      content = @Content(mediaType = "text/event-stream"))
  @PostMapping("/v1/inference/requests")
  void request(
      @JsonBody(bytesMax = REQUEST_BYTES_MAX) Supplier<SignedRequest> body,
      @Parameter(description = "false refuses the request at once if the device is full")
          @RequestParam("wait")
          Optional<String> wait,
      HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    relay(body, wait.equals(Optional.of("false")) ? Mode.AT_ONCE : Mode.QUEUED, request, response);
  }

  @Operation(summary = "Fetches the response that a device has signed; generates nothing")
  @ApiResponse(
      responseCode = "200",
      description = "One `result` or one `error` event",
      content = @Content(mediaType = "text/event-stream"))
  @PostMapping("/v1/inference/requests/stored")
  void storedResponse(
      @JsonBody(bytesMax = REQUEST_BYTES_MAX) Supplier<SignedRequest> body,
      HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    relay(body, Mode.STORED, request, response);
  }

  private void relay(
      Supplier<SignedRequest> body,
      Mode mode,
      HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    Decoded decoded = decode(body.get(), Upload.of(request));
    SignedMessage<InferenceRequest> signed = decoded.signed();
    boolean sealed = signed.message().sealed();
    EventStream events = new EventStream(response);
    RequestRelay.DeltaSink sink =
        events.flushing(delta ->
            events.send(
                "delta",
                sealed
                    ? Map.of("sealed", InferenceViews.base64(delta.toByteArray()))
                    : Map.of("text", delta.toStringUtf8())));
    try {
      events.send("result", serve(signed, decoded.payload(), mode, sink, request.getRemoteAddr()));
    } catch (RuntimeException e) {
      events.fail("error", e);
    }
  }

  InferenceViews.Result serve(
      SignedMessage<InferenceRequest> signed,
      byte[] payload,
      Mode mode,
      RequestRelay.DeltaSink sink,
      String caller) {
    try {
      return InferenceViews.Result.of(inference.relay().serve(signed, payload, mode, sink));
    } catch (RuntimeException e) {
      // A client that does not wait goes on to another device, or to the queue.
      if (mode == Mode.QUEUED && DemandCounter.isShortage(e)) {
        Bytes32 model = inference.sessions().get(signed.message().session()).terms().model();
        inference.demandCounter().failed(model, caller, e);
      }
      throw e;
    }
  }

  private record Decoded(SignedMessage<InferenceRequest> signed, byte[] payload) {}

  /** Only the result stays in memory while the answer runs, and not its JSON or Base64. */
  private Decoded decode(SignedRequest body, Upload upload) {
    upload.discardBody();
    var signed =
        new SignedMessage<>(InferenceRequest.fromWords(words(body.request())), body.signature());
    byte[] payload = base64(body.payload(), "payload");
    if (!upload.isPaid()) {
      payers.claim(signed, upload).flatMap(StoredSession::payer).ifPresent(upload::paidBy);
    }
    return new Decoded(signed, payload);
  }

  public record ReceiptQuery(
      @Schema(description = "Request ids whose receipts are wanted unless they are pending")
          List<Bytes32> decided,
      @Schema(description = "Request ids whose receipts are wanted in any state")
          List<Bytes32> any) {}

  record ReceiptList(
      @ArraySchema(schema = @Schema(implementation = ExternalFormats.InferenceReceipt.class))
          List<JsonNode> receipts) {}

  @Operation(summary = "The stored receipts of up to about 900 requests")
  @PostMapping("/v1/inference/receipts")
  ReceiptList receipts(@JsonBody(bytesMax = 64 * 1024) ReceiptQuery body) {
    return new ReceiptList(inference.receipts().stored(body.decided(), body.any()));
  }

  @Operation(
      summary = "Ends the session of the API key that a deposit bought, and refunds its rest")
  @PostMapping("/v1/inference/keys/close")
  InferenceViews.Session closeKey(HttpServletRequest request) {
    Purchases purchases = inference.purchases();
    List<StoredSession> ended =
        purchases.end(
            purchases
                .sessionOfKey(request.getHeader("Authorization"))
                .orElseThrow(Purchases::wrongKey));
    return InferenceViews.Session.of(
        ended.getFirst(),
        ended.stream()
            .map(each -> inference.receipts().spent(each.id()))
            .reduce(BigInteger.ZERO, BigInteger::add));
  }

  public record CountRequest(
      @Schema(description = "A name or id") String model,
      @Schema(description = "Base64 of the OpenAI request") String request) {}

  record TokenCount(long inputTokens) {}

  @Operation(summary = "Counts the input tokens of a request, free of charge")
  @PostMapping("/v1/inference/count")
  TokenCount count(@JsonBody(bytesMax = REQUEST_BYTES_MAX) CountRequest body) {
    return new TokenCount(inputTokens(body.model(), base64(body.request(), "request")));
  }

  long inputTokens(String name, byte[] request) {
    ModelDirectory.Loaded model =
        inference
            .models()
            .loaded(modelId(name))
            .orElseThrow(() ->
                new RequestRefused(
                    503, "DEVICE_UNAVAILABLE", "model", "No device has offered this model yet."));
    return model.codec().inputTokens(request);
  }

  @Operation(summary = "The receipt of a request")
  @ApiResponse(
      responseCode = "200",
      description = "The receipt",
      content = @Content(schema = @Schema(implementation = ExternalFormats.InferenceReceipt.class)))
  @GetMapping("/v1/inference/receipts/{id}")
  ObjectNode receipt(@PathVariable("id") String id) {
    return inference.receipts().get(Bytes32.fromHex(id)).toTree();
  }

  private InferenceViews.Session view(StoredSession session) {
    return InferenceViews.Session.of(session, inference.receipts().spent(session.id()));
  }

  private static byte[] words(String hex) {
    return Hex.decode(hex, MESSAGE_BYTES_MAX);
  }

  /** The contract takes times of 40 bits, which hold any number of 12 digits. */
  private static long time(@Nullable Decimal value, String field) {
    return Optional.ofNullable(value)
        .map(Decimal::text)
        .filter(text -> text.matches("[0-9]{1,12}"))
        .map(Long::parseLong)
        .orElseThrow(
            () -> RequestRefused.invalid(field, field + " must be a Unix time in seconds."));
  }

  private static byte[] base64(String text, String field) {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw RequestRefused.invalid(field, "The " + field + " must be standard Base64.");
    }
  }
}
