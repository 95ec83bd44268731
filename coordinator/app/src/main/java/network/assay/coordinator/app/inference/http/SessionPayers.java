package network.assay.coordinator.app.inference.http;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.inference.StoredSession;
import network.assay.coordinator.app.json.RequestBodies;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.uploads.Payers;
import network.assay.coordinator.app.uploads.Upload;
import network.assay.oracle.inference.workload.RequestRefused;
import org.springframework.dao.DataAccessException;

/**
 * Finds the session that pays for a request, by a deposit's API key or by the signed request, which
 * proxies send before the payload. Anyone can copy a signature from a receipt, but an upload with
 * it is refused once it is complete, and is displaced before the wallet's newer ones if it stalls.
 */
final class SessionPayers implements Payers {
  private final InferenceModule inference;

  SessionPayers(InferenceModule inference) {
    this.inference = inference;
  }

  @Override
  public Optional<Address> of(HttpServletRequest request) {
    if (request.getServletPath().equals("/v1/inference/requests")) {
      byte[] head = Upload.of(request).head();
      return wallet(() -> Optional.of(inference.sessions().of(signedRequest(head))));
    }
    return wallet(() -> inference.purchases().sessionOfKey(request.getHeader("Authorization")));
  }

  private static SignedMessage<InferenceRequest> signedRequest(byte[] head) {
    return new SignedMessage<>(
        InferenceRequest.fromWords(Hex.decode(RequestBodies.field(head, "request"), head.length)),
        Signature.of(Hex.decode(RequestBodies.field(head, "signature"), head.length)));
  }

  private static Optional<Address> wallet(Supplier<Optional<StoredSession>> session) {
    try {
      return session.get().flatMap(StoredSession::payer);
    } catch (RequestRefused | RefusedException | ProtocolException | DataAccessException _) {
      // The route reports the fault, or finds the signature later in the body.
      return Optional.empty();
    }
  }
}
