package network.assay.coordinator.app.inference;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.SessionClose;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.coordinator.app.inference.PurchaseQuotes.Quote;
import network.assay.coordinator.app.pay.Unpaid;
import network.assay.coordinator.pay.ExactPayment;
import network.assay.coordinator.pay.Fault;
import network.assay.coordinator.pay.PaymentPayload;
import network.assay.coordinator.pay.Requirements;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * Sells single requests to x402 clients. The coordinator signs the request and ends the session.
 */
public final class Purchases {
  /** A device refuses a request that is older than twice this. */
  private static final Duration BUSY_TIMEOUT =
      Duration.ofSeconds(InferenceRequest.CLOCK_SKEW_MAX_S / 2);

  private static final Duration BUSY_PAUSE = Duration.ofMillis(250);
  private static final Duration DUPLICATE_TIMEOUT = Duration.ofMinutes(10);

  /** The time that the transfer and the opening need before the quote runs out. */
  private static final long MARGIN_BLOCKS = 6;

  private static final long MARGIN_MIN_S = 30;

  private final PurchaseQuotes quotes;
  private final OfferBook book;
  private final InferenceChain chain;
  private final MarketTerms market;
  private final SessionStore store;
  private final Sessions sessions;
  private final RequestRelay relay;
  private final Secp256k1.PrivateKey key;
  private final LongSupplier clockMs;
  private final Map<Bytes32, CompletableFuture<Boolean>> serving = new ConcurrentHashMap<>();

  /**
   * An OpenAI request.
   *
   * @param audit whether the client pays for an audit
   */
  public record Ask(ListedModel model, byte[] body, boolean audit) {}

  /** A request whose session is open. The same payment always leads to the same request. */
  public record Paid(
      StoredSession session, SignedMessage<InferenceRequest> request, Payload payload) {}

  Purchases(
      InferenceChain chain,
      OfferBook book,
      SessionStore store,
      Sessions sessions,
      RequestRelay relay,
      Secp256k1.PrivateKey key,
      LongSupplier clockMs) {
    this.quotes = new PurchaseQuotes(chain, book, key);
    this.book = book;
    this.chain = chain;
    this.market = chain.terms();
    this.store = store;
    this.sessions = sessions;
    this.relay = relay;
    this.key = key;
    this.clockMs = clockMs;
  }

  /** The payment that this request needs. Refuses whatever can be refused. */
  public Requirements quote(Ask ask, Address payer) {
    return quotes.quote(ask, payer);
  }

  /**
   * Checks and stores a payment. Once this returns, the payment will be sent, exactly once.
   *
   * @throws Unpaid if the payment is not valid, so the client may sign another
   */
  public StoredSession accept(Ask ask, PaymentPayload payment) {
    Quote quote = quotes.read(payment.accepted(), ask);
    Bytes32 id = quote.session().digest(market.domain());
    if (store.find(id).isEmpty()) {
      long nowS = chain.nowS();
      ExactPayment transfer = ExactPayment.of(payment);
      Optional<Fault> fault = fault(quote, ask, payment, nowS).or(() -> simulate(quote, transfer));
      // A concurrent request with the same payment makes the simulation fail.
      if (fault.isPresent() && store.find(id).isEmpty()) {
        throw new Unpaid(transfer.payer(), fault.get());
      }
      book.requireOffer(quote.session(), nowS);
      var purchase = new StoredSession.Purchase(payment.hash(), payment.identifier(), transfer, "");
      var deposit = new MarketCalls.Payment(0, quote.refundableAt(), Signature.NONE);
      store.add(
          StoredSession.opening(id, quote.session(), deposit, Optional.of(purchase)),
          nowS + SessionKeeper.RETRY_S);
    }
    return store
        .find(id)
        .filter(stored ->
            stored.purchase().filter(known -> known.hash().equals(payment.hash())).isPresent())
        .orElseThrow(() ->
            Refusals.of(
                409,
                "OTHER_PAYMENT",
                "This quote or payment identifier has another payment already, so this one was not sent."));
  }

