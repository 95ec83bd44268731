package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.TeeSummary;
import network.assay.coordinator.client.hosting.internal.Market.Route;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Usage;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ObjectNode;

/**
 * One attempt of a purchase on one device: its session, its share of the budget and its receipt.
 *
 * @param devices how many could serve the request
 * @param queues whether the request waits if the device is full
 */
record Attempt(
    Purchase.Context client,
    Purchase purchase,
    ModelOffer offer,
    Router.Slot slot,
    int devices,
    boolean queues) {
  /** The longest wait in a coordinator's queue. */
  private static final Duration QUEUE_TIME =
      Duration.ofSeconds(InferenceRequest.CLOCK_SKEW_MAX_S / 2);

  Completion run() {
    Optional<Exchange> earlier =
        purchase.retries().signed().unanswered(offer.device()).filter(sent -> sent.fits(offer));
    if (earlier.isEmpty()) {
      return signAndSend();
    }
    if (earlier.get().isExpired(nowS())) {
      throw new RequestRefused(
          400, Errors.REQUEST_EXPIRED, "", "The request is too old to repeat.");
    }
    if (!client.budget().resume(earlier.get().reservation())) {
      throw new RequestRefused(409, "SESSION_ENDED", "", "The session has ended.");
    }
    return holding(earlier.get().reservation(), () -> repeat(earlier.get()));
  }

  private Completion repeat(Exchange exchange) {
    try {
      client.receipts().ledger().resume(exchange.id(), exchange.reservation().amountMax());
    } catch (RuntimeException e) {
      client.budget().refuse(exchange.reservation());
      throw e;
    }
    return send(exchange);
  }

  private Completion signAndSend() {
    Optional<RequestCodec> codec = purchase.codec(offer);
    codec.ifPresent(exact -> exact.usageMax(purchase.request().body()));
    Optional<TeeSummary> tee = client.offers().teeOf(offer);
    BigInteger costMax = purchase.costMax(offer);
    // A key that cannot pay must not open a session.
    purchase.requireKeyAllows(offer, costMax);
    client.receipts().ledger().requireRoom(purchase.key(), costMax);
    Reservation reservation = reserve(costMax);
    return holding(
        reservation,
        () -> {
          var exchange =
              new Exchange(
                  client.domain(),
                  reservation,
                  purchase.request(),
                  codec,
                  tee,
                  purchase.choice().turn(reservation.session()),
                  nowS());
          record(exchange);
          purchase.retries().signed().add(offer.device(), exchange);
          return send(exchange);
        });
  }

  private Reservation reserve(BigInteger costMax) {
    var funding = new Funding(client, offer, costMax, devices);
    DeviceChoice choice = purchase.choice();
    Optional<Reservation> inRun =
        choice
            .sessionOfRun(offer)
            .flatMap(own -> client.budget().reserveForRun(offer, costMax, own));
    if (choice.hasEarlierPrices(offer)) {
      return inRun.orElseGet(funding::reserveInOpenSession);
    }
    Reservation reservation = inRun.orElseGet(() -> funding.reserve(choice.isCheapest(offer)));
    funding.openNextIfDue();
    return reservation;
  }

  /**
   * Runs the request while its reservation counts as running, and tells the budget how it ended.
   */
  private Completion holding(Reservation reservation, Supplier<Completion> request) {
    BigInteger costMax = purchase.costMax(offer);
    try {
      return request.get();
    } catch (RequestRefused refused) {
      boolean budgetIsShort =
          Errors.TOO_EXPENSIVE.contains(refused.code())
              && reservation.amountMax().compareTo(costMax) < 0;
      if (!budgetIsShort) {
        if (Errors.endsSession(refused) && !purchase.retries().mayBeRestarting(this, refused)) {
          client.budget().retire(reservation.session());
        }
        if (refused.code().equals("SESSION_ENDED") && client.wallet().isHosted()) {
          // Another replica has ended all of them for their money, and the device is not at fault.
          client.budget().retireIdle(offer);
        }
        throw refused;
      }
    } finally {
      client.budget().finish(reservation);
    }
    throw client.budget().insufficient(costMax);
  }

  /** Writes what must be on disk before the request is sent. */
  private void record(Exchange exchange) {
    try {
      purchase.caller().require();
      if (client.receipts() instanceof ReceiptStore store) {
        client.offers().storeProof(offer, exchange.issuedAtS(), store.proofs());
      }
      client
          .receipts()
          .hold(purchase.key(), exchange.id(), offer, exchange.reservation().amountMax());
    } catch (RuntimeException e) {
      client.budget().charge(exchange.reservation(), BigInteger.ZERO);
      throw e;
    }
  }

  private long nowS() {
    return client.settings().clock.instant().getEpochSecond();
  }

  private Completion send(Exchange exchange) {
    try {
      return deliver(exchange);
    } finally {
      client.receipts().ledger().finish(exchange.id());
    }
  }

  private Completion deliver(Exchange exchange) {
    Reservation reservation = exchange.reservation();
    ResponseFormat format = purchase.format(exchange.id(), reservation.session().offer.rules());
    InferenceReceipt receipt = receive(exchange, reservation, format);
    client.budget().charge(reservation, receipt.cost());
    client.receipts().add(receipt);
    exchange.truncation().ifPresent(purchase.caller().cut());
    byte[] output = receipt.content().orElseThrow().output();
    Usage usage = Exchange.usage(receipt);
    try {
      boolean cancelled = format.isCancelled(output);
      boolean traceOnly = purchase.traceLimit().endsCut(cancelled);
      if (cancelled
          && !traceOnly
          && purchase.retries().signed().replacesCutAnswer(offer.device())) {
        throw new RequestRefused(
            502,
            Errors.COORDINATOR_UNREACHABLE,
            "",
            "The answer was cut off when the connection broke.");
      }
      if (format.streams()) {
        format.finish(output, usage).stream()
            .flatMap(event -> traceOnly ? CutTrace.traceOf(event).stream() : Stream.of(event))
            .forEach(event -> purchase.send(AnswerLabels.withCost(event, offer, receipt)));
      }
      ObjectNode whole = AnswerLabels.withCost(format.whole(output, usage), offer, receipt);
      slot.succeed(usage.outputTokens());
      return new Completion(whole, format.streams(), receipt);
    } catch (ModelException | ProtocolException | JacksonException e) {
      throw Errors.invalidResponse(String.valueOf(e.getMessage()));
    }
  }

  private InferenceReceipt receive(
      Exchange exchange, Reservation reservation, ResponseFormat format) {
    try {
      client.receipts().begin(exchange.id());
      slot.start();
      return receiveWithinBudget(exchange, format);
    } catch (RuntimeException e) {
      if (e instanceof RequestRefused refused && !Errors.MAY_BE_CHARGED.contains(refused.code())) {
        client.budget().refuse(reservation);
        client.receipts().release(exchange.id());
      }
      // Whoever refused the request still has its signature.
      client.receipts().expect(exchange.id(), cost -> client.budget().charge(reservation, cost));
      throw e;
    }
  }

  /**
   * Closing the connection cancels the generation. The repeated request then returns what the
   * device has signed, and costs nothing more.
   */
  private InferenceReceipt receiveWithinBudget(Exchange exchange, ResponseFormat format) {
    Optional<TraceWatch> watch = purchase.traceLimit().watch();
    try {
      return runOrRecover(
          exchange, queues ? Route.QUEUED : Route.AT_ONCE, text -> pass(text, format, watch));
    } catch (BudgetPassed _) {
      purchase.traceLimit().notePassed();
      return runOrRecover(exchange, Route.QUEUED, _ -> purchase.caller().require());
    }
  }

  private InferenceReceipt runOrRecover(Exchange exchange, Route route, Consumer<String> onText) {
    try {
      return exchange.run(client.api(), route, onText);
    } catch (RequestRefused refused) {
      if (!LostResponse.mayBeStored(refused)) {
        throw refused;
      }
      purchase.retries().signed().interrupted(offer.device());
      return new LostResponse(client, purchase, exchange, refused).recover(onText);
    }
  }

  /** An empty text is a keep-alive. */
  private void pass(String text, ResponseFormat format, Optional<TraceWatch> watch) {
    purchase.caller().require();
    if (!text.isEmpty()) {
      slot.token();
      if (format.streams() || watch.isPresent()) {
        format.delta(text).ifPresent(chunk -> passChunk(chunk, format.streams(), watch));
      }
    } else if (devices > 1 && slot.isSilent(queues ? QUEUE_TIME : Duration.ZERO)) {
      throw new RequestRefused(
          504, Errors.DEVICE_SILENT, "", "Device " + offer.device() + " sent no token in time.");
    }
  }

  private void passChunk(ObjectNode chunk, boolean streams, Optional<TraceWatch> watch) {
    boolean passed = watch.isPresent() && watch.get().isPassedBy(chunk);
    if (streams) {
      purchase.send(AnswerLabels.withProvider(chunk, offer));
    }
    if (passed) {
      throw new BudgetPassed();
    }
  }

  /** Ends the reading of a response whose trace has passed the thinking budget. */
  private static final class BudgetPassed extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }
}
