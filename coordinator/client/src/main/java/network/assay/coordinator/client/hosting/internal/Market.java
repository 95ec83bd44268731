package network.assay.coordinator.client.hosting.internal;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.internal.SessionWake;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;

/**
 * The coordinator's inference routes, in the JSON of docs/reference/inference-api.md. Every failure
 * is a {@link RequestRefused}.
 */
public interface Market {
  /** The ways to send a signed request. */
  enum Route {
    QUEUED,
    AT_ONCE,
    STORED
  }

  /** What the latest overload asked for. The coordinator's limits apply to all calls alike. */
  Duration retryAfter();

  JsonNode offers(Optional<String> model, boolean reduced, boolean sealed);

  byte[] evidence(Bytes32 hash);

  /** Reports that no offer of a model suited a request. */
  void reportMiss(String model);

  /** Returns once the session is open on chain. */
  void open(InferenceSession session, PaymentAuthorization payment, Signature signature);

  void close(Bytes32 session, Signature signature);

  void wake(SessionWake wake, Signature signature);

  long inputTokens(String model, byte[] request);

  /**
   * The receipts of the first requests that have an audit state, and those of the others in any
   * state.
   */
  JsonNode receipts(List<Bytes32> decided, List<Bytes32> any);

  JsonNode receipt(Bytes32 request);

  /**
   * Sends a request and returns the data of its {@code result} event. If {@code onDelta} throws,
   * the generation stops. A missing node is a keep-alive.
   */
  JsonNode request(
      SignedMessage<InferenceRequest> request,
      byte[] payload,
      Route route,
      Consumer<JsonNode> onDelta);

  /**
   * Ends the wallet's sessions in other processes, if it then has this amount. Returns whether a
   * refund is on its way.
   */
  default boolean recallFunds(BigInteger needed) {
    return false;
  }
}
