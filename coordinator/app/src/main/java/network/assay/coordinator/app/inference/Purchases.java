package network.assay.coordinator.app.inference;

import java.math.BigInteger;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.coordinator.app.chain.GasAllowance.Relay;
import network.assay.coordinator.app.inference.PurchaseQuotes.Quote;
import network.assay.coordinator.app.pay.ForwardedPayments;
import network.assay.coordinator.app.pay.Unpaid;
import network.assay.coordinator.pay.ExactPayment;
import network.assay.coordinator.pay.Fault;
import network.assay.coordinator.pay.PaymentPayload;
import network.assay.coordinator.pay.Requirements;
import network.assay.coordinator.pay.TransferAuthorization;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.routing.RequestShape;
import network.assay.oracle.inference.workload.RequestRefused;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Takes the payments of x402 clients, for one request or as a deposit. */
public final class Purchases {
  private static final Pattern KEY =
      Pattern.compile("Bearer assay-(0x[0-9a-f]{64})-(0x[0-9a-f]{64})");

  /** The time that the transfer and the opening need before the quote runs out. */
  private static final long MARGIN_BLOCKS = 6;

  private static final long MARGIN_MIN_S = 30;

  private final PurchaseQuotes quotes;
  private final ForwardedPayments forwarded;
  private final OfferBook book;
  private final InferenceChain chain;
  private final MarketTerms market;
  private final SessionStore store;
  private final Sessions sessions;
  private final Failover failover;
  private final PaidRelay relay;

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

  Purchases(
      InferenceChain chain,
      PurchaseQuotes quotes,
      ForwardedPayments forwarded,
      OfferBook book,
      SessionStore store,
      Sessions sessions,
      RequestRelay relay,
      Secp256k1.PrivateKey key,
      LongSupplier clockMs) {
    this.quotes = quotes;
    this.forwarded = forwarded;
    this.book = book;
    this.chain = chain;
    this.market = chain.terms();
    this.store = store;
    this.sessions = sessions;
    this.failover = new Failover(chain, book, store, sessions, key);
    this.relay = new PaidRelay(quotes, failover, relay, clockMs);
  }

  /**
   * The payment that this request needs, from any wallet if the payer is zero. Refuses whatever can
   * be refused.
   */
  public Requirements quote(Ask ask, Address payer) {
    sessions.requireUnpaused();
    return quotes.quote(ask, payer);
  }

