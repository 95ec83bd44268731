package network.assay.coordinator.client.inference;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.proxy.Api;
import network.assay.coordinator.client.proxy.ApiCall;
import network.assay.oracle.inference.chat.request.HistoryRepair;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Connects one line of a batch to the client that pays. It never streams. */
final class BatchCall implements ApiCall {
  private final InferenceClient client;
  private final Fields request;
  private final boolean audit;
  private final String key;
  private @Nullable JsonNode response;
  private Optional<Bytes32> firstReceipt = Optional.empty();

  BatchCall(InferenceClient client, ObjectNode request, boolean audit, String key) {
    this.key = key;
    this.client = client;
    this.request = new Fields(request, "");
    this.audit = audit;
    new HistoryRepair(this::ignore).replaceLoneSurrogates(request);
  }

  /** Returns what the API replies. */
  ObjectNode serve(Api api) {
    api.serve(this);
    return (ObjectNode) Objects.requireNonNull(response);
  }

  /** Buys a request that needs no translation. */
  ObjectNode buy(String route, JsonNode body) {
    Completion completion =
        client.buy(
            new ApiRequest(route, MarketApi.JSON.writeValueAsBytes(body), audit, Optional.empty()),
            client.caller(_ -> {}, key));
    firstReceipt = firstReceipt.or(() -> Optional.of(completion.receipt().id()));
    return completion.response();
  }

  Optional<Bytes32> firstReceipt() {
    return firstReceipt;
  }

  @Override
  public Fields request() {
    return request;
  }

  @Override
  public ObjectNode chat(ObjectNode chat, Consumer<ObjectNode> chunks) {
    return buy(ProxyCall.CHAT, chat);
  }

  @Override
  public long inputTokens(ObjectNode chat) {
    return client.inputTokens(ApiRequest.of(ProxyCall.CHAT, chat.toString()), key);
  }

  @Override
  public void ignore(String field) {
    ProviderLimits.requireOptional(request.node(), field);
    var _ = client.warnOfIgnored(field);
  }

  @Override
  public void event(String name, String data) {
    throw RequestRefused.invalid("stream", "A request in a batch cannot stream.");
  }

  @Override
  public void json(JsonNode body) {
    response = body;
  }

  @Override
  public boolean hasStarted() {
    return false;
  }
}
