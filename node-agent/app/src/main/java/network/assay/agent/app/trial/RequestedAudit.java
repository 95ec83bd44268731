package network.assay.agent.app.trial;

import io.grpc.Status;
import java.util.Optional;
import java.util.function.Function;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.inference.AuditRatio;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.wire.AuditState;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.inference.workload.Assessment;

/** One oracle's audit of one answer, from the upload to the signed result. One thread at a time. */
final class RequestedAudit {
  final Address oracle;
  final TrialAnswer answer;
  private final TrialCommittee committee;
  private boolean uploaded;
  private Optional<SignedStruct> proof = Optional.empty();
  private Optional<OracleResult> result;
  private String lastError = "no result in time";

  RequestedAudit(TrialCommittee committee, TrialCommittee.Listing listing, TrialAnswer answer) {
    this.committee = committee;
    this.oracle = listing.oracle();
    this.answer = answer;
    this.result = listing.obstacle().map(why -> OracleResult.missing(oracle, why));
  }

  /** Whether the oracle no longer needs the session to be open. */
  boolean isUploaded() {
    return uploaded || isFinished();
  }

  boolean isFinished() {
    return result.isPresent();
  }

  OracleResult result() {
    return result.orElseGet(() -> OracleResult.missing(oracle, lastError));
  }

  /** The result about this answer that the oracle has signed. */
  Optional<SignedStruct> proof() {
    return proof;
  }

  boolean hasSigned(int outcome) {
    return proof
        .flatMap(struct -> signed(struct, AuditResult::fromWords))
        .filter(each -> each.outcome() == outcome)
        .isPresent();
  }

  /** Asks the oracle once. Only a final refusal ends the audit without a result. */
  void poll() {
    ResponseOpening whole = answer.opening();
    try {
      AuditState state =
          committee.audit(
              oracle,
              uploaded ? ResponseOpening.newBuilder().setEntry(whole.getEntry()).build() : whole);
      uploaded = true;
      if (state.hasResult()) {
        result = Optional.of(read(state));
      }
    } catch (PortException e) {
      lastError = String.valueOf(e.getMessage());
      if (Status.fromThrowable(e).getCode() == Status.Code.INVALID_ARGUMENT) {
        result = Optional.of(OracleResult.missing(oracle, lastError));
      }
    }
  }

  private OracleResult read(AuditState state) throws PortException {
    InferenceResponse response = answer.response();
    Optional<AuditResult> signed =
        signed(state.getResult(), AuditResult::fromWords)
            .filter(each ->
                each.request().equals(response.request())
                    && each.transcriptHash().equals(response.transcriptHash()));
    if (signed.isEmpty()) {
      return OracleResult.missing(oracle, "it did not sign a result for this answer");
    }
    proof = Optional.of(state.getResult());
    Optional<AuditRatio> ratio =
        signed(state.getRatio(), AuditRatio::fromWords).filter(each -> each.isAbout(response));
    return switch (signed.get().outcome()) {
      case AuditResult.PASSED ->
          new OracleResult(oracle, Optional.of(Allowed.of(answer.rules().tier())), ratio, "");
      case AuditResult.FAILED -> failed(ratio);
      default -> new OracleResult(oracle, Optional.empty(), ratio, "its re-run was inconclusive");
    };
  }

  /** The ratio does not decide the tier, because an answer can fail other checks too. */
  private OracleResult failed(Optional<AuditRatio> ratio) throws PortException {
    String reason = committee.reason(oracle, answer).orElse("it gave no reason");
    Allowed allowed = reason.equals(Assessment.LESS_PRECISE) ? Allowed.REDUCED : Allowed.NONE;
    return new OracleResult(oracle, Optional.of(allowed), ratio, reason);
  }

  /** Empty unless the message is well formed and signed by this oracle. */
  private <T extends TypedStruct> Optional<T> signed(
      SignedStruct struct, Function<byte[], T> parser) {
    try {
      var message =
          new SignedMessage<>(
              parser.apply(struct.getWords().toByteArray()),
              Signature.of(struct.getSignature().toByteArray()));
      return Optional.of(message.message())
          .filter(_ -> message.isSignedBy(committee.domain, oracle));
    } catch (ProtocolException _) {
      return Optional.empty();
    }
  }
}