  private Optional<Fault> fault(Quote quote, Ask ask, PaymentPayload payment, long nowS) {
    ExactPayment transfer = ExactPayment.of(payment);
    Address payer = quote.session().consumer();
    if (!transfer.payer().equals(payer)) {
      return Optional.of(
          new Fault(
              "payer_mismatch",
              "The API key names " + payer + ", but " + transfer.payer() + " signed the payment."));
    }
    BlockPace pace = chain.pace();
    if (nowS + pace.marginS(MARGIN_BLOCKS, MARGIN_MIN_S)
        > Math.min(quote.refundableAt(), quote.session().expiry())) {
      return Optional.of(new Fault("invalid_payment_requirements", "The quote has expired."));
    }
    Supplier<Optional<String>> signatureCheck =
        () ->
            chain
                .signatures()
                .paymentFault(transfer.authorization(), market.token(), transfer.signature());
    Requirements wanted = quotes.requirements(quote, ask);
    return wanted
        .fault(payment.accepted())
        .or(() -> transfer.fault(wanted, nowS, pace, signatureCheck));
  }

  /**
   * Deploys the payer's wallet if it does not exist yet. Anyone may submit a signed transfer, so
   * one that reverts is fine if its tokens have arrived.
   */
  private Optional<Fault> simulate(Quote quote, ExactPayment transfer) {
    chain.signatures().deploy(transfer.payer(), transfer.signature());
    return chain
        .simulateTransfer(transfer)
        .filter(_ ->
            chain.tokenBalance(transfer.authorization().to()).compareTo(quote.session().budget())
                < 0)
        .map(revert ->
            new Fault(
                revert.contains("InsufficientBalance")
                    ? "insufficient_funds"
                    : "invalid_transaction_state",
                revert));
  }

  /**
   * Waits until an accepted payment has opened its session, and signs the session's one request.
   */
  public Paid open(Ask ask, StoredSession accepted) {
    StoredSession session = sessions.awaitOpen(accepted);
    Payload payload = quotes.payload(session.id(), ask);
    SessionStore.Issued issued =
        store.issue(session.id(), clockMs.getAsLong() / 1_000, book.rules(session.terms()));
    InferenceRequest request =
        new InferenceRequest(
            session.id(),
            payload.hash(),
            session.terms().budget(),
            (ask.audit() ? InferenceRequest.AUDIT : 0) | issued.ruleFlags(),
            issued.atS());
    return new Paid(
        session, new SignedMessage<>(request, request.sign(market.domain(), key)), payload);
  }

  /** Serves the request, and then ends its session so that the rest is refunded. */
  public RequestRelay.Delivery serve(Paid paid, RequestRelay.DeltaSink sink) {
    Bytes32 id = paid.session().id();
    CompletableFuture<Boolean> turn = takeTurn(id);
    try {
      return relayWhenFree(
          new RequestRelay.Submission(
              paid.session().terms(), paid.request(), paid.payload().toBytes()),
          sink);
    } catch (RequestRefused e) {
      if (paid.session().state() == StoredSession.State.OPEN) {
        book.noteFailure(paid.session().terms().device());
      }
      throw e;
    } finally {
      serving.remove(id, turn);
      turn.complete(true);
      store.requestEnd(id, new SessionClose(id).sign(market.domain(), key));
    }
  }

  /** A repetition waits for the request in progress, and then gets the device's stored response. */
  private CompletableFuture<Boolean> takeTurn(Bytes32 session) {
    CompletableFuture<Boolean> turn = new CompletableFuture<>();
    for (var other = serving.putIfAbsent(session, turn);
        other != null;
        other = serving.putIfAbsent(session, turn)) {
      if (Futures.await(other, DUPLICATE_TIMEOUT).isEmpty()) {
        throw Refusals.busy("The request of this payment is still in progress.");
      }
    }
    return turn;
  }

  /** The slot that was free at the quote may be taken by the time the payment is mined. */
  private RequestRelay.Delivery relayWhenFree(
      RequestRelay.Submission submission, RequestRelay.DeltaSink sink) {
    long deadlineNs = System.nanoTime() + BUSY_TIMEOUT.toNanos();
    while (true) {
      try {
        return relay.relay(submission, sink);
      } catch (RequestRefused e) {
        if (!e.code().equals(Refusals.BUSY)
            || System.nanoTime() - deadlineNs > 0
            || !Futures.pause(BUSY_PAUSE)) {
          throw e;
        }
      }
    }
  }
}
