package network.assay.coordinator.app.inference.http;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.internal.SessionWake;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.service.wallet.GasPrepayment;
import network.assay.coordinator.app.api.ProblemHandler;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.inference.RequestRelay;
import network.assay.coordinator.app.inference.RequestRelay.Mode;
import network.assay.coordinator.app.json.ApiJson;
import network.assay.coordinator.client.hosting.internal.Market;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;

/**
 * The inference routes for a client in this process. Over HTTP, all hosted keys would share one
 * rate limit, and a stopping coordinator could not finish their requests.
 *
 * @param caller whose unmet demand a missing offer counts as
 */
public record LocalMarket(
    InferenceController routes, InferenceModule inference, String caller, Payer payer)
    implements Market {
  /** Other requests of the wallet may take the gas first. */
  private static final int OPEN_ATTEMPTS_MAX = 8;

  /** How the client's account gets what it lacks. */
  public interface Payer {
    /** See {@link Market#recallFunds}. */
    boolean recallFunds(BigInteger needed);

    /** Returns once the wallet has gas for a session, or refuses. */
    void prepayGas();
  }

  @Override
  public Duration retryAfter() {
    return Duration.ZERO;
  }

  @Override
  public JsonNode offers(Optional<String> model, boolean reduced, boolean sealed) {
    return json(() -> {
      var query =
          new OfferLists.Query(
              model.map(routes::modelId), reduced, true, sealed, InferenceRules.NEWEST, true);
      return routes.offers(query, false, caller);
    });
  }

  @Override
  public byte[] evidence(Bytes32 hash) {
    return Base64.getDecoder().decode(call(() -> routes.evidence(hash.hex())).evidence());
  }

  @Override
  public void reportMiss(String model) {
    inference
        .models()
        .find(model)
        .ifPresent(listed -> inference.demandCounter().foundNoOffer(listed.id(), caller));
  }

  @Override
  public void open(InferenceSession session, PaymentAuthorization payment, Signature signature) {
    var paid =
        new MarketCalls.Payment(
            payment.validAfter().longValueExact(),
            payment.validBefore().longValueExact(),
            signature);
    for (int attempt = 1; !opens(session, paid); attempt++) {
      if (attempt == OPEN_ATTEMPTS_MAX) {
        throw new RequestRefused(
            503,
            "OVERLOADED",
            "",
            "The wallet's other keys have used its prepaid gas. Retry shortly.");
      }
      payer.prepayGas();
    }
  }

  /** False if the wallet lacks gas. */
  private boolean opens(InferenceSession session, MarketCalls.Payment payment) {
    try {
      var _ = call(() -> inference.sessions().open(session, payment));
      return true;
    } catch (RequestRefused refused) {
      if (refused.code().equals(GasPrepayment.USED_UP)) {
        return false;
      }
      throw refused;
    }
  }

  @Override
  public void close(Bytes32 session, Signature signature) {
    var _ = call(() -> inference.sessions().end(session, signature));
  }

  @Override
  public void wake(SessionWake wake, Signature signature) {
    var _ = call(() -> inference.sessions().wake(new SignedMessage<>(wake, signature)));
  }

  @Override
  public long inputTokens(String model, byte[] request) {
    return call(() -> routes.inputTokens(model, request));
  }

  @Override
  public JsonNode receipts(List<Bytes32> decided, List<Bytes32> any) {
    return json(() -> inference.receipts().stored(decided, any));
  }

  @Override
  public JsonNode receipt(Bytes32 request) {
    return call(() -> routes.receipt(request.hex()));
  }

  @Override
  public JsonNode request(
      SignedMessage<InferenceRequest> request,
      byte[] payload,
      Route route,
      Consumer<JsonNode> onDelta) {
    Mode mode =
        switch (route) {
          case QUEUED -> Mode.QUEUED;
          case AT_ONCE -> Mode.AT_ONCE;
          case STORED -> Mode.STORED;
        };
    // As after a closed connection, the relay goes on alone, and stores whatever the device signs.
    var outcome = new CompletableFuture<JsonNode>();
    RequestRelay.DeltaSink sink = delta -> pass(delta, onDelta, outcome);
    Thread.startVirtualThread(() -> {
      try {
        outcome.complete(json(() -> routes.serve(request, payload, mode, sink, caller)));
      } catch (RuntimeException | Error e) {
        outcome.completeExceptionally(new CompletionException(e));
      }
    });
    try {
      return outcome.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** To the relay, a listener that fails is a consumer that has disconnected. */
  private static void pass(
      ByteString delta, Consumer<JsonNode> listener, CompletableFuture<JsonNode> outcome)
      throws IOException {
    try {
      if (!outcome.isDone()) {
        listener.accept(
            delta.isEmpty()
                ? ApiJson.MAPPER.missingNode()
                : ApiJson.MAPPER.createObjectNode().put("text", delta.toStringUtf8()));
      }
    } catch (RuntimeException e) {
      outcome.completeExceptionally(new CompletionException(e));
    }
    if (outcome.isDone()) {
      throw new IOException("The request was given up.");
    }
  }

  @Override
  public boolean recallFunds(BigInteger needed) {
    return call(() -> payer.recallFunds(needed));
  }

  private static JsonNode json(Supplier<Object> route) {
    return ApiJson.MAPPER.valueToTree(call(route));
  }

  private static <T> T call(Supplier<T> route) {
    try {
      return route.get();
    } catch (RuntimeException e) {
      throw ProblemHandler.refusal(e);
    }
  }
}
