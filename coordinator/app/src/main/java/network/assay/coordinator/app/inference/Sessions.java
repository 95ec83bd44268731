package network.assay.coordinator.app.inference;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.SessionClose;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.internal.SessionWake;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.wire.InferenceEvent;
import network.assay.contracts.wire.WakeCall;
import network.assay.coordinator.app.chain.GasAllowance.Relay;
import network.assay.coordinator.app.chain.PayerSignatures;
import network.assay.coordinator.app.inference.StoredSession.State;
import network.assay.oracle.inference.workload.RequestRefused;

/** Opens and ends sessions for consumers. The coordinator pays the gas, so it checks first. */
public final class Sessions {
  private static final Duration OPEN_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration END_TIMEOUT = Duration.ofSeconds(20);

  private final InferenceChain chain;
  private final MarketTerms market;
  private final OfferBook book;
  private final SessionStore store;
  private final SessionKeeper keeper;

  Sessions(InferenceChain chain, OfferBook book, SessionStore store, SessionKeeper keeper) {
    this.chain = chain;
    this.market = chain.terms();
    this.book = book;
    this.store = store;
    this.keeper = keeper;
  }

  /** Returns once the session is on chain. Idempotent. */
  public StoredSession open(InferenceSession terms, MarketCalls.Payment payment) {
    Bytes32 id = terms.digest(market.domain());
    Optional<StoredSession> known =
        store.find(id).filter(stored -> stored.state() != State.REFUSED);
    if (known.isPresent()) {
      return awaitOpen(known.get());
    }
    long nowS = chain.nowS();
    if (chain.session(id).phase() == InferenceState.Phase.NONE) {
      requireUnpaused();
      checkTerms(terms, nowS);
      checkPayment(id, terms, payment);
      chain.allowance().reserve(terms.consumer(), Relay.PURCHASE, id.hex());
    } else {
      chain.allowance().reserve(terms.consumer(), Relay.FUNDED, id.hex());
    }
    return add(id, terms, payment, nowS);
  }

  /** Opens a session that this coordinator pays for, even for a paused offer. */
  StoredSession openOwn(InferenceSession terms, MarketCalls.Payment payment) {
    Bytes32 id = terms.digest(market.domain());

    checkPayment(id, terms, payment);
    chain.allowance().reserve(terms.consumer(), Relay.COVERED, id.hex());
    return add(id, terms, payment, chain.nowS());
  }

  private StoredSession add(
      Bytes32 id, InferenceSession terms, MarketCalls.Payment payment, long nowS) {
    store.removeRefused(id);
    StoredSession session = StoredSession.opening(id, terms, payment, Optional.empty());
    store.add(session, nowS + SessionKeeper.RETRY_S);
    return awaitOpen(session);
  }

  /** Call it before taking a payment for a new session. */
  void requireUnpaused() {
    Optional<String> notice = chain.pause();
    if (notice.isPresent()) {
      throw Refusals.of(409, "SESSION_REFUSED", notice.get());
    }
  }

  private void checkTerms(InferenceSession terms, long nowS) {
    if (terms.lane() != PaymentMethods.EIP3009 && terms.lane() != PaymentMethods.PRIOR_BALANCE) {
      throw Refusals.of(
          400, "UNSUPPORTED_LANE", "Pay with lane 1 (EIP-3009) or lane 0 (vault credit).");
    }
    BigInteger budgetMin = market.depositMin().max(BigInteger.ONE);
    if (terms.budget().compareTo(budgetMin) < 0) {
      throw Refusals.of(
          400,
          "DEPOSIT_TOO_SMALL",
          "The budget must be at least " + Units.dollars(budgetMin) + ".");
    }
    long lifeMaxS = market.params().sessionMaxS();
    if (terms.expiry() <= nowS || terms.expiry() > nowS + lifeMaxS) {
      throw Refusals.of(
          400,
          "WRONG_EXPIRY",
          "The session must expire within %d seconds after the chain time, which is %d."
              .formatted(lifeMaxS, nowS));
    }
    book.requireOffer(terms, nowS);
  }

  private void checkPayment(Bytes32 id, InferenceSession terms, MarketCalls.Payment payment) {
    PayerSignatures signatures = chain.signatures();
    Optional<String> fault =
        terms.lane() == PaymentMethods.EIP3009
            ? signatures.paymentFault(
                authorization(id, terms, payment), market.token(), payment.signed())
            : signatures.fault(terms.consumer(), id, payment.signed());
    if (fault.isPresent()) {
      throw Refusals.wrongSignature("The session's consumer must sign the payment. " + fault.get());
    }
    if (terms.signer().equals(terms.consumer())
        && !signatures.hasKey(terms.consumer(), payment.signed())) {
      throw Refusals.of(
          400,
          "KEY_REQUIRED",
          "A contract wallet cannot sign requests. Name a key as the session's signer. Nothing was paid.");
    }
    if (terms.lane() == PaymentMethods.EIP3009) {
      signatures.deploy(terms.consumer(), payment.signed());
    }
    Optional<String> revert = chain.simulateOpen(terms, payment);
    // A concurrent request for the same session may have opened it meanwhile.
    if (revert.isPresent() && chain.session(id).phase() == InferenceState.Phase.NONE) {
      throw refused(revert.get());
    }
  }

