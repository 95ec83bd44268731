package network.assay.coordinator.client.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceiptCheck;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.PayloadSealing;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.TeeSummary;
import network.assay.contracts.protocol.inference.internal.ScopedPayload;
import network.assay.coordinator.client.hosting.internal.Market;
import network.assay.oracle.inference.conversation.internal.Conversations;
import network.assay.oracle.inference.conversation.internal.SignedAnswer;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.verify.Finding;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** One signed request to one device, and the checks of its response. */
final class Exchange {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Eip712Domain domain;
  private final Reservation reservation;
  private final PaidSession session;
  private final Payload payload;
  private final SignedMessage<InferenceRequest> request;
  private final Bytes32 id;

  /** Present for a sealed request. */
  private final Optional<RequestCodec> codec;

  private final Optional<TeeSummary> tee;
  private final Optional<Conversations.Turn> turn;
  private Optional<String> truncation = Optional.empty();

  Exchange(
      Eip712Domain domain,
      Reservation reservation,
      ApiRequest call,
      Optional<RequestCodec> codec,
      Optional<TeeSummary> tee,
      Optional<Conversations.Turn> turn,
      long nowS) {
    this.tee = tee;
    this.turn = turn;
    byte[] salt = new byte[Bytes32.SIZE];
    RANDOM.nextBytes(salt);
    this.domain = domain;
    this.reservation = reservation;
    this.session = reservation.session();
    this.codec = codec;
    this.payload = new Payload(Bytes32.of(salt), call.body());
    int flags =
        (call.audit() ? InferenceRequest.AUDIT : 0)
            | (codec.isPresent() ? InferenceRequest.SEALED : 0)
            | session.offer.rules().flags();
    var message =
        new InferenceRequest(
            session.id,
            payload.hash(),
            reservation.amountMax(),
            flags,
            nowS,
            turn.map(Conversations.Turn::signed));
    this.id = message.digest(domain);
    this.request = new SignedMessage<>(message, session.key.sign(id));
  }

  Bytes32 id() {
    return id;
  }

  long issuedAtS() {
    return request.message().issuedAt();
  }

  Reservation reservation() {
    return reservation;
  }

  /** Which input the model did not read whole. It is known once the response has arrived. */
  Optional<String> truncation() {
    return truncation;
  }

  /** An enclave's keys end with its agent's process, and no other can open a sealed request. */
  boolean fits(ModelOffer offer) {
    return codec.isEmpty() || session.offer.enclave().equals(offer.enclave());
  }

  /** Whether a device refuses to start on it because of its age. */
  boolean isExpired(long nowS) {
    return nowS - request.message().issuedAt() > InferenceRequest.CLOCK_SKEW_MAX_S;
  }

  /** Sends the request, passes on its text, and returns the checked receipt with its content. */
  InferenceReceipt run(Market api, Market.Route route, Consumer<String> onText) {
    try {
      byte[] sent = codec.isPresent() ? sealedPayload() : payload.toBytes();
      return check(
          api.request(
              request,
              sent,
              route,
              delta -> onText.accept(delta.isMissingNode() ? "" : text(delta))));
    } catch (RequestRefused refused) {
      turn.ifPresent(each -> each.refused(refused));
      throw refused;
    } catch (ProtocolException | JacksonException | IllegalArgumentException e) {
      throw Errors.invalidResponse("It is malformed: " + e.getMessage());
    }
  }

  private byte[] sealedPayload() {
    Bytes32 sealKey = session.offer.enclave().orElseThrow().sealKey();
    return request.message().hasSecretScope()
        ? new ScopedPayload(KeyScopes.secretFor(sealKey), payload).seal(sealKey, id)
        : PayloadSealing.seal(sealKey, id, payload);
  }

  private String text(JsonNode delta) {
    return codec.isPresent()
        ? new String(content(delta.path("sealed")), UTF_8)
        : delta.path("text").stringValue();
  }

  private byte[] content(JsonNode base64) {
    byte[] bytes = Base64.getDecoder().decode(base64.stringValue());
    return codec.isPresent() ? PayloadSealing.openReply(payload, bytes) : bytes;
  }

  /** Takes only the device's part from the coordinator's receipt. */
  private InferenceReceipt check(JsonNode result) {
    InferenceReceipt theirs = ReceiptStore.parse(result.path("receipt"));
    byte[] output = content(result.path("output"));
    InferenceReceipt receipt =
        InferenceReceipt.delivered(
                domain,
                session.terms,
                request,
                theirs.response(),
                theirs.countersignature().map(signed -> signed.with(tee)))
            .withContent(new InferenceReceipt.Content(payload, output));
    List<String> problems = InferenceReceiptCheck.responseProblems(receipt);
    if (!problems.isEmpty()) {
      throw Errors.invalidResponse(String.join(" ", problems));
    }
    InferenceResponse response = receipt.response().message();
    BigInteger fee =
        request
            .message()
            .auditFee(
                session.offer.terms().auditFactor(),
                session.offer.surcharge(),
                response.fullPrice(session.terms.prices()),
                response.amount());
    if (!response.auditFee().equals(fee)) {
      throw Errors.invalidResponse("The audit fee is not the market's.");
    }
    codec.ifPresent(exact -> checkSealed(exact, receipt, output, result.path("transcript")));
    truncation =
        codec
            .flatMap(exact -> exact.truncation(payload.body()))
            .or(result.path("truncated")::stringValueOpt);
    turn.ifPresent(each -> each.answered(output, response.amount()));
    return receipt;
  }

  /** Nobody else can check a sealed response, or its discount. */
  private void checkSealed(
      RequestCodec exact, InferenceReceipt receipt, byte[] output, JsonNode sealedTranscript) {
    if (!receipt
        .countersignature()
        .map(InferenceReceipt.Countersignature::enclave)
        .equals(session.offer.enclave())) {
      throw Errors.invalidResponse("It is countersigned by another enclave.");
    }
    byte[] transcript = content(sealedTranscript);
    if (!payload.commit(transcript).equals(receipt.response().message().transcriptHash())) {
      throw Errors.invalidResponse("The transcript is not the one that the device signed.");
    }
    Finding finding =
        new SignedAnswer(
                session.terms,
                request.message(),
                receipt.response().message(),
                payload,
                output,
                transcript)
            .check(exact::check);
    if (!finding.holds()) {
      throw Errors.invalidResponse("It failed the exact checks: " + finding);
    }
  }

  static Usage usage(InferenceReceipt receipt) {
    InferenceResponse response = receipt.response().message();
    return new Usage(response.inputTokens(), response.outputTokens());
  }
}
