package network.assay.coordinator.app.inference;

import java.math.BigInteger;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceSession;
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
import network.assay.oracle.inference.routing.RequestShape;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.RequestRefused;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sells requests to x402 clients, singly or from a deposit. The coordinator signs the request and
 * ends the session.
 */
public final class Purchases {
  private static final Pattern KEY =
      Pattern.compile("Bearer assay-(0x[0-9a-f]{64})-(0x[0-9a-f]{64})");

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
   * @param deposit what the client wants to pay in for later requests; zero for none
   */
  public record Ask(ListedModel model, byte[] body, boolean audit, BigInteger deposit) {
    RequestShape shape() {
      return RequestShape.of(JsonMapper.shared().readTree(body), body.length);
    }
  }

  /** A request whose session is open. The same payment always leads to the same request. */
  public record Paid(
      StoredSession session,
      SignedMessage<InferenceRequest> request,
      Payload payload,
      boolean endsSession) {}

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
    book.router()
        .keep(ask.shape(), new Router.Target(session.terms().device(), session.terms().model()));
    return sign(
        ask,
        session,
        payload,
        store.issue(session.id(), clockMs.getAsLong() / 1_000, book.rules(session.terms())),
        ask.deposit().signum() == 0);
  }

  /** The API key with which a deposit pays for later requests. Every replica derives the same. */
  public String apiKey(StoredSession session) {
    return "assay-" + session.id().hex() + "-" + quotes.secretOf(session.id()).hex();
  }

  /** Empty if the header does not have the form of such a key. */
  public Optional<StoredSession> sessionOfKey(@Nullable String authorization) {
    return Optional.ofNullable(authorization)
        .map(KEY::matcher)
        .filter(Matcher::matches)
        .map(parts -> {
          Bytes32 id = Bytes32.fromHex(parts.group(1));
          if (!MessageDigest.isEqual(
              quotes.secretOf(id).toArray(), Bytes32.fromHex(parts.group(2)).toArray())) {
            throw wrongKey();
          }
          return store.find(id).orElseThrow(Purchases::wrongKey);
        });
  }

  public static RequestRefused wrongKey() {
    return Refusals.of(
        401, "WRONG_API_KEY", "The API key is not one that a deposit has bought here.");
  }

  /** Signs a request against a deposit, if its session is open and for this model. */
  public Optional<Paid> spend(Ask ask, StoredSession session) {
    InferenceSession terms = session.terms();
    if (session.state() != StoredSession.State.OPEN
        || !terms.model().equals(ask.model().id())
        || book.isPaused(terms.device(), terms.model())) {
      return Optional.empty();
    }
    Payload payload = quotes.payload(Keccak.hashUtf8(UUID.randomUUID().toString()), ask);
    return Optional.of(
        sign(
            ask,
            session,
            payload,
            new SessionStore.Issued(clockMs.getAsLong() / 1_000, book.rules(terms).flags()),
            false));
  }

  /** Has the rest of a session refunded. */
  public StoredSession end(StoredSession session) {
    store.requestEnd(session.id(), new SessionClose(session.id()).sign(market.domain(), key));
    return sessions.get(session.id());
  }

  private Paid sign(
      Ask ask,
      StoredSession session,
      Payload payload,
      SessionStore.Issued issued,
      boolean endsSession) {
    InferenceRequest request =
        new InferenceRequest(
            session.id(),
            payload.hash(),
            session.terms().budget(),
            (ask.audit() ? InferenceRequest.AUDIT : 0) | issued.ruleFlags(),
            issued.atS());
    return new Paid(
        session,
        new SignedMessage<>(request, request.sign(market.domain(), key)),
        payload,
        endsSession);
  }

  /** Serves the request, and then ends a session that holds no deposit. */
  public RequestRelay.Delivery serve(Paid paid, RequestRelay.DeltaSink sink) {
    Bytes32 id = paid.request().message().payloadHash();
    CompletableFuture<Boolean> turn = takeTurn(id);
    try {
      return relayWhenFree(
          new RequestRelay.Submission(
              paid.session().terms(), paid.request(), paid.payload().toBytes()),
          sink);
    } finally {
      serving.remove(id, turn);
      turn.complete(true);
      if (paid.endsSession()) {
        var _ = end(paid.session());
      }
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
    long deadlineNs = System.nanoTime() + RequestRelay.QUEUE_TIME.toNanos();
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
