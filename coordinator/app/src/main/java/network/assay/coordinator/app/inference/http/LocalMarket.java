package network.assay.coordinator.app.inference.http;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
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
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The inference routes for a client in this process. Over HTTP, all hosted keys would share one
 * rate limit, and a stopping coordinator could not finish their requests.
 *
 * @param caller whose unmet demand a missing offer counts as
 */
public record LocalMarket(
    InferenceController routes, InferenceModule inference, String caller, BooleanSupplier recall)
    implements Market {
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
    try {
      var _ = call(() -> inference.sessions().open(session, paid));
    } catch (RequestRefused refused) {
      throw refused.code().equals(GasPrepayment.USED_UP) ? lacksGas() : refused;
    }
  }

  private static RequestRefused lacksGas() {
    return new RequestRefused(
        402,
        "insufficient_quota",
        "",
        "The free gas for this key's wallet is used up today. Nothing was paid. Prepay a few cents of gas on the coordinator's page /account, or try later.");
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
    Deltas deltas = new Deltas(onDelta);
    try {
      JsonNode result = json(() -> routes.serve(request, payload, mode, deltas, caller));
      return deltas.orFailure(result);
    } catch (RequestRefused refused) {
      throw deltas.orFailure(refused);
    }
  }

  /** To the relay, a listener that fails is a consumer that has disconnected. */
  private static final class Deltas implements RequestRelay.DeltaSink {
    private final Consumer<JsonNode> listener;
    private @Nullable RuntimeException failure;

    Deltas(Consumer<JsonNode> listener) {
      this.listener = listener;
    }

    @Override
    public void accept(ByteString delta) throws IOException {
      try {
        if (failure == null) {
          listener.accept(
              delta.isEmpty()
                  ? ApiJson.MAPPER.missingNode()
                  : ApiJson.MAPPER.createObjectNode().put("text", delta.toStringUtf8()));
        }
      } catch (RuntimeException e) {
        failure = e;
      }
      if (failure != null) {
        throw new IOException(failure);
      }
    }

    <T> T orFailure(T outcome) {
      if (failure != null) {
        throw failure;
      }
      return outcome;
    }
  }

  @Override
  public boolean recallFunds() {
    return call(recall::getAsBoolean);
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