  private PaymentAuthorization authorization(
      Bytes32 id, InferenceSession terms, MarketCalls.Payment payment) {
    return new PaymentAuthorization(
        terms.consumer(),
        market.vault(),
        terms.budget(),
        BigInteger.valueOf(payment.validAfter()),
        BigInteger.valueOf(payment.validBefore()),
        id);
  }

  private RequestRefused refused(String revert) {
    if (revert.contains("NewJobsArePaused")) {
      // The pause began after the request was accepted.
      chain.readNewestBlock();
      requireUnpaused();
    }
    return revert.contains("Insufficient")
        ? Refusals.of(
            409,
            "INSUFFICIENT_FUNDS",
            "The wallet has too few dollars for the session's budget, or has not approved them. Refill it, or choose a smaller budget.")
        : Refusals.of(
            409, "SESSION_REFUSED", "The chain refused to open the session: " + revert + ".");
  }

  /** Waits until a stored session is on chain or refused. */
  StoredSession awaitOpen(StoredSession session) {
    StoredSession current =
        session.state() == State.OPENING
            ? Futures.await(keeper.advance(session.id()), OPEN_TIMEOUT).orElse(session)
            : session;
    return switch (current.state()) {
      case OPENING -> throw stillOpening();
      case REFUSED -> throw refused(current.refusal());
      case OPEN, ENDING, CLOSED -> current;
    };
  }

  static RequestRefused stillOpening() {
    return Refusals.of(
        503,
        "SESSION_OPENING",
        "The session's transaction is not mined yet. Send the same request again.");
  }

  /** The session of a request, whose signature this checks. */
  public StoredSession of(SignedMessage<InferenceRequest> request) {
    StoredSession session = get(request.message().session());
    if (!request.isSignedBy(market.domain(), session.terms().signer())) {
      throw Refusals.wrongSignature("The request is not signed by the session's signer.");
    }
    return session;
  }

  public StoredSession get(Bytes32 id) {
    return store
        .find(id)
        .filter(session -> session.state() != State.REFUSED)
        .orElseThrow(() ->
            Refusals.of(404, "SESSION_UNKNOWN", "This coordinator has no session " + id + "."));
  }

  /**
   * Ends a session. The keeper refunds the rest at once, or else after the notice period.
   * Idempotent.
   */
  public StoredSession end(Bytes32 id, Signature signature) {
    InferenceSession terms = get(id).terms();
    SignedMessage<SessionClose> close = new SignedMessage<>(new SessionClose(id), signature);
    Eip712Domain domain = chain.marketOf(terms, id).terms().domain();
    if (!close.isSignedBy(domain, terms.signer()) && !close.isSignedBy(domain, terms.consumer())) {
      throw Refusals.wrongSignature("Only the session's signer or consumer can close it.");
    }
    store.requestEnd(id, signature);
    return Futures.await(keeper.advance(id), END_TIMEOUT).orElseGet(() -> get(id));
  }

  /** Asks the device of an open session to load its model. It does not wait for the model. */
  public StoredSession wake(SignedMessage<SessionWake> wake) {
    StoredSession session = get(wake.message().session());
    InferenceSession terms = session.terms();
    if (!wake.isSignedBy(market.domain(), terms.signer())) {
      throw Refusals.wrongSignature("Only the session's signer can wake its model.");
    }
    if (session.state() != State.OPEN) {
      throw session.state() == State.OPENING
          ? stillOpening()
          : Refusals.of(409, "SESSION_ENDED", "The session has ended. Open another one.");
    }
    book.requireUnpaused(terms);
    DeviceLink link = book.link(terms.device());
    if (!link.offers().containsKey(terms.model())) {
      forward(link, terms, wake);
    }
    return session;
  }

  private static void forward(
      DeviceLink link, InferenceSession terms, SignedMessage<SessionWake> wake) {
    if (!link.offersWithSleeping().containsKey(terms.model())) {
      throw Refusals.deviceUnavailable(terms.device(), "does not offer this model now");
    }
    InferenceEvent answer =
        link.wake(
                WakeCall.newBuilder()
                    .setSession(ByteString.copyFrom(terms.words()))
                    .setIssuedAt(wake.message().issuedAt())
                    .setSignature(ByteString.copyFrom(wake.signature().toArray()))
                    .build())
            .orElseThrow(() -> Refusals.deviceUnavailable(terms.device(), "stopped responding"));
    if (!answer.hasWaking()) {
      throw RequestRelay.refusal(answer.getError());
    }
  }
}
