package network.assay.oracle.node.inference.market;

import com.google.protobuf.ByteString;
import java.util.Optional;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.wire.WindowEntry;
import network.assay.oracle.inference.intake.ResponseIntake;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.SignedWords;
import network.assay.oracle.node.evidence.Wire;

/** One response with its request and session. Their ids match; signatures are not yet checked. */
public record Claim(
    WindowEntry entry,
    InferenceSession session,
    InferenceRequest request,
    InferenceResponse response) {

  /** Parses an entry from the network. */
  public static Claim parse(Eip712Domain domain, WindowEntry entry) {
    Claim claim = of(entry);
    Bytes32 session = claim.session().digest(domain);
    if (!claim.id().equals(claim.request().digest(domain))
        || !session.equals(claim.request().session())
        || !session.equals(claim.response().session())) {
      throw Refusal.invalid(
          "MISMATCHED_ENTRY",
          "Response, request and session of " + claim.id() + " do not belong together.");
    }
    return claim;
  }

  /**
   * Keeps only an entry's fields of fixed size. A padded entry could otherwise make the accusation
   * of its response too large to send.
   */
  public static Claim of(WindowEntry entry) {
    SignedWords asked = Wire.words(entry.getRequest());
    SignedWords answered = Wire.words(entry.getResponse());
    InferenceRequest request = InferenceRequest.fromWords(asked.words());
    InferenceResponse response = InferenceResponse.fromWords(answered.words());
    ByteString countersignature = entry.getEnclaveSignature();
    WindowEntry plain =
        WindowEntry.newBuilder()
            .setRequest(Wire.struct(request, asked.signature()))
            .setResponse(Wire.struct(response, answered.signature()))
            .setSession(entry.getSession())
            .setEnclaveSignature(
                countersignature.size() == Signature.SIZE ? countersignature : ByteString.EMPTY)
            .build();
    return new Claim(
        plain, InferenceSession.fromWords(entry.getSession().toByteArray()), request, response);
  }

  /** The request id. */
  public Bytes32 id() {
    return response.request();
  }

  /** Whether the request was signed for the market with this domain. */
  public boolean isIn(Eip712Domain domain) {
    return id().equals(request.digest(domain));
  }

  /** Whether an auditor has the request's rules, and the signed counts fit its context. */
  public boolean fits(Auditor auditor) {
    return hasRulesOf(auditor) && checkContext(auditor).isEmpty();
  }

  /** Nobody re-runs a sealed response, so under the newest rules its tier does not matter. */
  public boolean hasRulesOf(Auditor auditor) {
    return request.hasSecretScope()
        || InferenceRules.ofFlags(request.flags()).filter(auditor::judges).isPresent();
  }

  public void requireFit(Auditor auditor) {
    if (!hasRulesOf(auditor)) {
      throw refusal(
          new ResponseIntake.Fault(
              "UNKNOWN_RULES", "names rules that this oracle does not have for the model"));
    }
    require(checkContext(auditor));
  }

  private Optional<ResponseIntake.Fault> checkContext(Auditor auditor) {
    return ResponseIntake.checkContext(
        request, response, auditor.contextTokens().orElse(Integer.MAX_VALUE));
  }

  /** Refuses the response if a check has found a fault. */
  public void require(Optional<ResponseIntake.Fault> fault) {
    if (fault.isPresent()) {
      throw refusal(fault.get());
    }
  }

  public Refusal refusal(ResponseIntake.Fault fault) {
    return Refusal.invalid(fault.reason(), "The response to " + id() + " " + fault.problem() + ".");
  }

  public long chargeableUntilS(InferenceParams params) {
    return session.expiry() + params.noticeS();
  }

  /** Refuses a response that the session's device did not sign. */
  public void requireDeviceSignature(Eip712Domain domain) {
    requireSignature(
        response.digest(domain), entry.getResponse().getSignature(), session.device(), "response");
  }

  /** Refuses a signature that is not {@code signer}'s; {@code what} names the message. */
  public static void requireSignature(
      Bytes32 digest, ByteString signature, Address signer, String what) {
    if (!isSigned(digest, signature, signer)) {
      throw Refusal.invalid(
          "WRONG_SIGNATURE", "The " + what + " " + digest + " is not signed by " + signer + ".");
    }
  }

  public static boolean isSigned(Bytes32 digest, ByteString signature, Address signer) {
    return Secp256k1.recover(digest, Signature.of(signature.toByteArray()))
        .filter(signer::equals)
        .isPresent();
  }
}
