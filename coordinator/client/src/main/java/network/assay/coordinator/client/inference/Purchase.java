package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.coordinator.client.hosting.internal.Market;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.oracle.inference.chat.request.internal.ThinkingBudget;
import network.assay.oracle.inference.conversation.internal.Conversations;
import network.assay.oracle.inference.conversation.internal.PromptPieces;
import network.assay.oracle.inference.routing.RequestShape;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.inference.workload.Workload;
import tools.jackson.databind.node.ObjectNode;

/** Buys one response. Moves to another session or device while no event has been passed on. */
final class Purchase {
  /** The parts of a client that every purchase uses. */
  record Context(
      InferenceClient.Builder settings,
      Eip712Domain domain,
      Market api,
      OfferSelector offers,
      Sleepers sleepers,
      Newcomers newcomers,
      Router router,
      Budget budget,
      WalletFunds wallet,
      SessionManager sessions,
      ReceiptKeeper receipts,
      Codecs codecs,
      Conversations conversations) {}

  /**
   * Who waits for the response.
   *
   * @param onStream called once it is known that the response will be a stream
   * @param ignored receives the fields that are removed from the request
   * @param cut receives a sentence if the model did not read all of an input
   * @param paid receives the receipt of each response that is used
   * @param key the name of the API key that pays
   */
  record Caller(
      Consumer<ObjectNode> listener,
      Runnable onStream,
      BooleanSupplier gone,
      Consumer<String> ignored,
      Consumer<String> cut,
      Consumer<InferenceReceipt> paid,
      String key) {
    /** The exception closes the connection to the coordinator, which stops the generation. */
    void require() {
      if (gone.getAsBoolean()) {
        throw new CancellationException("The client has disconnected.");
      }
    }

    Caller withListener(Consumer<ObjectNode> other) {
      return new Caller(other, onStream, gone, ignored, cut, paid, key);
    }
  }

  /** A GGUF model's limit for a request that sets none. */
  private static final long ANSWER_LIMIT_MIN = 4_096;

  private final Context client;
  private final Caller caller;
  private final Workload workload;
  private final String model;
  private final ProviderLimits limits;
  private final Optional<GuidedChoice> guidedChoice;
  private final RequestShape shape;
  private final PromptPieces pieces;
  private final TraceLimit traceLimit;
  private final Retries retries;
  private final DeviceChoice choice;
  private ApiRequest request;

  /** Empty if the workload gives none. */
  private Optional<Usage> usageBound = Optional.empty();

  Purchase(Context client, ApiRequest given, ObjectNode tree, Caller caller, boolean hasFallback)
      throws InterruptedException {
    this.client = client;
    this.caller = caller;
    this.limits = new ProviderLimits(tree, client.settings().enclaveRules.isPresent());
    this.guidedChoice = GuidedChoice.translate(tree);
    boolean changed = tree.remove(ProviderLimits.FIELD) != null || guidedChoice.isPresent();
    this.model = tree.path("model").stringValue();
    this.retries = new Retries(client, caller, model, given.device(), limits, hasFallback);
    ApiRequest plain = changed ? given.withBody(tree) : given;
    PreparedRequest prepared =
        retries.run(() -> PreparedRequest.of(client, plain, tree, key(), this::ignore));
    this.request = prepared.request();
    this.workload = prepared.workload();
    this.shape = prepared.shape();
    this.pieces = new PromptPieces(tree);
    this.traceLimit = new TraceLimit(prepared.thinkingBudget(), workload, this::textTokens);
    this.choice = new DeviceChoice(client, this, limits, shape, pieces);
  }

  /** The purchase of the answer after a cut trace, under the same limits. */
  private Purchase(Purchase first, CutTrace trace) {
    this.client = first.client;
    this.caller =
        first.caller.withListener(chunk -> first.caller.listener.accept(trace.joinChunk(chunk)));
    this.limits = first.limits;
    this.guidedChoice = first.guidedChoice;
    this.model = first.model;
    this.workload = first.workload;
    this.request =
        trace.answerRequest(
            first.request, workload.usageBound(first.request.body()).orElseThrow().outputTokens());
    this.shape = first.shape;
    this.pieces = first.pieces;
    this.traceLimit = new TraceLimit(Optional.empty(), workload, this::textTokens);
    this.retries = new Retries(client, caller, model, request.device(), limits, false);
    this.choice = new DeviceChoice(client, this, limits, shape, pieces);
    choice.skipNewcomers();
  }

  private void ignore(String field) {
    limits.requireOptional(field);
    caller.ignored.accept(field);
  }

  /** Counting sends the prompt too, so the limits of the request and of its key apply. */
  long count() throws InterruptedException {
    return retries.run(() -> {
      if (limits.isGiven() || !key().equals(NamedKey.OWNER)) {
        requireKeyAllows(choice.first(), BigInteger.ZERO);
      }
      return inputTokens(request.body());
    });
  }

