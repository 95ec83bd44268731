package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.InferenceReceipt;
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

  private final Context client;
  private final ApiRequest request;
  private final Consumer<ObjectNode> listener;
  private final Workload workload;
  private final String model;
  private final Set<Address> failedOnce = new HashSet<>();
  private final Set<Address> excluded = new HashSet<>();
  private boolean eventSent;

  Purchase(Context client, ApiRequest request, Consumer<ObjectNode> listener) {
    this.client = client;
    this.request = request;
    this.listener = listener;
    this.model = modelOf(request.body());
    this.workload =
        client.settings().workloads.stream()
            .filter(each -> each.route().equals(request.route()))
            .findFirst()
            .orElseThrow(() -> RequestRefused.invalid("", "No workload serves this route."));
  }

  private static String modelOf(byte[] body) {
    if (body.length > Payload.BODY_BYTES_MAX) {
      throw new RequestRefused(
          413, "TOO_LARGE", "", "The request exceeds " + Payload.BODY_BYTES_MAX + " bytes.");
    }
    try {
      JsonNode model = MarketApi.JSON.readTree(body).path("model");
      if (!model.isString()
          || model.stringValue().isBlank()
          || model.stringValue().length() > 256) {
        throw RequestRefused.invalid("model", "The field \"model\" must name a model.");
      }
      return model.stringValue();
    } catch (JacksonException e) {
      throw RequestRefused.invalid("", "The request is not valid JSON: " + e.getOriginalMessage());
    }
  }

  Completion run() throws InterruptedException {
    if (request.audit() && client.settings().enclaveRules.isPresent()) {
      throw RequestRefused.invalid(
          "", "A sealed request cannot be audited: no oracle can read it.");
    }
    ResponseFormat _ = format(Bytes32.ZERO); // Refuses a malformed request before any payment.
    ModelOffer offer = nextOffer();
    for (int attempt = 1; ; attempt++) {
      try {
        return buyFrom(offer);
      } catch (RequestRefused refused) {
        boolean tooLong = refused.code().equals("CONTEXT_LENGTH_EXCEEDED");
        if (tooLong) {
          excludeContextsUpTo(offer);
        }
        if (!(tooLong || endsSession(refused)) || eventSent || attempt == ATTEMPTS_MAX) {
          throw refused;
        }
        offer = failOver(offer.device(), refused);
      }
    }
  }

  /** Devices size a model's context to their memory, so another one may have room. */
  private void excludeContextsUpTo(ModelOffer tooSmall) {
    client.offers().all().stream()
        .filter(offer ->
            offer.model().equals(tooSmall.model())
                && offer.contextTokens() <= tooSmall.contextTokens())
        .forEach(offer -> excluded.add(offer.device()));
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
    ResponseFormat format = format(exchange.id());
    InferenceReceipt receipt = receive(exchange, reservation, format);
    client.budget().charge(reservation, receipt.cost());
    client.receipts().add(receipt);
    byte[] output = receipt.content().orElseThrow().output();
    try {
      if (format.streams()) {
        format.finish(output, Exchange.usage(receipt)).forEach(this::send);
      }
      ObjectNode whole = format(exchange.id()).whole(output, Exchange.usage(receipt));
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
            if (format.streams()) {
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
    listener.accept(event);
  }

  private ResponseFormat format(Bytes32 id) {
    return workload.format(request.body(), new ResponseFormat.Header(id.hex(), model, nowS()));
  }

  private long nowS() {
    return client.settings().clock.instant().getEpochSecond();
  }
}