  /**
   * Checks and stores a payment. Once this returns, the payment will be sent, exactly once.
   *
   * @throws Unpaid if the payment is not valid, so the client may sign another
   */
  public StoredSession accept(Ask ask, PaymentPayload payment) {
    Quote offered = quotes.read(payment.accepted(), ask);
    Quote quote = offered.paidBy(ExactPayment.of(payment).payer());
    Bytes32 id = quote.session().digest(market.domain());
    if (!isAccepted(id)) {
      try {
        add(ask, offered, payment);
      } catch (Unpaid e) {
        // A concurrent request with the same payment makes the simulation fail.
        if (!isAccepted(id)) {
          throw e;
        }
      }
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

  private boolean isAccepted(Bytes32 id) {
    return store
        .find(id)
        .filter(stored -> !stored.refusal().equals(ForwardedPayments.TAKEN))
        .isPresent();
  }

  private void add(Ask ask, Quote offered, PaymentPayload payment) {
    ExactPayment transfer = ExactPayment.of(payment);
    long nowS = chain.nowS();
    Optional<Fault> fault = fault(offered, ask, payment, nowS);
    if (fault.isPresent()) {
      throw new Unpaid(transfer.payer(), fault.get());
    }
    Quote quote = offered.paidBy(transfer.payer());
    StoredSession session = opening(quote, payment);
    ForwardedPayments.Admission admission = admit(session, transfer, nowS);
    if (admission == ForwardedPayments.Admission.TAKEN) {
      store.add(
          session.refused(ForwardedPayments.TAKEN),
          quote.refundableAt() + ForwardedPayments.SIGNATURE_S);
      throw ForwardedPayments.taken(transfer.payer());
    }
    if (admission == ForwardedPayments.Admission.SEND) {
      sessions.requireUnpaused();
      requireDevice(ask, quote, nowS);
    }
    // Money that has arrived must be stored, so that it is refunded if its session gets no gas.
    Relay kind = admission == ForwardedPayments.Admission.SEND ? Relay.X402_PURCHASE : Relay.FUNDED;
    chain.allowance().reserve(transfer.payer(), kind, session.id().hex());
    store.removeRefused(session.id(), ForwardedPayments.TAKEN);
    store.add(session, nowS + SessionKeeper.RETRY_S);
  }

  private StoredSession opening(Quote quote, PaymentPayload payment) {
    var purchase =
        new StoredSession.Purchase(
            payment.hash(), payment.identifier(), ExactPayment.of(payment), "");
    return StoredSession.opening(
        quote.session().digest(market.domain()),
        quote.session(),
        new MarketCalls.Payment(0, quote.refundableAt(), Signature.NONE),
        Optional.of(purchase));
  }

  /**
   * Anyone may submit a signed transfer, so one that reverts is fine if the payer's own deposit
   * address has its tokens.
   */
  private ForwardedPayments.Admission admit(
      StoredSession session, ExactPayment transfer, long nowS) {
    Optional<ForwardedPayments.Purchase> keyless = quotes.forwarded(session, market);
    if (keyless.isPresent()) {
      boolean needsDeployment =
          chain.signatures().needsDeployment(transfer.payer(), transfer.signature());
      return forwarded.admit(keyless.get(), needsDeployment, () -> simulate(transfer), () -> nowS);
    }
    Optional<Fault> revert = simulate(transfer);
    TransferAuthorization paid = transfer.authorization();
    if (revert.isPresent() && chain.tokenBalance(paid.to()).compareTo(paid.value()) < 0) {
      throw new Unpaid(transfer.payer(), revert.get());
    }
    return ForwardedPayments.Admission.SEND;
  }

  /**
   * A device that has left since the quote is replaced, if the market would still open its session.
   */
  private void requireDevice(Ask ask, Quote quote, long nowS) {
    try {
      book.requireOffer(quote.session(), nowS);
    } catch (RequestRefused e) {
      if (failover.offer(ask, quote.session(), quote.spare(), e.code()).isEmpty()
          || !book.standings().sells(quote.session().device(), nowS)) {
        throw e;
      }
    }
  }

  private Optional<Fault> fault(Quote quote, Ask ask, PaymentPayload payment, long nowS) {
    ExactPayment transfer = ExactPayment.of(payment);
    Address payer = quote.session().consumer();
    if (!payer.isZero() && !transfer.payer().equals(payer)) {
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

  /** Deploys the payer's wallet if it does not exist yet. */
  private Optional<Fault> simulate(ExactPayment transfer) {
    chain.signatures().deploy(transfer.payer(), transfer.signature());
    return chain
        .simulateTransfer(transfer)
        .map(revert ->
            new Fault(
                revert.contains("InsufficientBalance")
                    ? "insufficient_funds"
                    : "invalid_transaction_state",
                revert));
  }

  /** Waits until an accepted payment has opened its session. */
  public StoredSession open(StoredSession accepted) {
    return sessions.awaitOpen(accepted);
  }

  /** The API key with which a deposit pays for later requests. Every replica derives the same. */
  public String apiKey(StoredSession session) {
    return "assay-" + session.id().hex() + "-" + quotes.secretOf(session.id()).hex();
  }

  /** Empty if the header does not begin like such a key. */
  public Optional<StoredSession> sessionOfKey(@Nullable String authorization) {
    return Optional.ofNullable(authorization)
        .filter(header -> header.startsWith("Bearer assay-0x"))
        .map(KEY::matcher)
        .map(parts -> {
          if (!parts.matches()) {
            throw wrongKey();
          }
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

  /** Has the rest of a deposit refunded, and returns its one or two sessions. */
  public List<StoredSession> end(StoredSession session) {
    relay.endAll(session);
    return Stream.concat(
            Stream.of(sessions.get(session.id())), store.standbyOf(session.id()).stream())
        .toList();
  }

  public PaidRelay relay() {
    return relay;
  }
}