  void requireKeyAllows(ModelOffer offer, BigInteger amount) {
    client.receipts().ledger().require(key(), name -> client.offers().means(name, offer), amount);
  }

  /** A sealed prompt must not reach the coordinator, so it is counted here. */
  private long inputTokens(byte[] body) {
    return client.settings().enclaveRules.isPresent()
        ? client.codecs().of(workload, choice.first().model()).inputTokens(body)
        : client.api().inputTokens(model, body);
  }

  Completion run() throws InterruptedException {
    traceLimit.requireEnforceable(
        () -> client.offers().manifest(model).map(ThinkingBudget::appliesTo));
    Completion completion = buy();
    if (traceLimit.isCut()) {
      // The trace is paid, so no fallback model may start again.
      retries.forbid();
      CutTrace trace = new CutTrace(completion);
      return trace.join(new Purchase(this, trace).run());
    }
    guidedChoice.ifPresent(choice -> choice.unquoteWhole(completion.response()));
    return completion;
  }

  private long textTokens(String text) {
    ObjectNode raw = MarketApi.JSON.createObjectNode().put("model", model).put("prompt", text);
    return inputTokens(MarketApi.JSON.writeValueAsBytes(raw));
  }

  private Completion buy() throws InterruptedException {
    if (request.audit() && client.settings().enclaveRules.isPresent()) {
      throw RequestRefused.invalid(
          "", "A sealed request cannot be audited: no oracle can read it.");
    }
    // This also refuses a malformed request before any payment.
    if (format(Bytes32.ZERO, InferenceRules.FULL).streams()) {
      caller.onStream.run();
    }
    limitAnswer();
    usageBound = workload.usageBound(request.body());
    Completion completion = retries.run(this::attempt);
    caller.paid.accept(completion.receipt());
    return completion;
  }

  /**
   * An answer without a limit reserves the price of a whole context. Small funds cannot hold that
   * for several models, which would then close each other's sessions with every request.
   */
  private void limitAnswer() throws InterruptedException {
    Optional<BigInteger> share = client.budget().shareOfModel();
    long bound = workload.usageBound(request.body()).map(Usage::outputTokens).orElse(0L);
    if (share.isEmpty() || bound <= ANSWER_LIMIT_MIN || hasOwnLimit()) {
      return;
    }
    ModelOffer offer = retries.run(choice::first);
    long limit = Math.max(ANSWER_LIMIT_MIN, offer.outputTokensFor(share.get().shiftRight(1)));
    if (limit < Math.min(bound, offer.contextTokens())) {
      ObjectNode body = (ObjectNode) MarketApi.JSON.readTree(request.body());
      request = request.withBody(body.put("max_tokens", limit));
    }
  }

  private boolean hasOwnLimit() {
    return PreparedRequest.hasField(request.body(), "max_tokens")
        || PreparedRequest.hasField(request.body(), "max_completion_tokens")
        || traceLimit.watch().isPresent();
  }

  private Completion attempt() throws InterruptedException {
    while (true) {
      try (Router.Slot slot = choice.acquire()) {
        return attempt(choice.attemptIn(slot));
      } catch (DeviceChoice.OnlyAsleep asleep) {
        choice.wake(asleep.offer);
      }
    }
  }

  private Completion attempt(Attempt attempt) {
    try {
      Completion completion = attempt.run();
      client.sleepers().sold(attempt.offer());
      return completion;
    } catch (RequestRefused refused) {
      retries.learn(attempt, refused);
      throw choice.hasEarlierPrices(attempt.offer()) && Errors.SESSION_OVER.contains(refused.code())
          ? Errors.earlierPriceIsOver()
          : refused;
    }
  }

  BigInteger costMax(ModelOffer offer) {
    return offer.costMax(request, usageBound.filter(_ -> !retries.exceedsUsageBound()));
  }

  boolean hasUsageBound() {
    return usageBound.isPresent();
  }

  TraceLimit traceLimit() {
    return traceLimit;
  }

  Retries retries() {
    return retries;
  }

  DeviceChoice choice() {
    return choice;
  }

  Caller caller() {
    return caller;
  }

  String key() {
    return caller.key;
  }

  String model() {
    return model;
  }

  String kind() {
    return workload.kind();
  }

  ApiRequest request() {
    return request;
  }

  /** The tokenizer, which only a sealed request needs. */
  Optional<RequestCodec> codec(ModelOffer offer) {
    return client.settings().enclaveRules.map(_ -> client.codecs().of(workload, offer.model()));
  }

  void send(ObjectNode event) {
    guidedChoice.ifPresent(choice -> choice.unquoteChunk(event));
    retries.forbid();
    caller.listener.accept(event);
  }

  ResponseFormat format(Bytes32 id, InferenceRules rules) {
    return workload.format(
        request.body(),
        new ResponseFormat.Header(
            id.hex(), model, client.settings().clock.instant().getEpochSecond()),
        rules);
  }
}
