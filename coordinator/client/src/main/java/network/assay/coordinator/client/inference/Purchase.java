package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Workload;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Buys one response. Moves to another session or device while no event has been passed on. */
final class Purchase {
  private static final int ATTEMPTS_MAX = 4;

  /** The parts of a client that every purchase uses. */
  record Context(
      InferenceClient.Builder settings,
      Eip712Domain domain,
      MarketApi api,
      OfferSelector offers,
      Budget budget,
      SessionManager sessions,
      ReceiptStore receipts,
      Codecs codecs) {}

  /**
   * Who waits for the response.
   *
   * @param onStream called once it is known that the response will be a stream
   * @param ignored receives the fields that are removed from the request
   */
  record Caller(
      Consumer<ObjectNode> listener,
      Runnable onStream,
      BooleanSupplier gone,
      Consumer<String> ignored) {}

  private final Context client;
  private final ApiRequest request;
  private final Caller caller;
  private final Workload workload;
  private final String model;
  private final Set<Address> failedOnce = new HashSet<>();
  private final Set<Address> excluded = new HashSet<>();
  private boolean eventSent;

  Purchase(Context client, ApiRequest request, Caller caller) {
    this.client = client;

    this.caller = caller;
    this.model = parse(request.body()).path("model").stringValue();
    this.workload =
        client.settings().workloads.stream()
            .filter(each -> each.route().equals(request.route()))
            .findFirst()
            .orElseThrow(() -> RequestRefused.invalid("", "No workload serves this route."));
    this.request =
        new ApiRequest(
            request.route(),
            bounded(workload.clean(request.body(), caller.ignored)),
            request.audit(),
            request.device());
  }

  private static byte[] bounded(byte[] body) {
    if (body.length > Payload.BODY_BYTES_MAX) {
      throw new RequestRefused(
          413, "TOO_LARGE", "", "The request exceeds " + Payload.BODY_BYTES_MAX + " bytes.");
    }
    return body;
  }

  /** Parses a request that names a model. */
  static JsonNode parse(byte[] body) {
    try {
      JsonNode tree = MarketApi.JSON.readTree(bounded(body));
      JsonNode model = tree.path("model");
      if (!model.isString()
          || model.stringValue().isBlank()
          || model.stringValue().length() > 256) {
        throw RequestRefused.invalid("model", "The field \"model\" must name a model.");
      }
      return tree;
    } catch (JacksonException e) {
      throw RequestRefused.invalid("", "The request is not valid JSON: " + e.getOriginalMessage());
    }
  }

  /** A sealed prompt must not reach the coordinator, so it is counted here. */
  long inputTokens() {
    return client.settings().enclaveRules.isPresent()
        ? client.codecs().of(workload, nextOffer().model()).inputTokens(request.body())
        : client.api().inputTokens(model, request.body());
  }

  Completion run() throws InterruptedException {
    if (request.audit() && client.settings().enclaveRules.isPresent()) {
      throw RequestRefused.invalid(
          "", "A sealed request cannot be audited: no oracle can read it.");
    }
    // This also refuses a malformed request before any payment.
    if (format(Bytes32.ZERO, InferenceRules.FULL).streams()) {
      caller.onStream.run();
    }
    ModelOffer offer = nextOffer();
    for (int attempt = 1; ; attempt++) {
      try {
        return buyFrom(offer);
      } catch (RequestRefused refused) {
        boolean unsuitable = excludeUnsuitable(offer, refused);
        if (!(unsuitable || endsSession(refused)) || eventSent || attempt == ATTEMPTS_MAX) {
          throw refused;
        }
        offer = failOver(offer.device(), refused);
      }
    }
  }

  /** Another device may have a longer context or newer rules. Returns whether that could help. */
  private boolean excludeUnsuitable(ModelOffer tried, RequestRefused refused) {
    boolean tooLong = refused.code().equals(RequestRefused.TOO_LONG);
    if (!tooLong && !(refused.status() == 400 && refused.getCause() instanceof RequestRefused)) {
      return false;
    }
    client.offers().all().stream()
        .filter(offer -> offer.model().equals(tried.model()))
        .filter(offer ->
            tooLong
                ? offer.contextTokens() <= tried.contextTokens()
                : offer.rules().version() <= tried.rules().version())
        .forEach(offer -> excluded.add(offer.device()));
    return true;
  }

  private void requireRules(ModelOffer offer) {
    try {
      ResponseFormat _ = format(Bytes32.ZERO, offer.rules());
    } catch (RequestRefused older) {
      throw (RequestRefused)
          new RequestRefused(
                  400,
                  older.code(),
                  older.param(),
                  older.getMessage()
                      + " A provider and oracles newer than release 0.2.0 could serve it.")
              .initCause(older);
    }
  }

  /** The exception closes the connection to the coordinator, which stops the generation. */
  private void requireCaller() {
    if (caller.gone.getAsBoolean()) {
      throw new CancellationException("The client has disconnected.");
    }
  }

