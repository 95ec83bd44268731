package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.coordinator.client.proxy.ApiCall;
import network.assay.coordinator.client.proxy.Choices;
import network.assay.oracle.inference.chat.request.HistoryRepair;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Connects one HTTP request to the client that pays. */
final class ProxyCall implements ApiCall {
  static final String CHAT = "/v1/chat/completions";
  private static final int IGNORED_MAX = 32;

  private final InferenceClient client;
  private final Reply reply;
  private final byte[] body;
  private final boolean audit;
  private final String key;
  private final Set<String> ignored = new LinkedHashSet<>();
  private final StringJoiner receipts = new StringJoiner(", ");
  private BigInteger cost = BigInteger.ZERO;
  private @Nullable Fields request;

  ProxyCall(InferenceClient client, Reply reply, byte[] body, boolean audit, String key) {
    this.key = key;
    this.client = client;
    this.reply = reply;
    this.body = body;
    this.audit = audit;
  }

  /** Reads the Assay-Audit header. */
  static boolean asksForAudit(Optional<String> header) {
    if (header.filter(value -> !value.equalsIgnoreCase("always")).isPresent()) {
      throw RequestRefused.invalid("", "The only value of the Assay-Audit header is \"always\".");
    }
    return header.isPresent();
  }

  boolean hasPaid() {
    return receipts.length() > 0;
  }

  /** Buys the request as the client wrote it. */
  void forward(String route) {
    if (route.equals(CHAT)
        && PreparedRequest.hasField(body, "n")
        && request().node().path("n").asLong(1) != 1) {
      Choices.serveChat(this);
      return;
    }
    Completion completion = buy(route, body, chunk -> event("", chunk.toString()));
    if (completion.streamed()) {
      event("", "[DONE]");
    } else {
      json(completion.response());
    }
  }

  @Override
  public Fields request() {
    if (request == null) {
      request = new Fields(PreparedRequest.parse(body), "");
      new HistoryRepair(this::ignore).replaceLoneSurrogates(request.node());
    }
    return request;
  }

  @Override
  public ObjectNode chat(ObjectNode chat, Consumer<ObjectNode> chunks) {
    return buy(CHAT, MarketApi.JSON.writeValueAsBytes(chat), chunks).response();
  }

  private Completion buy(String route, byte[] json, Consumer<ObjectNode> chunks) {
    try {
      return purchase(new ApiRequest(route, json, audit, Optional.empty()), chunks);
    } catch (RuntimeException e) {
      // An API reports a failure within its stream itself, so it must get the final words.
      throw client.settings().host.<RuntimeException>map(host -> host.refusal(e)).orElse(e);
    }
  }

  private Completion purchase(ApiRequest wanted, Consumer<ObjectNode> chunks) {
    return client.buy(
        wanted,
        new Purchase.Caller(
            chunks,
            reply::expectEvents,
            reply::isGone,
            this::ignore,
            this::reportCut,
            this::reportPaid,
            key));
  }

  private void reportPaid(InferenceReceipt receipt) {
    cost = cost.add(receipt.cost());
    reply.header("Assay-Receipt", receipts.add(receipt.id().hex()).toString());
    reply.header("Assay-Cost", cost.toString());
  }

  private void reportCut(String sentence) {
    reply.header("Assay-Truncated", client.warnOfCut(sentence));
  }

  @Override
  public long inputTokens(ObjectNode chat) {
    return client.inputTokens(ApiRequest.of(CHAT, chat.toString()), key);
  }

  @Override
  public void ignore(String field) {
    ProviderLimits.requireOptional(request().node(), field);
    if (ignored.size() < IGNORED_MAX && ignored.add(client.warnOfIgnored(field))) {
      reply.header("Assay-Ignored", String.join(", ", ignored));
    }
  }

  @Override
  public void event(String name, String data) {
    reply.event(name, data);
  }

  @Override
  public void json(JsonNode response) {
    reply.json(200, response);
  }

  @Override
  public void onSilence(Runnable sendEvent) {
    reply.onSilence(sendEvent);
  }

  void page(String html) {
    reply.page(html);
  }

  @Override
  public boolean hasStarted() {
    return reply.hasStarted();
  }
}
