package network.assay.agent.app.inference;

import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.internal.ScopedPayload;
import network.assay.contracts.wire.InferenceCall;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.WindowEntry;
import network.assay.oracle.inference.conversation.internal.CacheScope;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * A call whose request is signed by its session's signer, for a session with this device.
 *
 * @param id the request id
 */
record SignedCall(
    InferenceCall wire, Bytes32 id, InferenceRequest request, InferenceSession session) {

  /**
   * Runs the checks that need no state.
   *
   * @throws RequestRefused if one fails
   */
  static SignedCall verify(InferenceCall wire, Eip712Domain domain, Address device) {
    InferenceRequest request;
    InferenceSession session;
    Signature signature;
    try {
      request = InferenceRequest.fromWords(wire.getRequest().getWords().toByteArray());
      session = InferenceSession.fromWords(wire.getSession().toByteArray());
      signature = Signature.of(wire.getRequest().getSignature().toByteArray());
      var _ = session.prices();
    } catch (ProtocolException e) {
      throw RequestRefused.invalid(
          "", "The request or its session is malformed: " + e.getMessage());
    }
    if (!session.digest(domain).equals(request.session()) || !session.device().equals(device)) {
      throw Refusals.sessionUnknown();
    }
    if (!new SignedMessage<>(request, signature).isSignedBy(domain, session.signer())) {
      throw new RequestRefused(
          401, "WRONG_SIGNATURE", "", "The request is not signed by the session's signer.");
    }
    if (!request.hasValidFlags()) {
      throw RequestRefused.invalid(
          "flags",
          "A request must name known rules, and a sealed one cannot be audited. A turn needs rules version 3, or 5 if it is sealed.");
    }
    return new SignedCall(wire, request.digest(domain), request, session);
  }

  /** A call's payload, with the scope of the prompt cache that it uses. */
  record Opened(Payload payload, Bytes32 scope) {
    static Opened of(Payload payload) {
      return new Opened(payload, CacheScope.of(payload.body()));
    }
  }

  /**
   * The payload that the request names.
   *
   * @param enclave needed for a sealed request
   * @throws RequestRefused if the call carries anything else
   */
  Opened open(Optional<ModelEnclave> enclave) {
    byte[] bytes = wire.getPayload().toByteArray();
    Opened opened;
    try {
      opened =
          request.sealed()
              ? unseal(enclave.orElseThrow(SignedCall::otherEnclave), bytes)
              : Opened.of(Payload.parse(bytes));
    } catch (ProtocolException e) {
      throw request.sealed()
          ? otherEnclave()
          : RequestRefused.invalid("", "The payload is malformed: " + e.getMessage());
    }
    if (!opened.payload().hash().equals(request.payloadHash())) {
      throw Refusals.invalid(
          "WRONG_PAYLOAD", "The payload does not match the hash in the signed request.");
    }
    return opened;
  }

  private Opened unseal(ModelEnclave enclave, byte[] sealed) {
    if (!request.hasSecretScope()) {
      return Opened.of(enclave.open(id, sealed));
    }
    ScopedPayload scoped = enclave.openScoped(id, sealed);
    return new Opened(
        scoped.payload(), CacheScope.within(scoped.secret(), scoped.payload().body()));
  }

  /** Enclave keys change at every restart, so the client must fetch the offer again. */
  private static RequestRefused otherEnclave() {
    return Refusals.unavailable(
        "The payload is not sealed to the enclave that this device offers now.");
  }

  /** The entry for a window, without the response. */
  WindowEntry.Builder entry() {
    return WindowEntry.newBuilder()
        .setRequest(
            SignedStruct.newBuilder()
                .setWords(wire.getRequest().getWords())
                .setSignature(wire.getRequest().getSignature()))
        .setSession(wire.getSession());
  }
}