  private static boolean endsSession(RequestRefused refused) {
    return Errors.SESSION_OVER.contains(refused.code())
        || refused.code().equals(Errors.DEVICE_UNAVAILABLE)
        || refused.code().equals(Errors.INVALID_RESPONSE);
  }

  private ModelOffer failOver(Address device, RequestRefused cause) {
    if (!failedOnce.add(device) || !Errors.SESSION_OVER.contains(cause.code())) {
      excluded.add(device);
    }
    try {
      return nextOffer();
    } catch (RequestRefused noOtherOffer) {
      cause.addSuppressed(noOtherOffer);
      throw cause;
    }
  }

  private ModelOffer nextOffer() {
    Predicate<Address> allowed =
        device -> !excluded.contains(device) && request.device().orElse(device).equals(device);
    ModelOffer offer =
        client
            .budget()
            .offerInUse(model, allowed)
            .orElseGet(() -> client.offers().cheapest(model, allowed));
    if (!offer.kind().equals(workload.kind())) {
      throw RequestRefused.invalid(
          "model", "The model \"" + model + "\" does not serve " + request.route() + ".");
    }
    return offer;
  }

  private Completion buyFrom(ModelOffer offer) throws InterruptedException {
    requireCaller();
    requireRules(offer);
    Optional<RequestCodec> codec =
        client.settings().enclaveRules.map(_ -> client.codecs().of(workload, offer.model()));
    codec.ifPresent(exact -> exact.usageMax(request.body()));
    BigInteger costMax = offer.costMax(request);
    Budget.Reservation reservation =
        client
            .budget()
            .reserve(offer, costMax, deposit -> client.sessions().draft(model, offer, deposit));
    try {
      open(reservation);
      if (caller.gone.getAsBoolean()) {
        client.budget().charge(reservation, BigInteger.ZERO);
        requireCaller();
      }
      return exchange(reservation, codec);
    } catch (RequestRefused refused) {
      if (Errors.TOO_EXPENSIVE.contains(refused.code())
          && reservation.amountMax().compareTo(costMax) < 0) {
        throw Errors.insufficientQuota();
      }
      if (endsSession(refused)) {
        client.budget().retire(reservation.session());
      }
      throw refused;
    } finally {
      client.budget().finish(reservation);
    }
  }

  private void open(Budget.Reservation reservation) {
    try {
      client.sessions().ensureOpen(reservation.session());
    } catch (RuntimeException e) {
      client.budget().retire(reservation.session());
      client.budget().charge(reservation, BigInteger.ZERO);
      throw e;
    }
  }

  private Completion exchange(Budget.Reservation reservation, Optional<RequestCodec> codec) {
    var exchange = new Exchange(client.domain(), reservation, request, codec, nowS());
    InferenceRules rules = reservation.session().offer.rules();
    ResponseFormat format = format(exchange.id(), rules);
    InferenceReceipt receipt = receive(exchange, reservation, format);
    client.budget().charge(reservation, receipt.cost());
    client.receipts().add(receipt);
    byte[] output = receipt.content().orElseThrow().output();
    try {
      if (format.streams()) {
        format.finish(output, Exchange.usage(receipt)).forEach(this::send);
      }
      ObjectNode whole = format(exchange.id(), rules).whole(output, Exchange.usage(receipt));
      return new Completion(whole, format.streams(), receipt);
    } catch (ModelException | ProtocolException | JacksonException e) {
      throw Errors.invalidResponse(String.valueOf(e.getMessage()));
    }
  }

  private InferenceReceipt receive(
      Exchange exchange, Budget.Reservation reservation, ResponseFormat format) {
    try {
      client.receipts().begin(exchange.id());
      return exchange.run(
          client.api(),
          text -> {
            requireCaller();
            if (format.streams() && !text.isEmpty()) {
              format.delta(text).ifPresent(this::send);
            }
          });
    } catch (RuntimeException e) {
      if (e instanceof RequestRefused refused && !mayBeCharged(refused)) {
        client.budget().refuse(reservation);
        if (refused.code().equals(Errors.DEVICE_UNAVAILABLE)) {
          // A device that disconnects may still charge what it has generated.
          client.receipts().expect(exchange.id(), _ -> {});
        } else {
          client.receipts().cancel(exchange.id());
        }
      } else {
        client.receipts().expect(exchange.id(), cost -> client.budget().charge(reservation, cost));
      }
      throw e;
    }
  }

  private static boolean mayBeCharged(RequestRefused refused) {
    return refused.code().equals(Errors.COORDINATOR_UNREACHABLE)
        || refused.code().equals(Errors.INVALID_RESPONSE);
  }

  private void send(ObjectNode event) {
    eventSent = true;
    caller.listener.accept(event);
  }

  private ResponseFormat format(Bytes32 id, InferenceRules rules) {
    return workload.format(
        request.body(), new ResponseFormat.Header(id.hex(), model, nowS()), rules);
  }

  private long nowS() {
    return client.settings().clock.instant().getEpochSecond();
  }
}
