package network.assay.coordinator.app.inference;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceipt.Countersignature;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.wire.InferenceResult;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.WindowEntry;
import network.assay.oracle.inference.conversation.internal.SignedAnswer;
import network.assay.oracle.inference.conversation.internal.TurnOutput;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.verify.Finding;

/** The exact checks of a device's result. Each returns the first problem as a sentence. */
final class ResponseCheck {
  private final MarketTerms market;
  private final ModelDirectory.Loaded model;
  private final InferenceResult result;
  private final byte[] output;
  private final byte[] transcript;
  private final InferenceReceipt receipt;
  private final InferenceRequest request;
  private final InferenceResponse response;

  /**
   * @param enclave of the device's offer
   * @throws RequestRefused if the device did not sign a response to this request
   */
  ResponseCheck(
      MarketTerms market,
      ModelDirectory.Loaded model,
      RequestRelay.Submission submission,
      Optional<Enclave> enclave,
      InferenceResult result) {
    this.market = market;
    this.model = model;
    this.result = result;
    this.output = result.getOutput().toByteArray();
    this.transcript = result.getTranscript().toByteArray();
    this.request = submission.request().message();
    Eip712Domain domain = market.domain();
    SignedMessage<InferenceResponse> signed =
        WireMessages.read(result.getResponse(), InferenceResponse::fromWords)
            .filter(each ->
                each.message().request().equals(request.digest(domain))
                    && each.message().session().equals(request.session())
                    && each.isSignedBy(domain, submission.session().device()))
            .orElseThrow(() ->
                Refusals.invalidResponse("The device did not sign a response to this request."));
    this.response = signed.message();
    this.receipt =
        InferenceReceipt.delivered(
            domain,
            submission.session(),
            submission.request(),
            signed,
            enclave.flatMap(this::countersignature));
  }

  private Optional<Countersignature> countersignature(Enclave enclave) {
    SignedStruct countersigned =
        result.getResponse().toBuilder().setSignature(result.getEnclaveSignature()).build();
    return WireMessages.read(countersigned, InferenceResponse::fromWords)
        .filter(signed -> signed.isSignedBy(market.domain(), enclave.signer()))
        .map(signed -> new Countersignature(enclave, signed.signature()));
  }

  byte[] output() {
    return output;
  }

  byte[] transcript() {
    return transcript;
  }

  InferenceReceipt receipt() {
    return receipt;
  }

  /** Checks what needs no plain text. Oracles certify no response that fails here. */
  Optional<String> charge() {
    BigInteger fullPrice = response.fullPrice(receipt.session().prices());
    BigInteger fee =
        request.auditFee(
            market.params().auditFactor(),
            model.listed().manifest().surcharge(),
            fullPrice,
            response.amount());
    if (!request.allowsAmount(receipt.session().prices(), response)
        || !response.auditFee().equals(fee)) {
      return Optional.of("Its amount or audit fee does not follow from its token counts.");
    }
    if (response.total().compareTo(request.amountMax().min(receipt.session().budget())) > 0) {
      return Optional.of("It costs more than the request allows.");
    }
    if (request.sealed() && receipt.countersignature().isEmpty()) {
      return Optional.of("The enclave did not countersign it.");
    }
    return Optional.empty();
  }

  /** Checks that output and transcript are the signed ones. Otherwise they prove nothing. */
  Optional<String> hashes(Payload payload) {
    if (output.length + transcript.length > Answer.BYTES_MAX) {
      return Optional.of("It is larger than " + Answer.BYTES_MAX + " bytes.");
    }
    return payload.commit(output).equals(response.outputHash())
            && payload.commit(transcript).equals(response.transcriptHash())
        ? Optional.empty()
        : Optional.of("Its output or transcript is not the one that the device signed.");
  }

  /** The workload's checks. The oracles can repeat them, so a failure is worth a complaint. */
  Optional<String> content(Payload payload, PromptSample sample) {
    var answer =
        new SignedAnswer(receipt.session(), request, response, payload, output, transcript);
    var size =
        new PromptSample.Size(payload.body().length, response.inputTokens(), answer.cachedTokens());
    boolean renders = sample.includes(request, size);
    Finding found =
        renders
            ? answer.check(model.codec()::check)
            : answer.check(model.codec()::checkTrustingPrompt);
    if (found.holds() && request.turn().isPresent()) {
      TurnOutput.parse(answer.output())
          .ifPresent(turn -> sample.remember(request, turn.id(), size, renders));
    }
    return switch (found) {
      case Finding.Accepted _ -> Optional.empty();
      case Finding.Rejected rejected ->
          Optional.of(
              "It failed the check %s: expected %s, found %s."
                  .formatted(rejected.reason(), rejected.want(), rejected.got()));
      case Finding.Inconclusive inconclusive ->
          Optional.of("It could not be checked: " + inconclusive.missing() + ".");
    };
  }

  /** Checks that the consumer was streamed the signed output. */
  Optional<String> deltas(Payload payload, String streamed) {
    if (streamed.isEmpty()) {
      return Optional.empty();
    }
    try {
      ResponseFormat format =
          model
              .workload()
              .format(
                  payload.body(),
                  new ResponseFormat.Header(receipt.id().hex(), "", request.issuedAt()),
                  request.rules());
      var _ = format.delta(streamed);
      var _ = format.finish(output, usage());
      return Optional.empty();
    } catch (ModelException e) {
      return Optional.of("The streamed text differs from the signed output.");
    }
  }

  private Usage usage() {
    return new Usage(response.inputTokens(), response.outputTokens());
  }

  /** The evidence for a complaint. */
  ResponseOpening opening(Payload payload) {
    return ResponseOpening.newBuilder()
        .setEntry(
            WindowEntry.newBuilder()
                .setRequest(WireMessages.write(receipt.request()))
                .setResponse(result.getResponse())
                .setEnclaveSignature(result.getEnclaveSignature())
                .setSession(ByteString.copyFrom(receipt.session().words())))
        .setPayload(ByteString.copyFrom(payload.toBytes()))
        .setOutput(result.getOutput())
        .setTranscript(result.getTranscript())
        .build();
  }
}
